package dev.mainstay.cluster.stored;

import dev.mainstay.cluster.api.OrderedMap;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import dev.mainstay.model.SshSpec;
import dev.mainstay.model.components.ApiServerFlags;
import dev.mainstay.model.file.ClusterFileText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * The stored configuration: the copy of the cluster file in the ConfigMap kube-system/mainstay,
 * from which a lost control machine can recover it.
 *
 * @param networkManifests the YAML manifests of the pod network
 */
public record ClusterDescription(ClusterSpec spec, List<String> networkManifests) {
  private static final ObjectMapper JSON = new ObjectMapper();
  // a ConfigMap holds 1 MiB
  private static final int MANIFEST_BYTES = 800_000;

  public ClusterDescription {
    networkManifests = List.copyOf(networkManifests);
  }

  private String networkDigest() {
    return HostFile.sha256(String.join("\n---\n", networkManifests));
  }

  private Map<String, Object> document(String clusterId) {
    Map<String, String> network = new LinkedHashMap<>(madeNetwork());
    network.put("manifests", networkDigest());
    return document(clusterId, spec.nodes(), network);
  }

  private Map<String, Object> document(
      String clusterId, List<NodeSpec> members, Map<String, String> network) {
    Map<String, Object> document = new LinkedHashMap<>();
    // must come first: every release finds the cluster of a snapshot by searching for {"clusterId":
    document.put("clusterId", clusterId);
    document.put("name", spec.name().value());
    document.put("domain", spec.domain().value());
    document.put("kubernetes", spec.kubernetes().toString());
    List<Map<String, Object>> nodes = new ArrayList<>();
    for (NodeSpec node : members) {
      Map<String, Object> one = new LinkedHashMap<>();
      one.put("name", node.name().value());
      one.put("role", node.role().word());
      one.put("address", node.address().value());
      one.put("sshUser", node.ssh().user());
      one.put("sshPort", node.ssh().port());
      nodes.add(one);
    }
    document.put("nodes", nodes);
    document.put("network", network);
    document.put("file", ClusterFileText.of(spec));
    document.put(StoredFormat.KEY, StoredFormat.CURRENT);
    return document;
  }

  /** What of the network counts only when a cluster is made. */
  private Map<String, String> madeNetwork() {
    Map<String, String> network = new LinkedHashMap<>();
    network.put("pods", spec.network().pods().toString());
    network.put("services", spec.network().services().toString());
    network.put("plugin", spec.network().plugin().word());
    // not where it is the usual one: older descriptions lack it
    if (!spec.network().dnsDomain().equals(NetworkSpec.DEFAULT_DNS_DOMAIN)) {
      network.put("dnsDomain", spec.network().dnsDomain());
    }
    return network;
  }

  /** Files that the cluster file names, as its text calls them; none that holds secrets. */
  private Map<String, String> ownFiles() {
    Map<String, String> own = new LinkedHashMap<>();
    new TreeMap<>(spec.settings().apiServerFiles())
        .forEach((flag, content) -> {
          if (ApiServerFlags.isPublic(flag)) {
            own.put(ClusterFileText.apiServerFile(flag).replace('/', '-'), content);
          }
        });
    if (spec.network().plugin() == NetworkSpec.Plugin.NONE) {
      List<String> names = ClusterFileText.manifestNames(networkManifests.size());
      int bytes = networkManifests.stream().mapToInt(String::length).sum();
      for (int i = 0; i < names.size() && bytes <= MANIFEST_BYTES; i++) {
        // a ConfigMap's keys have no slashes
        own.put(names.get(i).replace('/', '-'), networkManifests.get(i));
      }
    }
    return own;
  }

  /** Whether {@code stored}, the ConfigMap's content, is this description. */
  public boolean isStoredIn(String stored, String clusterId) {
    return tree(stored).equals(JSON.valueToTree(document(clusterId)));
  }

  /**
   * What {@code stored}, the ConfigMap's content, has otherwise of that which counts only when a
   * cluster is made, a phrase each. Nothing where it is torn.
   */
  public List<String> madeOtherwise(String stored) {
    List<String> differences = new ArrayList<>();
    JsonNode description = tree(stored);
    madeNetwork()
        .forEach((key, here) -> {
          String there = description.path("network").path(key).asString("");
          if (!key.equals("dnsDomain") && !there.isEmpty() && !there.equals(here)) {
            differences.add("network.%s: %s instead of %s".formatted(key, here, there));
          }
        });
    ClusterApi.recordedIn(stored)
        .ifPresent(before -> {
          Map<String, String> there = immutableInFile(before.network());
          immutableInFile(spec.network())
              .forEach((key, here) -> {
                if (!here.equals(there.get(key))) {
                  differences.add("%s: %s instead of %s".formatted(key, here, there.get(key)));
                }
              });
        });
    return differences;
  }

  /** The immutable settings that are compared with the stored cluster file, by key. */
  private static Map<String, String> immutableInFile(NetworkSpec network) {
    return new TreeMap<>(
        Map.of(
            "network.dnsDomain",
            network.dnsDomain(),
            "network.backend",
            network.backend().word(),
            "kubeProxy",
            network.hasKubeProxy() ? "enabled" : "none"));
  }

  /** Whether {@code stored} says that any manifests were applied. */
  public static boolean hasAnyNetwork(String stored) {
    return tree(stored).path("network").has("manifests");
  }

  /** Whether {@code stored} says that these very manifests were applied. */
  public boolean hasNetworkOf(String stored) {
    return tree(stored).path("network").path("manifests").asString("").equals(networkDigest());
  }

  /**
   * The nodes that {@code stored}, the ConfigMap's content, names; empty where it is torn.
   *
   * @param ssh the rest of how their hosts are reached
   */
  public static List<NodeSpec> nodesIn(String stored, SshSpec ssh) {
    List<NodeSpec> nodes = new ArrayList<>();
    Optional<ClusterSpec> recorded = ClusterApi.recordedIn(stored);
    for (JsonNode one : tree(stored).path("nodes")) {
      String name = one.path("name").asString("");
      Optional<Address> address = Address.parse(one.path("address").asString(""));
      if (NodeName.isValid(name) && address.isPresent()) {
        String user = one.path("sshUser").asString(ssh.user());
        int port = one.path("sshPort").asInt(ssh.port());
        nodes.add(
            new NodeSpec(
                new NodeName(name),
                one.path("role").asString("").equals(Role.MASTER.word())
                    ? Role.MASTER
                    : Role.WORKER,
                address.get(),
                new SshSpec(user, ssh.key(), port, ssh.jump(), Optional.empty())
                    .with(SshSpec.Defaults.inferredFrom(user, port))
                    .withAddress(
                        recorded
                            .flatMap(spec -> spec.node(new NodeName(name)))
                            .flatMap(node -> node.ssh().address()))));
      }
    }
    return nodes;
  }

  /** The ConfigMap as a manifest; JSON is YAML. */
  public String manifest(String clusterId) {
    return manifest(document(clusterId));
  }

  /**
   * The same of a cluster that so far is its first master alone and has no network yet: with what
   * counts only when a cluster is made, so that no later file says otherwise.
   */
  public String foundingManifest(String clusterId, NodeSpec founder) {
    return manifest(document(clusterId, List.of(founder), madeNetwork()));
  }

  private String manifest(Map<String, Object> document) {
    Map<String, Object> metadata = OrderedMap.of("name", "mainstay", "namespace", "kube-system");
    Map<String, Object> map =
        OrderedMap.of("apiVersion", "v1", "kind", "ConfigMap", "metadata", metadata);
    Map<String, String> data = new LinkedHashMap<>(ownFiles());
    data.put("cluster.json", JSON.writeValueAsString(document));
    map.put("data", data);
    return JSON.writeValueAsString(map);
  }

  static JsonNode tree(String text) {
    try {
      return text.isBlank() ? JSON.createObjectNode() : JSON.readTree(text);
    } catch (JacksonException torn) {
      return JSON.createObjectNode();
    }
  }

  /** Whether {@code stored}, the ConfigMap's content, was written for {@code file}. */
  public static boolean hasFile(String stored, ClusterSpec file) {
    return tree(stored).path("file").asString("").equals(ClusterFileText.of(file));
  }
}
