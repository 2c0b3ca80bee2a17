package dev.mainstay.cluster.observe;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponse;
import dev.mainstay.cluster.api.ApiResponses;
import dev.mainstay.cluster.observe.ClusterApi.Dns;
import dev.mainstay.cluster.observe.ClusterApi.KubeNode;
import dev.mainstay.cluster.observe.ClusterApi.Member;
import dev.mainstay.cluster.observe.ClusterApi.Stored;
import dev.mainstay.cluster.observe.ClusterApi.Workload;
import dev.mainstay.cluster.remote.Excerpt;
import dev.mainstay.cluster.remote.KeyedLines;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.api.Node;
import dev.mainstay.model.DnsSpec;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.Quantity;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;

/** Parses the responses of the Kubernetes API and etcd that {@code cluster.sh} prints. */
public final class ClusterAnswers {
  /** The responses that are required. The placement of the DNS pods may be unknown. */
  private static final Set<String> REQUIRED =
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

  /**
   * Such a Node only holds the stateful pods of a replaced machine. It is no node of the cluster.
   */
  private static final String RETIRED = "node-restriction.kubernetes.io/mainstay-retired";

  private final Map<String, String> texts = new HashMap<>();
  private final List<ApiResponse> objects = new ArrayList<>();

  private ClusterAnswers(String output) {
    for (String line : output.split("\n", 0)) {
      String[] words = line.split(" ", line.startsWith("object ") ? 4 : 2);
      if (words.length == 2) {
        texts.put(words[0], words[1]);
      } else if (words.length > 2 && words[2].matches("\\d{3}")) {
        objects.add(
            ApiResponse.of(
                ApiRequest.get(words[1]),
                Integer.parseInt(words[2]),
                words.length == 4 ? words[3] : ""));
      }
    }
  }

  /**
   * Empty if a response is missing or truncated, because an unknown object is not an absent one.
   */
  static Optional<ClusterApi> parse(String output) {
    try {
      return new ClusterAnswers(output).api();
    } catch (JacksonException truncated) {
      return Optional.empty();
    }
  }

  private String text(String key) {
    return texts.getOrDefault(key, "");
  }

  private ApiJson object(String key) {
    return GoJson.read(text(key), ApiJson.class);
  }

  private Optional<ClusterApi> api() {
    ApiJson nodes = object("nodes");
    EtcdctlJson.MemberList members = GoJson.read(text("members"), EtcdctlJson.MemberList.class);
    Optional<List<EtcdctlJson.Endpoint>> etcd = EtcdctlJson.endpoints(text("etcd-status"));
    if (!texts.keySet().containsAll(REQUIRED)
        || nodes.items().isEmpty()
        || members.members().isEmpty()
        || etcd.isEmpty()) {
      return Optional.empty();
    }
    // Members of another etcd cluster may respond in the place of ours.
    Map<String, Long> foreign = new HashMap<>();
    LongSummaryStatistics own = new LongSummaryStatistics();
    for (EtcdctlJson.Endpoint endpoint : etcd.get()) {
      EtcdctlJson.Header header = endpoint.status().header();
      if (header.cluster().signum() == 0) {
        continue;
      }
      if (header.cluster().equals(members.header().cluster())) {
        own.accept(header.revision());
      } else {
        foreign.put(endpoint.url().replaceAll("^https://|:[0-9]+$", ""), header.revision());
      }
    }
    long revision = Math.max(0, own.getMax());
    List<ApiJson> dnsPods =
        GoJson.tryRead(text("dns"), ApiJson.class).flatMap(ApiJson::items).orElse(List.of());
    ApiJson deployments = object("deployments");
    List<KubeNode> active =
        nodes.stream()
            .filter(node -> node.label(RETIRED).isEmpty())
            .map(ClusterAnswers::node)
            .toList();
    ApiJson stored = object("description");
    String description = stored.data().getOrDefault("cluster.json", "");
    return Optional.of(
        new ClusterApi(
            active,
            Stream.of(object("daemonsets"), deployments, object("network"))
                .flatMap(list ->
                    workloads(
                        list,
                        active.size() < nodes.stream().count() ? active.size() : Integer.MAX_VALUE))
                .map(workload -> limitedToReadyPods(workload, dnsPods))
                .toList(),
            members(members, etcd.get()),
            object("endpoints").stream()
                .flatMap(slice -> slice.endpoints().stream())
                .flatMap(endpoint -> endpoint.addresses().stream())
                .collect(Collectors.toCollection(TreeSet::new)),
            description,
            new Stored(
                stored.annotation("mainstay.dev/control-plane"),
                stored.annotation("mainstay.dev/kubelet"),
                stored.annotation("mainstay.dev/kube-proxy")),
            dns(dnsPods, deployments, nodes),
            Set.copyOf(foreign.keySet()),
            revision,
            foreign.entrySet().stream()
                .filter(member -> revision > 0 && member.getValue() > revision)
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet()),
            etcd.get().stream().anyMatch(endpoint -> endpoint.status().isFull()),
            Map.of(),
            object("policies").stream().findAny().isPresent(),
            object("runtimes").stream()
                .collect(
                    Collectors.toUnmodifiableMap(
                        ApiJson::name,
                        runtime ->
                            runtime.label("app.kubernetes.io/managed-by").equals("mainstay"))),
            ClusterApi.recordedIn(description),
            ApiResponses.of(objects)));
  }

  /**
   * The labels, annotations and taints of the Nodes that {@code deleted-nodes.sh} printed, by name.
   */
  static Map<String, NodeMarks> deleted(String output) {
    return output
        .lines()
        .flatMap(line ->
            GoJson.tryRead(
                KeyedLines.decodeOrEmpty(line.substring(line.indexOf(' ') + 1)), ApiJson.class)
                .stream())
        .flatMap(ApiJson::stream)
        .collect(Collectors.toMap(ApiJson::name, ClusterAnswers::marks, (_, later) -> later));
  }

  /** The Nodes in a NodeList. */
  public static List<KubeNode> nodes(String json) {
    return GoJson.read(json, ApiJson.class).stream().map(ClusterAnswers::node).toList();
  }

  private static KubeNode node(ApiJson node) {
    ApiJson.Status status = node.status();
    // Other nodes reach a dual-stack node in the IP family of its first address.
    String internalIp =
        status.addresses().stream()
            .filter(address -> address.type().equals("InternalIP"))
            .map(ApiJson.NodeAddress::address)
            .reduce((first, next) -> first.contains(":") == next.contains(":") ? next : first)
            .orElse("");
    return new KubeNode(
        node.name(),
        node.isReady(),
        status.nodeInfo().kubeletVersion(),
        internalIp,
        status.nodeInfo().machineID(),
        node.annotation(
            "flannel.alpha.coreos.com/public-ip" + (internalIp.contains(":") ? "v6" : "")),
        node.metadata().annotations().containsKey(KubeNode.LEAVING),
        marks(node),
        node.spec().podCIDRs(),
        status.conditions().stream()
            .anyMatch(one ->
                one.status().equals("False") && one.message().contains("NetworkPluginNotReady")),
        node.spec().providerID(),
        status.conditions().stream()
            .filter(one -> one.type().equals("Ready") && !node.isReady())
            .map(one -> Excerpt.of(one.message().replaceAll("[`\\p{Cc}]", " "), 300))
            .findFirst()
            .orElse(""));
  }

  private static NodeMarks marks(ApiJson node) {
    List<String> taints = node.spec().taints().stream().map(Object::toString).toList();
    return new NodeMarks(
        node.metadata().labels(),
        node.metadata().annotations(),
        taints.isEmpty() ? Optional.empty() : Optional.of(taints));
  }

  /** A DaemonSet needs at most {@code mostDaemons} pods, although it also counts retired Nodes. */
  private static Stream<Workload> workloads(ApiJson list, int mostDaemons) {
    String kind = list.kind().replaceFirst("List$", "");
    boolean daemon = kind.equals("DaemonSet");
    return list.stream()
        .map(item ->
            new Workload(
                kind,
                item.name(),
                daemon
                    ? Math.min(mostDaemons, item.status().desiredNumberScheduled())
                    : item.spec().replicas().orElse(1),
                daemon ? item.status().numberReady() : item.status().readyReplicas(),
                item.label(Workload.DIGEST)));
  }

  /**
   * After a restore of etcd, the Deployment of CoreDNS has an outdated status until a controller
   * manager becomes the leader.
   */
  private static Workload limitedToReadyPods(Workload workload, List<ApiJson> dnsPods) {
    if (!workload.name().equals("coredns") || dnsPods.isEmpty()) {
      return workload;
    }
    int ready = (int) remaining(dnsPods).filter(ApiJson::isReady).count();
    return new Workload(
        workload.kind(), workload.name(), workload.wanted(), Math.min(workload.ready(), ready), "");
  }

  /** Without terminating pods, which stay Ready for a while. */
  private static Stream<ApiJson> remaining(List<ApiJson> pods) {
    return pods.stream().filter(pod -> pod.metadata().deletionTimestamp().isEmpty());
  }

  private static List<Member> members(
      EtcdctlJson.MemberList list, List<EtcdctlJson.Endpoint> endpoints) {
    List<EtcdctlJson.Status> healthy =
        endpoints.stream()
            .map(EtcdctlJson.Endpoint::status)
            .filter(EtcdctlJson.Status::hasLeader)
            .toList();
    return list.members().stream()
        .map(member ->
            new Member(
                member.id().toString(),
                member.name(),
                List.copyOf(member.peerUrls()),
                member.isLearner(),
                healthy.stream().anyMatch(status -> status.header().member().equals(member.id())),
                !healthy.isEmpty() && healthy.getLast().leader().equals(member.id())))
        .toList();
  }

  private Dns dns(List<ApiJson> pods, ApiJson deployments, ApiJson nodes) {
    List<String> placement = remaining(pods).map(pod -> pod.spec().nodeName()).toList();
    Optional<ApiJson.Spec> template =
        deployments.stream()
            .filter(item -> item.name().equals("coredns"))
            .findFirst()
            .flatMap(item -> item.spec().template())
            .map(ApiJson::spec);
    Map<DnsSpec.Resource, Quantity> resources = new EnumMap<>(DnsSpec.Resource.class);
    template.stream()
        .flatMap(pod -> pod.containers().stream())
        .filter(container -> container.name().equals("coredns"))
        .map(ApiJson.Container::resources)
        .forEach(given -> {
          for (DnsSpec.Resource resource : DnsSpec.Resource.values()) {
            Map<String, String> group =
                resource.group().equals("limits") ? given.limits() : given.requests();
            Quantity.parse(group.getOrDefault(resource.key(), ""))
                .ifPresent(quantity -> resources.put(resource, quantity));
          }
        });
    return new Dns(
        object("corefile").data().getOrDefault("Corefile", ""),
        placement.contains("") || template.filter(ClusterAnswers::isPinned).isPresent()
            ? List.of()
            : placement,
        nodes.stream()
            .filter(node ->
                acceptsDns(new Node.Spec(node.spec().unschedulable(), node.spec().taints())))
            .map(ApiJson::name)
            .collect(Collectors.toCollection(TreeSet::new)),
        Excerpt.of(text("dns-trouble"), 300),
        resources);
  }

  /** Whether the user has chosen the nodes of these pods. */
  private static boolean isPinned(ApiJson.Spec pod) {
    return pod.affinity().containsKey("nodeAffinity")
        || pod.affinity().containsKey("podAffinity")
        || !Set.of("kubernetes.io/os").containsAll(pod.nodeSelector().keySet());
  }

  /**
   * Whether a CoreDNS pod can be scheduled on a node. CoreDNS tolerates only the masters' taint.
   * Even PreferNoSchedule may send a pod back to its old node.
   */
  public static boolean acceptsDns(Node.Spec node) {
    return !node.unschedulable()
        && node.taints().stream()
            .allMatch(taint ->
                taint.key().equals("node-role.kubernetes.io/control-plane")
                    && taint.effect().equals("NoSchedule"));
  }
}
