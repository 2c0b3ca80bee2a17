package dev.mainstay.cluster.nodes.data;

import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.controller.api.Metadata;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.model.BuiltInAddon;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Finds what storage systems keep on one node. Such a system either has a custom resource for each
 * replica, volume or pool, which names the node, or it pins a workload to the node's directories.
 */
final class NodeStorage {
  private static final String LINSTOR = "resources.internal.linstor.linbit.com";

  /** The flag of a LINSTOR resource that is only a client of other nodes. */
  private static final long DISKLESS = 4;

  /** The node of a Longhorn volume is only where it is attached. */
  private static final Pattern RESOURCES =
      Pattern.compile(
          "(?!volumes[.]longhorn[.]io$)[a-z]*(replicas|volumes|diskpools|poolinstances)[.].+");

  private static final Pattern NODE_FIELD =
      Pattern.compile("(?i)(owner)?node_?(name|id)?|hostname");

  private static final Map<String, String> NAMES =
      Map.of(
          "replicas.longhorn.io",
          "Longhorn replicas",
          "diskpools.openebs.io",
          "a Mayastor pool",
          "logicalvolumes.topolvm.io",
          "TopoLVM volumes",
          LINSTOR,
          "LINSTOR replicas");

  /** Rook's other pinned daemons only write logs. */
  private static final Map<String, String> ROOK =
      Map.of("rook-ceph-osd", "a Rook OSD", "rook-ceph-mon", "a Rook monitor");

  private static final Pattern SYSTEM_PATH =
      Pattern.compile(
          "/|/(boot|dev|etc|lib|opt/cni|proc|run|sys|tmp|usr|var/log|var/run|var/tmp"
              + "|var/lib/(cni|containerd|kubelet|longhorn/[^/]+))(/.*)?");

  private NodeStorage() {}

  /** {@code resource} is the name of a CustomResourceDefinition. */
  static boolean mayDescribeData(String resource) {
    return resource.equals(LINSTOR) || RESOURCES.matcher(resource).matches();
  }

  /** One loss if any of the {@code objects} of {@code resource} is on the node. */
  static List<Loss> ofResource(NodeIdentifiers node, String resource, List<JsonNode> objects) {
    boolean isOnNode =
        objects.stream()
            .filter(object -> (object.at("/spec/resource_flags").asLong(0) & DISKLESS) == 0)
            .flatMap(object -> Stream.of(object.path("spec"), object.path("status")))
            .flatMap(JsonNode::propertyStream)
            .anyMatch(field ->
                NODE_FIELD.matcher(field.getKey()).matches()
                    && node.isName(field.getValue().stringValue("")));
    return isOnNode
        ? List.of(
            Loss.ofNode(
                node.shortName(), resource, NAMES.getOrDefault(resource, "objects of " + resource)))
        : List.of();
  }

  /** A Deployment or a StatefulSet. */
  record Workload(Metadata metadata, Spec spec) {
    record Spec(Pod template) {}
  }

  /** Those of {@code workloads} that are pinned to the node and keep data on it. */
  static List<Loss> ofWorkloads(NodeIdentifiers node, List<Workload> workloads) {
    return workloads.stream()
        .flatMap(workload -> {
          Pod.Spec pod = workload.spec().template().spec();
          return describe(node, workload.metadata(), pod)
              .filter(_ -> node.isName(pod.nodeName()) || selects(node, pod));
        })
        .toList();
  }

  /**
   * What the {@code pods} of the node write to its directories. The agents that run on every node
   * keep only state that belongs to that node.
   */
  static List<Loss> ofPods(NodeIdentifiers node, List<Pod> pods) {
    return pods.stream()
        .filter(pod -> node.isName(pod.node()) && !isAgent(pod))
        .flatMap(pod -> describe(node, pod.metadata(), pod.spec()))
        .toList();
  }

  /** The provisioner's helpers create and delete volumes. */
  private static boolean isAgent(Pod pod) {
    return pod.isAgent()
        || pod.qualifiedName().startsWith(BuiltInAddon.LOCAL_STORAGE.namespace() + "/helper-pod-");
  }

  /** Whether {@code pod} belongs to a pinned workload that keeps data on the node. */
  static boolean pins(NodeIdentifiers node, Pod pod) {
    return selects(node, pod.spec())
        && describe(node, pod.metadata(), pod.spec()).findAny().isPresent();
  }

  private static boolean selects(NodeIdentifiers node, Pod.Spec pod) {
    return pod.nodeSelector().entrySet().stream()
            .anyMatch(label -> node.isSelectedBy(label.getKey(), label.getValue()))
        || node.isSelectedBy(pod.affinity().nodeAffinity().required());
  }

  private static Stream<Loss> describe(NodeIdentifiers node, Metadata metadata, Pod.Spec pod) {
    String app = metadata.label("app");
    if (app.startsWith("rook-")) {
      return Optional.ofNullable(ROOK.get(app)).stream()
          .map(what -> Loss.ofNode(node.shortName(), app, what));
    }
    return pod.volumes().stream()
        .filter(pod::writesTo)
        .filter(volume -> !volume.field("hostPath", "type").orElse("").matches("Socket|.*Device"))
        .flatMap(volume -> volume.field("hostPath", "path").stream())
        .filter(path -> !SYSTEM_PATH.matcher(path).matches())
        .map(path ->
            Loss.ofNode(
                node.shortName(),
                path,
                "the directory %s of %s/%s"
                    .formatted(path, metadata.namespace(), workload(metadata))));
  }

  /** A name that stays the same if a pod is recreated. */
  private static String workload(Metadata metadata) {
    String hash = "-" + metadata.label("pod-template-hash");
    return metadata.ownerReferences().stream()
        .findFirst()
        .filter(_ -> !metadata.generateName().isEmpty())
        .map(owner -> owner.name().replaceFirst(Pattern.quote(hash) + "$", ""))
        .orElse(metadata.name());
  }
}
