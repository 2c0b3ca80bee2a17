package dev.mainstay.model.file;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.ComponentSettings;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSettings;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.PoolSpec;
import dev.mainstay.model.ReplacementSpec;
import dev.mainstay.model.Role;
import dev.mainstay.model.RuntimeSpec;
import dev.mainstay.model.components.ConfigurationFields;
import dev.mainstay.model.components.ConfigurationFields.Component;
import dev.mainstay.model.components.ManagedSettings;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads {@code pools}, and what each node inherits or overrides. */
final class PoolsReader {
  /** The API servers verify either all kubelets or none. */
  private static final List<String> CLUSTER_WIDE =
      List.of("serverTLSBootstrap", "tlsCertFile", "tlsPrivateKeyFile");

  private final YamlFile yaml;
  private final YamlFile componentYaml;
  private final ConfigurationFields kubelet;
  private final ContainerdReader containerd;
  private final HostReader host;

  /** {@code componentYaml} gets the problems of kubelet settings. */
  PoolsReader(
      YamlFile yaml,
      YamlFile componentYaml,
      Fields fields,
      Optional<KubernetesVersion> version,
      ManagedSettings managed) {
    this.yaml = yaml;
    this.componentYaml = componentYaml;
    this.kubelet =
        new ConfigurationFields(Component.KUBELET, componentYaml, version, managed.kubelet());
    this.containerd = new ContainerdReader(yaml, fields);
    this.host = new HostReader(yaml, fields, managed.network());
  }

  Map<String, PoolSpec> pools(Section top) {
    return top.named(
        "pools",
        (name, value) -> {
          if (!NodeName.isValid(name)) {
            NodesReader.notALabel(yaml, value, name);
          }
          Section entries = Section.of(yaml, value, PoolKeys.POOL);
          entries
              .get("kubelet")
              .flatMap(fields -> yaml.entry(fields, NodeSpec.PROVIDER_ID))
              .ifPresent(id ->
                  yaml.error(
                      ClusterFileError.INVALID_VALUE,
                      id,
                      "identifies one machine, so a pool cannot have it",
                      "Set `providerID` on each node instead."));
          return new PoolSpec(
              new MarksReader(yaml).read(entries),
              settings(entries),
              entries.bool("replace").orElse(true),
              ProviderReader.machine(entries));
        });
  }

  /**
   * {@code node} with its pool, its own settings, and the labels and taints that follow from them.
   */
  NodeSpec complete(
      NodeSpec node, Section entries, Map<String, PoolSpec> pools, ComponentSettings cluster) {
    Optional<String> name = entries.text("pool");
    Optional<PoolSpec> pool = name.map(pools::get);
    name.ifPresent(its -> requirePool(its, entries, "pool", pools));
    NodeSettings own = settings(entries);
    Map<String, String> runtimeLabels = new HashMap<>();
    Stream.of(
            cluster.containerd(),
            pool.map(PoolSpec::settings).orElse(own).containerd(),
            own.containerd())
        .flatMap(settings -> settings.runtimes().keySet().stream())
        .forEach(runtime -> runtimeLabels.put(RuntimeSpec.LABEL_PREFIX + runtime, "true"));
    NodeMarks marks =
        pool.map(PoolSpec::marks)
            .orElse(NodeMarks.NONE)
            .withoutLabels(entries.texts("omitLabels")::contains)
            .overriddenBy(node.marks())
            .overriddenBy(new NodeMarks(runtimeLabels, Map.of(), Optional.empty()));
    return new NodeSpec(
        node.name(),
        node.role(),
        node.address(),
        node.ssh(),
        marks,
        name,
        own,
        ReplacementSpec.ofNode(entries.bool("replace")));
  }

  /** {@code spare} with the roles and the pools that it may take. */
  NodeSpec completeSpare(NodeSpec spare, Section entries, Map<String, PoolSpec> pools) {
    List<String> words = entries.texts("roles");
    Set<Role> roles =
        Stream.of(Role.values())
            .filter(role -> !entries.has("roles") || words.contains(role.word()))
            .collect(Collectors.toSet());
    if (roles.isEmpty() || roles.size() < Set.copyOf(words).size()) {
      entries.error(
          ClusterFileError.INVALID_VALUE,
          "roles",
          "must list master, worker or both",
          "For example, write `roles: [worker]`.");
    }
    Optional<List<String>> names = entries.get("pools").map(_ -> entries.texts("pools"));
    names.orElse(List.of()).forEach(name -> requirePool(name, entries, "pools", pools));
    return spare.with(new ReplacementSpec(Optional.empty(), roles, names));
  }

  private static void requirePool(
      String name, Section entries, String key, Map<String, PoolSpec> pools) {
    if (!pools.containsKey(name)) {
      entries.error(
          ClusterFileError.INVALID_VALUE,
          key,
          "there is no pool \"" + name + "\"",
          pools.isEmpty()
              ? "Define the pool under `pools`."
              : "The pools are: " + String.join(", ", pools.keySet()) + ".");
    }
  }

  private NodeSettings settings(Section entries) {
    Optional<Value> fields = entries.get("kubelet");
    for (String field : CLUSTER_WIDE) {
      fields
          .flatMap(value -> yaml.entry(value, field))
          .ifPresent(value ->
              componentYaml.error(
                  ClusterFileError.MANAGED_SETTING,
                  value,
                  "must be the same on all nodes",
                  "Set it in the top-level `kubelet` instead."));
    }
    return new NodeSettings(
        fields.map(kubelet::read).orElse(Map.of()), containerd.read(entries), host.read(entries));
  }
}
