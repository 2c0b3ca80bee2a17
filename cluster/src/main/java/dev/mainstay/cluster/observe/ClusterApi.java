package dev.mainstay.cluster.observe;

import dev.mainstay.cluster.api.ApiResponses;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.DnsSpec;
import dev.mainstay.model.IndexedList;
import dev.mainstay.model.KubernetesName;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Quantity;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The state of a running cluster, as the API server and etcd on one ready master report it.
 *
 * @param endpoints the addresses behind the Service default/kubernetes
 * @param description the content of ConfigMap kube-system/mainstay; empty without one
 * @param stored the digests of the settings that were last passed to kubeadm
 * @param strangers the full names of members at whose address a member of a different etcd cluster
 *     responds
 * @param revision the highest revision of any member; 0 if none reports one
 * @param newer the strangers whose revision is higher than that of every member. A recovery or
 *     restore raises the revision so far that old data never catches up
 * @param full whether the etcd database has reached its quota and rejects writes
 * @param deleted the labels, annotations and taints of recently deleted Nodes, by full name
 * @param hasNetworkPolicies whether any namespace has a NetworkPolicy
 * @param runtimeClasses whether Mainstay created it, for each RuntimeClass by name
 * @param recorded the cluster file as the cluster last stored it; empty where it has none
 * @param objects the responses to the further reads that the features have declared
 */
public record ClusterApi(
    List<KubeNode> nodes,
    List<Workload> workloads,
    List<Member> members,
    Set<String> endpoints,
    String description,
    Stored stored,
    Dns dns,
    Set<String> strangers,
    long revision,
    Set<String> newer,
    boolean full,
    Map<String, NodeMarks> deleted,
    boolean hasNetworkPolicies,
    Map<String, Boolean> runtimeClasses,
    Optional<ClusterSpec> recorded,
    ApiResponses objects) {

  private static final class Nodes extends IndexedList<String, KubeNode> {
    private Nodes(List<KubeNode> nodes) {
      super(nodes, KubeNode::name);
    }

    static Nodes of(List<KubeNode> nodes) {
      return nodes instanceof Nodes indexed ? indexed : new Nodes(nodes);
    }
  }

  public ClusterApi {
    nodes = Nodes.of(nodes);
  }

  /**
   * A Node object.
   *
   * @param name the full name
   * @param kubelet its version, {@code v1.36.3}
   * @param machineId as kubelet reports it
   * @param flannelIp the address that flannel sends the traffic for the node's pods to; empty
   *     without flannel
   * @param drained whether Mainstay drained the node in order to remove it
   * @param marks its labels, annotations and taints
   * @param podNetworks its pod CIDRs, one for each IP family
   * @param awaitsNetwork whether its kubelet runs and reports that no pod network is installed
   * @param providerId its {@code spec.providerID}; empty if it has none
   * @param whyNotReady the message of its Ready condition; empty if it is Ready
   */
  public record KubeNode(
      String name,
      boolean ready,
      String kubelet,
      String internalIp,
      String machineId,
      String flannelIp,
      boolean drained,
      NodeMarks marks,
      List<String> podNetworks,
      boolean awaitsNetwork,
      String providerId,
      String whyNotReady) {

    /** Every node that the masters have declared dead has this taint. */
    public static final String DEAD_TAINT = "failover.mainstay.dev/dead:NoSchedule";

    /**
     * What kubelet says that it is short of, so that it takes no new pods and ends some: {@code
     * disk}, {@code memory} or {@code pid}.
     */
    public boolean isDeclaredDead() {
      return marks.taints().orElse(List.of()).contains(DEAD_TAINT);
    }

    public List<String> pressures() {
      return marks.taints().stream()
          .flatMap(List::stream)
          .filter(taint -> taint.startsWith(PRESSED) && taint.contains("-pressure"))
          .map(taint -> taint.substring(PRESSED.length(), taint.indexOf("-pressure")))
          .sorted()
          .toList();
    }

    private static final String PRESSED = "node.kubernetes.io/";

    /** The annotation of a Node that is being emptied. */
    public static final String LEAVING = "mainstay.dev/leaving";
  }

  /**
   * Digests of the settings that Mainstay last passed to kubeadm. They are stored as annotations of
   * the ConfigMap kube-system/mainstay, and are empty if the settings have not changed since the
   * cluster was created.
   *
   * @param controlPlane the digest of the kube-apiserver and etcd settings
   */
  public record Stored(String controlPlane, String kubelet, String kubeProxy) {
    public static final Stored NONE = new Stored("", "", "");
  }

  /**
   * A DaemonSet or Deployment of kube-system or of the network plugin.
   *
   * @param digest the digest of the manifest that Mainstay created it from; empty for most
   */
  public record Workload(String kind, String name, int wanted, int ready, String digest) {
    /** The label that holds the digest. */
    public static final String DIGEST = "mainstay.dev/manifest";

    /**
     * Whether it has all its pods, but for those on {@code silent} nodes that nothing is expected
     * of; of a Deployment one pod has to be there.
     */
    public boolean isReadyWithout(int silent) {
      return ready
          >= Math.max(wanted - silent, kind.equals("Deployment") ? Math.min(1, wanted) : 0);
    }
  }

  /**
   * The cluster's DNS, CoreDNS.
   *
   * @param corefile its configuration
   * @param nodes the full name of the node of each pod that is not terminating; empty if that is
   *     unknown, if a pod is not scheduled yet, or if the pods are pinned to nodes
   * @param candidates the nodes that could run a CoreDNS pod now
   * @param trouble the last log line of a pod in a crash loop; empty if there is none
   * @param resources those of the CoreDNS container
   */
  public record Dns(
      String corefile,
      List<String> nodes,
      Set<String> candidates,
      String trouble,
      Map<DnsSpec.Resource, Quantity> resources) {

    /**
     * The node that has all pods of several: whoever looks up a name would notice its death.
     * kubeadm starts them where there is one node only.
     */
    public Optional<String> onlyNode() {
      return nodes.size() > 1 && Set.copyOf(nodes).size() == 1
          ? Optional.of(nodes.getFirst())
          : Optional.empty();
    }

    /** Whether a pod could start elsewhere than on {@code node} and on those that leave. */
    public boolean couldLeave(String node, Set<String> leaving) {
      return candidates.stream().anyMatch(one -> !one.equals(node) && !leaving.contains(one));
    }
  }

  /**
   * An etcd member.
   *
   * @param id decimal, as etcd's JSON has it
   * @param name the full name; empty while it was never started
   */
  public record Member(
      String id,
      String name,
      List<String> peerUrls,
      boolean learner,
      boolean healthy,
      boolean leader) {}

  /** The same that knows what {@code deleted} Nodes had. */
  public ClusterApi with(Map<String, NodeMarks> deleted) {
    return new ClusterApi(
        nodes,
        workloads,
        members,
        endpoints,
        description,
        stored,
        dns,
        strangers,
        revision,
        newer,
        full,
        Map.copyOf(deleted),
        hasNetworkPolicies,
        runtimeClasses,
        recorded,
        objects);
  }

  /** Whether {@code master} is a member of its etcd, as far as names and who answers there say. */
  boolean hasMember(NodeName master) {
    Predicate<String> isMaster = name -> (name + ".").startsWith(master + ".");
    return members.stream().map(Member::name).anyMatch(isMaster)
        && strangers.stream().noneMatch(isMaster);
  }

  /** The cluster file that {@code description} contains; empty where it has none. */
  public static Optional<ClusterSpec> recordedIn(String description) {
    record Document(String file, String clusterId) {}
    return GoJson.tryRead(description, Document.class)
        .filter(stored -> !stored.file().isEmpty())
        .flatMap(stored ->
            ClusterFile.decodeStored(stored.file(), Path.of("recorded"), Path.of("/"))
                .map(spec -> EffectiveSpec.ofStored(spec, stored.clusterId())));
  }

  /** Whether there is a DaemonSet or Deployment {@code name} in kube-system. */
  public boolean hasWorkload(String name) {
    return workload(name).isPresent();
  }

  public Optional<Workload> workload(String name) {
    return workloads.stream().filter(workload -> workload.name().equals(name)).findFirst();
  }

  public Optional<KubeNode> node(KubernetesName name) {
    return Nodes.of(nodes).find(name.value());
  }
}
