package dev.mainstay.model.file;

import static dev.mainstay.model.file.Key.key;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.PoolSpec;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Declares {@code pools}. */
final class PoolKeys {
  private static final String POOL_EXAMPLE =
      "workers:\n  w1: {address: 192.0.2.21, pool: gpu}\npools:\n  gpu: {%s}";

  static final List<Key<PoolSpec>> POOL =
      Stream.concat(
              Stream.<Key<PoolSpec>>of(
                  key("labels", NodeKeys.PAIRS, "Labels for the nodes of the pool.")
                      .example(POOL_EXAMPLE.formatted("labels: {gpu: \"true\"}"))
                      .onChange(NodeKeys.UPDATES_NODE)
                      .storedAs(pool -> new TreeMap<>(pool.marks().labels())),
                  key("annotations", NodeKeys.PAIRS, "Annotations for the nodes of the pool.")
                      .example(POOL_EXAMPLE.formatted("annotations: {example.com/team: ml}"))
                      .onChange(NodeKeys.UPDATES_NODE)
                      .storedAs(pool -> new TreeMap<>(pool.marks().annotations())),
                  key(
                          "taints",
                          NodeKeys.TAINTS.describedElsewhere(),
                          "Taints for the nodes of the pool, in the same form as those of a node.")
                      .example(POOL_EXAMPLE.formatted("taints: [gpu=yes:NoSchedule]"))
                      .onChange(NodeKeys.UPDATES_NODE)
                      .storedAs(pool -> pool.marks().taints()),
                  key("replace", Type.BOOLEAN, NodeKeys.MAY_REPLACE + " the nodes of the pool.")
                      .byDefault(true)
                      .example(POOL_EXAMPLE.formatted("replace: false"))
                      .onChange(NodeKeys.CHANGES_AUTOPILOT)
                      .storedAs(PoolSpec::replace),
                  key(
                          "machine",
                          Type.mapping(ProviderKeys.MACHINE).describedElsewhere(),
                          "Overrides keys of [`provider.machine`](#providermachine) for the groups"
                              + " in this pool.")
                      .example(POOL_EXAMPLE.formatted("machine: {type: ccx33}"))
                      .onChange(ProviderKeys.REPLACES)
                      .storedAs(pool -> Key.write(ProviderKeys.MACHINE, pool.machine()))),
              OverrideKeys.of(POOL_EXAMPLE, PoolSpec::settings).stream())
          .toList();

  static final Key<ClusterSpec> POOLS =
      key(
              "pools",
              Type.mapOf("mapping of names to pools", Type.DNS_LABEL, Type.mapping(POOL)),
              "[Node pools](../tasks/pools.md): settings that several nodes share. A node selects"
                  + " its pool with the key `pool`.")
          .elsewhereCalled("nodepools", "nodegroups", "workerpools")
          .example(POOL_EXAMPLE.formatted("labels: {gpu: \"true\"}, kubelet: {maxPods: 40}"))
          .onChange("Mainstay changes only the nodes of the pool.")
          .storedAs(spec -> Key.writeEach(POOL, spec.pools()));

  private PoolKeys() {}
}
