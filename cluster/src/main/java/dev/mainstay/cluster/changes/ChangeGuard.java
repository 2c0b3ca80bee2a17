package dev.mainstay.cluster.changes;

import dev.mainstay.cluster.addons.ClusterDescription;
import dev.mainstay.cluster.etcd.PlanRestore;
import dev.mainstay.cluster.hosts.HostFacts;
import dev.mainstay.cluster.hosts.Stage;
import dev.mainstay.cluster.nodes.LastingSettings;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.NodeFaults;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The rules by which a difference between the file and the cluster must not be planned. */
final class ChangeGuard {
  private static final String WAY =
      "To change it, make a second cluster and move the workloads there; if nothing runs yet,"
          + " mainstay reset and apply make this one anew";

  private final ClusterSpec spec;
  private final ClusterFacts facts;
  private final ClusterDescription description;
  private final String clusterId;

  ChangeGuard(
      ClusterSpec spec, ClusterFacts facts, ClusterDescription description, String clusterId) {
    this.spec = spec;
    this.facts = facts;
    this.description = description;
    this.clusterId = clusterId;
  }

  /**
   * Refuses what belongs to others, or would make another cluster of this one.
   *
   * @throws Failure.Refused with what differs, and what to do
   * @throws Failure.Unreachable if another machine answers in a node's place
   */
  void refuseWhatIsNotOurs() {
    for (HostFacts host : facts.hosts().values()) {
      host.identity()
          .filter(identity -> !identity.clusterId().equals(clusterId))
          .ifPresent(identity -> {
            throw new Failure.Refused(
                host.node()
                    + " belongs to another cluster called "
                    + identity.cluster()
                    + " (id "
                    + identity.clusterId()
                    + ", not "
                    + clusterId
                    + ")",
                "is the address right? mainstay reset with that cluster's file would free the"
                    + " host, and destroy that cluster");
          });
    }
    facts.hosts().values().forEach(this::refuseOtherDomain);
    facts.api().ifPresent(this::refuseOtherNodes);
    refuseOtherMaking();
    LastingSettings.refuseSuddenEncryption(spec, facts);
    facts.api().ifPresent(this::refuseOtherMachines);
    refuseDoubled();
    refuseLostMasters();
  }

  /** Names stand in certificates, in etcd's membership and in every node's own; none is changed. */
  private void refuseOtherDomain(HostFacts host) {
    if (!host.isNode()) {
      return;
    }
    host.hostsFile()
        .domain()
        .filter(domain -> !domain.equals(spec.domain().value()))
        .ifPresent(domain -> {
          throw new Failure.Refused(
              "%s is a node of the cluster in the domain %s; the file says %s"
                  .formatted(host.node(), domain, spec.domain()),
              "nothing was changed. A cluster keeps its domain, which is in its certificates: put"
                  + " \"domain: "
                  + domain
                  + "\" into the file. "
                  + WAY);
        });
  }

  private void refuseOtherMaking() {
    Set<String> differences = new LinkedHashSet<>();
    facts.api().ifPresent(api -> differences.addAll(description.madeOtherwise(api.description())));
    // a run that broke off may have made the first master and stored nothing yet
    facts.hosts().values().stream()
        .filter(HostFacts::isNode)
        .forEach(host -> differences.addAll(LastingSettings.otherwise(spec, host)));
    if (!differences.isEmpty()) {
      throw new Failure.Refused(
          "the file asks for what counts only when a cluster is made: "
              + String.join("; ", differences),
          "nothing was changed. Put the file back as it was: pods, Services and their tokens keep"
              + " what they were made with. "
              + WAY);
    }
  }

  private void refuseOtherNodes(ClusterApi api) {
    for (ClusterApi.KubeNode node : api.nodes()) {
      if (!node.name().endsWith("." + spec.domain().value())) {
        throw new Failure.Refused(
            node.name()
                + " is a node of the cluster that Mainstay did not make: its name is not in "
                + spec.domain().value(),
            "nothing was changed. If it is gone: kubectl delete node " + node.name());
      }
    }
  }

  /** An empty machine that shows the host key of a node is a clone, or the node set up anew. */
  private void refuseOtherMachines(ClusterApi api) {
    for (NodeSpec node : spec.nodes()) {
      Optional<ClusterApi.KubeNode> known = api.node(spec.fullName(node));
      Optional<HostFacts> host = facts.host(node.name());
      if (known.isPresent()
          && host.isPresent()
          && host.get().stage() == Stage.EMPTY
          && facts.removals().stream().noneMatch(one -> one.node().name().equals(node.name()))
          && !known.get().machineId().equals(host.get().machineId())) {
        throw new Failure.Unreachable(
            "%s (%s): another machine answers: its machine id is %s, that of the cluster's %s is %s; its host key is %s"
                .formatted(
                    node.name(),
                    node.address(),
                    host.get().machineId(),
                    node.name(),
                    known.get().machineId(),
                    host.get().fingerprint()),
            "nothing was changed. If the address is wrong, mend it in the file; if the machine is"
                + " to take the node's place: mainstay apply --replace "
                + node.name(),
            false);
      }
    }
  }

  /**
   * Refuses where nodes would be led to another etcd than the one that this plan follows from.
   *
   * @throws Failure.Refused with the masters that have it
   */
  void refuseEstranged() {
    List<NodeName> estranged = new ArrayList<>(facts.estranged(spec));
    // what is to be made anew may be what was recovered, as those see it that came back
    facts.removals().stream()
        .map(NodeRemoval::node)
        .filter(node ->
            facts.api().isPresent() && facts.api().get().strangers().contains(spec.fullName(node)))
        .forEach(node -> estranged.add(node.name()));
    if (!estranged.isEmpty()) {
      boolean newer = estranged.stream().anyMatch(name -> facts.isNewer(spec, name));
      throw new Failure.Refused(
          estranged.stream().map(NodeName::value).collect(Collectors.joining(", "))
              + ": "
              + (newer ? ClusterFacts.NEWER : ClusterFacts.ESTRANGED),
          "nothing was changed. "
              + (newer ? ClusterFacts.NEWER_ADVICE : ClusterFacts.ESTRANGED_ADVICE));
    }
  }

  /** Each look would find what the other machine reported, and put it right for some seconds. */
  private void refuseDoubled() {
    for (NodeSpec node : spec.nodes()) {
      if (facts.removals().stream().noneMatch(one -> one.node().name().equals(node.name()))) {
        facts
            .doubled(spec, node)
            .ifPresent(what -> {
              throw new Failure.Refused(
                  node.name() + ": " + what, "nothing was changed; " + ClusterFacts.DOUBLED_ADVICE);
            });
      }
    }
  }

  private void refuseLostMasters() {
    if (spec.masters().stream()
        .anyMatch(master -> facts.stage(master).compareTo(Stage.JOINED) >= 0)) {
      return;
    }
    for (NodeSpec worker : spec.workers()) {
      if (facts.stage(worker).compareTo(Stage.JOINED) >= 0) {
        throw new Failure.Refused(
            worker.name() + " is a node of the cluster, but no master that can be reached is",
            "bring a master back. If all are gone for good: mainstay etcd restore FILE makes the"
                + " cluster anew from an encrypted backup; without one mainstay reset gives the"
                + " hosts back");
      }
    }
  }

  // before there is anything to plan from

  /** Whoever is to be made anew may be in the middle of anything. */
  static void refuseInRestore(ClusterFacts facts, Set<NodeName> replaced) {
    String names =
        facts.hosts().values().stream()
            .filter(host -> host.isProvisioned() && host.isInRestore())
            // that it serves on the new data was only not noted
            .filter(host -> host.isHeld() || !host.ready())
            .map(HostFacts::node)
            .filter(node -> !replaced.contains(node))
            .sorted()
            .map(NodeName::value)
            .collect(Collectors.joining(", "));
    if (!names.isEmpty()) {
      throw new Failure.Refused(
          "a restore or recovery of etcd is not at its end on " + names,
          "nothing was changed; " + PlanRestore.GO_ON);
    }
  }

  /** Its end would be waited for in vain. */
  static void refuseWithoutData(ClusterSpec spec, ClusterFacts facts, Set<NodeName> replaced) {
    spec.masters().stream()
        .map(NodeSpec::name)
        .filter(name -> !replaced.contains(name))
        .filter(name -> facts.host(name).map(HostFacts::hasLostItsMember).orElse(false))
        .findFirst()
        .ifPresent(name -> {
          throw new Failure.Refused(
              name + " has lost its etcd's data",
              "nothing was changed; " + HostFacts.madeAnew(name));
        });
  }

  /** A member with corrupt data never starts, so a run would wait for it in vain. */
  static void refuseCorruptData(ClusterSpec spec, ClusterFacts facts, Set<NodeName> replaced) {
    spec.masters().stream()
        .filter(
            master -> !replaced.contains(master.name()) && NodeFaults.hasCorruptData(facts, master))
        // an upgrade that was interrupted repairs the manifests, or rolls them back
        .filter(master -> facts.host(master.name()).filter(HostFacts::isInUpgrade).isEmpty())
        .flatMap(master -> NodeFaults.etcdCrash(spec, facts, master).stream())
        .findFirst()
        .ifPresent(crash -> {
          throw new Failure.Refused(
              crash.where() + ": " + crash.what(), "nothing was changed; " + crash.advice());
        });
  }

  static void refuseUnreachable(ClusterSpec spec, ClusterFacts facts) {
    boolean exists = facts.hosts().values().stream().anyMatch(HostFacts::isProvisioned);
    boolean anyMaster =
        spec.masters().stream().map(NodeSpec::name).anyMatch(facts.hosts()::containsKey);
    List<Failure> blocking =
        facts.unreachable().entrySet().stream()
            .sorted(Map.Entry.comparingByKey())
            .map(Map.Entry::getValue)
            .filter(failure -> !exists || !anyMaster || !failure.isRetryable())
            .toList();
    if (!blocking.isEmpty()) {
      throw new Failure.Unreachable(
          blocking.stream().map(Failure::text).collect(Collectors.joining("\n")),
          exists ? "" : "nothing was changed: a new cluster is made when all its hosts answer",
          true);
    }
  }
}
