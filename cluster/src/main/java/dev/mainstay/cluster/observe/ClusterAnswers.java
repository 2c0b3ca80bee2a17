package dev.mainstay.cluster.observe;

import dev.mainstay.cluster.observe.ClusterApi.Dns;
import dev.mainstay.cluster.observe.ClusterApi.KubeNode;
import dev.mainstay.cluster.observe.ClusterApi.Member;
import dev.mainstay.cluster.observe.ClusterApi.Stored;
import dev.mainstay.cluster.observe.ClusterApi.Workload;
import dev.mainstay.model.DnsSpec;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.Quantity;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Parses the responses of the Kubernetes API and etcd that {@code cluster.sh} prints. */
public final class ClusterAnswers {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** The responses that are required. The placement of the DNS pods may be unknown. */
  private static final Set<String> ASKED =
      Set.of(
          "nodes",
          "daemonsets",
          "deployments",
          "network",
          "endpoints",
          "description",
          "corefile",
          "members",
          "etcd-status",
          "policies",
          "runtimes");

  private static final String ON_ANY_NODE = "kubernetes.io/os";

  private ClusterAnswers() {}

  /**
   * The cluster as they tell it; empty where the API or etcd did not answer all of it: what was not
   * told is not what is not there.
   */
  static Optional<ClusterApi> parse(String text) {
    Map<String, String> texts = new HashMap<>();
    for (String line : text.split("\n", -1)) {
      int space = line.indexOf(' ');
      if (space > 0) {
        texts.put(line.substring(0, space), decoded(line.substring(space + 1).strip()));
      }
    }
    String trouble = Objects.requireNonNullElse(texts.remove("dns-trouble"), "");
    Map<String, JsonNode> parts = new HashMap<>();
    texts.forEach((key, value) ->
        (key.equals("nodes") ? nodeList(value) : tree(value))
            .ifPresent(tree -> parts.put(key, tree)));
    if (!parts.keySet().containsAll(ASKED)) {
      return Optional.empty();
    }
    JsonNode nodes = part(parts, "nodes");
    // a list of members that cannot be read is not a cluster without members: quorum hangs on it
    if (!nodes.path("items").isArray()
        || part(parts, "members").path("members").isEmpty()
        || texts.getOrDefault("etcd-status", "").isBlank()) {
      return Optional.empty();
    }
    JsonNode podsOfDns = part(parts, "dns").path("items");
    JsonNode list = part(parts, "members");
    JsonNode status = part(parts, "etcd-status");
    Map<String, Long> strangers = strangers(list, status);
    long reached = reached(list, status);
    String description = part(parts, "description").path("data").path("cluster.json").asString("");
    return Optional.of(
        new ClusterApi(
            nodes(nodes),
            Stream.of("daemonsets", "deployments", "network")
                .flatMap(part -> workloads(part(parts, part)).stream())
                .map(workload -> asItsPodsSay(workload, podsOfDns))
                .toList(),
            members(list, status),
            endpoints(part(parts, "endpoints")),
            description,
            stored(part(parts, "description").path("metadata").path("annotations")),
            dns(parts, trouble),
            Set.copyOf(strangers.keySet()),
            reached,
            strangers.entrySet().stream()
                .filter(stranger -> reached > 0 && stranger.getValue() > reached)
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet()),
            status.toString().contains("NOSPACE"),
            Map.of(),
            !part(parts, "policies").path("items").isEmpty(),
            part(parts, "runtimes")
                .path("items")
                .valueStream()
                .map(item -> item.path("metadata"))
                .collect(
                    Collectors.toUnmodifiableMap(
                        metadata -> metadata.path("name").asString(""),
                        metadata ->
                            metadata
                                .path("labels")
                                .path("app.kubernetes.io/managed-by")
                                .asString("")
                                .equals("mainstay"))),
            ClusterApi.recordedIn(description)));
  }

  /** What Nodes had, by their names, of which {@code deleted-nodes.sh} printed {@code text}. */
  static Map<String, NodeMarks> deleted(String text) {
    Map<String, NodeMarks> deleted = new HashMap<>();
    for (String line : text.split("\n", -1)) {
      tree(decoded(line.substring(line.indexOf(' ') + 1).strip()))
          .ifPresent(list ->
              list.path("items")
                  .forEach(node ->
                      deleted.put(node.path("metadata").path("name").asString(""), marks(node))));
    }
    return deleted;
  }

  /**
   * The revisions of members of other clusters, by the full names of those at whose place they are.
   */
  private static Map<String, Long> strangers(JsonNode list, JsonNode status) {
    String ours = clusterId(list.path("header"));
    Map<String, Long> strangers = new TreeMap<>();
    for (JsonNode endpoint : status) {
      JsonNode header = endpoint.path("Status").path("header");
      String its = clusterId(header);
      if (!its.equals("0") && !its.equals(ours)) {
        strangers.put(
            endpoint.path("Endpoint").asString("").replaceAll("^https://|:[0-9]+$", ""),
            header.path("revision").asLong(0));
      }
    }
    return strangers;
  }

  /** The furthest revision of the cluster's own members. */
  private static long reached(JsonNode list, JsonNode status) {
    String ours = clusterId(list.path("header"));
    long reached = 0;
    for (JsonNode endpoint : status) {
      JsonNode header = endpoint.path("Status").path("header");
      if (clusterId(header).equals(ours) && !ours.equals("0")) {
        reached = Math.max(reached, header.path("revision").asLong(0));
      }
    }
    return reached;
  }

  private static String clusterId(JsonNode header) {
    return unsigned(header.path("cluster_id"));
  }

  private static String decoded(String base64) {
    try {
      return new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException torn) {
      return "";
    }
  }

  /** The Nodes in a NodeList. */
  public static List<KubeNode> nodes(JsonNode list) {
    List<KubeNode> nodes = new ArrayList<>();
    for (JsonNode node : list.path("items")) {
      boolean ready = isReady(node);
      String internalIp = "";
      for (JsonNode address : node.path("status").path("addresses")) {
        String one = address.path("address").asString("");
        // of a node with both IP families the first is that at which others reach it
        if (address.path("type").asString("").equals("InternalIP")
            && (internalIp.isEmpty() || internalIp.contains(":") == one.contains(":"))) {
          internalIp = one;
        }
      }
      nodes.add(
          new KubeNode(
              node.path("metadata").path("name").asString(""),
              ready,
              node.path("status").path("nodeInfo").path("kubeletVersion").asString(""),
              internalIp,
              node.path("status").path("nodeInfo").path("machineID").asString(""),
              node.path("metadata")
                  .path("annotations")
                  .path(
                      "flannel.alpha.coreos.com/public-ip" + (internalIp.contains(":") ? "v6" : ""))
                  .asString(""),
              node.path("metadata").path("annotations").has(KubeNode.LEAVING),
              marks(node),
              node.path("spec").path("podCIDRs").valueStream().map(JsonNode::asString).toList(),
              node.path("status")
                  .path("conditions")
                  .valueStream()
                  .anyMatch(its ->
                      its.path("status").asString("").equals("False")
                          && its.path("message").asString("").contains("NetworkPluginNotReady")),
              node.at("/spec/providerID").asString("")));
    }
    return List.copyOf(nodes);
  }

  private static NodeMarks marks(JsonNode node) {
    List<String> taints = new ArrayList<>();
    for (JsonNode taint : node.path("spec").path("taints")) {
      String value = taint.path("value").asString("");
      taints.add(
          "%s%s:%s"
              .formatted(
                  taint.path("key").asString(""),
                  value.isEmpty() ? "" : "=" + value,
                  taint.path("effect").asString("")));
    }
    return new NodeMarks(
        texts(node.path("metadata").path("labels")),
        texts(node.path("metadata").path("annotations")),
        taints.isEmpty() ? Optional.empty() : Optional.of(taints));
  }

  private static Map<String, String> texts(JsonNode object) {
    Map<String, String> texts = new HashMap<>();
    object.properties().forEach(entry -> texts.put(entry.getKey(), entry.getValue().asString("")));
    return texts;
  }

  private static Stored stored(JsonNode annotations) {
    return new Stored(
        annotations.path("mainstay.dev/control-plane").asString(""),
        annotations.path("mainstay.dev/kubelet").asString(""),
        annotations.path("mainstay.dev/kube-proxy").asString(""));
  }

  private static Set<String> endpoints(JsonNode slices) {
    Set<String> addresses = new TreeSet<>();
    for (JsonNode slice : slices.path("items")) {
      for (JsonNode endpoint : slice.path("endpoints")) {
        endpoint.path("addresses").forEach(address -> addresses.add(address.asString("")));
      }
    }
    return addresses;
  }

  private static List<Workload> workloads(JsonNode list) {
    List<Workload> workloads = new ArrayList<>();
    String kind = list.path("kind").asString("").replaceFirst("List$", "");
    boolean daemon = kind.equals("DaemonSet");
    for (JsonNode item : list.path("items")) {
      JsonNode status = item.path("status");
      workloads.add(
          new Workload(
              kind,
              item.path("metadata").path("name").asString(""),
              daemon
                  ? status.path("desiredNumberScheduled").asInt(0)
                  : item.path("spec").path("replicas").asInt(1),
              daemon ? status.path("numberReady").asInt(0) : status.path("readyReplicas").asInt(0),
              item.path("metadata").path("labels").path(Workload.DIGEST).asString("")));
    }
    return List.copyOf(workloads);
  }

  /**
   * CoreDNS with no more ready pods than its pods say themselves: the status of a Deployment is
   * that of the backup after a restore of etcd, until a controller-manager leads again.
   *
   * @param pods those of kubeadm's CoreDNS; none where they could not be asked for
   */
  private static Workload asItsPodsSay(Workload workload, JsonNode pods) {
    if (!workload.name().equals("coredns") || pods.isEmpty()) {
      return workload;
    }
    int ready = 0;
    for (JsonNode pod : pods) {
      ready += isReady(pod) && !isTerminating(pod) ? 1 : 0;
    }
    return new Workload(
        workload.kind(), workload.name(), workload.wanted(), Math.min(workload.ready(), ready));
  }

  /** Such a pod stays Ready for a while. */
  private static boolean isTerminating(JsonNode pod) {
    return pod.path("metadata").has("deletionTimestamp");
  }

  private static List<Member> members(JsonNode list, JsonNode status) {
    Set<String> healthy = new HashSet<>();
    String leader = "";
    for (JsonNode endpoint : status) {
      JsonNode one = endpoint.path("Status");
      String leads = unsigned(one.path("leader"));
      if (!leads.equals("0")) {
        healthy.add(unsigned(one.path("header").path("member_id")));
        leader = leads;
      }
    }
    List<Member> members = new ArrayList<>();
    for (JsonNode member : list.path("members")) {
      List<String> urls = new ArrayList<>();
      member.path("peerURLs").forEach(url -> urls.add(url.asString("")));
      String id = unsigned(member.path("ID"));
      members.add(
          new Member(
              id,
              member.path("name").asString(""),
              List.copyOf(urls),
              member.path("isLearner").asBoolean(false),
              healthy.contains(id),
              id.equals(leader)));
    }
    return List.copyOf(members);
  }

  /** etcd's JSON has ids as unsigned numbers of 64 bits; a missing one is 0. */
  private static String unsigned(JsonNode number) {
    return number.isNumber() ? number.bigIntegerValue().toString() : "0";
  }

  /** Whether a Node or a Pod says that it is Ready. */
  private static boolean isReady(JsonNode object) {
    for (JsonNode condition : object.path("status").path("conditions")) {
      if (condition.path("type").asString("").equals("Ready")
          && condition.path("status").asString("").equals("True")) {
        return true;
      }
    }
    return false;
  }

  private static JsonNode part(Map<String, JsonNode> parts, String key) {
    return parts.getOrDefault(key, JSON.createObjectNode());
  }

  /** Reads one Node at a time, and drops the two fields that make up most of it. */
  private static Optional<JsonNode> nodeList(String text) {
    ObjectNode list = JSON.createObjectNode();
    try (JsonParser parser = JSON.createParser(text)) {
      parser.nextToken();
      for (String name = parser.nextName(); name != null; name = parser.nextName()) {
        if (parser.nextToken() != JsonToken.START_ARRAY || !name.equals("items")) {
          parser.skipChildren();
          continue;
        }
        ArrayNode items = list.putArray("items");
        while (parser.nextToken() == JsonToken.START_OBJECT) {
          ObjectNode node = parser.readValueAs(ObjectNode.class);
          node.withObjectProperty("metadata").remove("managedFields");
          node.withObjectProperty("status").remove("images");
          items.add(node);
        }
      }
      return Optional.of(list);
    } catch (JacksonException cut) {
      return Optional.empty();
    }
  }

  /** An answer as JSON, an empty object where there is no such thing; empty where it was cut. */
  private static Optional<JsonNode> tree(String text) {
    try {
      return Optional.of(text.isBlank() ? JSON.createObjectNode() : JSON.readTree(text));
    } catch (JacksonException cut) {
      return Optional.empty();
    }
  }

  private static Dns dns(Map<String, JsonNode> parts, String trouble) {
    List<String> nodes = new ArrayList<>();
    for (JsonNode pod : part(parts, "dns").path("items")) {
      if (!isTerminating(pod)) {
        nodes.add(pod.path("spec").path("nodeName").asString(""));
      }
    }
    boolean isKnown =
        nodes.stream().noneMatch(String::isEmpty) && !isPinned(part(parts, "deployments"));
    Set<String> candidates = new TreeSet<>();
    for (JsonNode node : part(parts, "nodes").path("items")) {
      if (couldStartOn(node)) {
        candidates.add(node.path("metadata").path("name").asString(""));
      }
    }
    return new Dns(
        part(parts, "corefile").path("data").path("Corefile").asString(""),
        isKnown ? List.copyOf(nodes) : List.of(),
        candidates,
        trouble,
        dnsResources(part(parts, "deployments")));
  }

  private static Map<DnsSpec.Resource, Quantity> dnsResources(JsonNode deployments) {
    Map<DnsSpec.Resource, Quantity> resources = new EnumMap<>(DnsSpec.Resource.class);
    deployments
        .path("items")
        .valueStream()
        .filter(item -> item.at("/metadata/name").asString("").equals("coredns"))
        .flatMap(item -> item.at("/spec/template/spec/containers").valueStream())
        .filter(container -> container.path("name").asString("").equals("coredns"))
        .forEach(container -> {
          for (DnsSpec.Resource resource : DnsSpec.Resource.values()) {
            Quantity.parse(
                    container
                        .path("resources")
                        .path(resource.group())
                        .path(resource.key())
                        .asString(""))
                .ifPresent(quantity -> resources.put(resource, quantity));
          }
        });
    return resources;
  }

  /** Whether somebody said on which nodes it is to be. */
  private static boolean isPinned(JsonNode workloads) {
    for (JsonNode item : workloads.path("items")) {
      JsonNode pod = item.path("spec").path("template").path("spec");
      if (item.path("metadata").path("name").asString("").equals("coredns")
          && (!pod.path("affinity").path("nodeAffinity").isMissingNode()
              || !pod.path("affinity").path("podAffinity").isMissingNode()
              || pod.path("nodeSelector").propertyNames().stream()
                  .anyMatch(key -> !key.equals(ON_ANY_NODE)))) {
        return true;
      }
    }
    return false;
  }

  /**
   * It tolerates masters as such, and no other taint; not being ready is one, too. Whom pods merely
   * avoid is none either: they may go back to where they came from. As prelude-dns.sh.
   */
  private static boolean couldStartOn(JsonNode node) {
    for (JsonNode taint : node.path("spec").path("taints")) {
      if (!taint.path("key").asString("").equals("node-role.kubernetes.io/control-plane")
          || !taint.path("effect").asString("").equals("NoSchedule")) {
        return false;
      }
    }
    return !node.path("spec").path("unschedulable").asBoolean(false);
  }
}
