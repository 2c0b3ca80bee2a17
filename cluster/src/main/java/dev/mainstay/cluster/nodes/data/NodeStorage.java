package dev.mainstay.cluster.nodes.data;

import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.gate.Loss;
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
                NODE_FIELD.matcher(field.getKey()).matches() && node.isName(field.getValue()));
    return isOnNode
        ? List.of(
            Loss.ofNode(
                node.shortName(), resource, NAMES.getOrDefault(resource, "objects of " + resource)))
        : List.of();
  }

  /** The Deployments and StatefulSets that are pinned to the node and keep data on it. */
  static List<Loss> ofWorkloads(NodeIdentifiers node, List<JsonNode> workloads) {
    return workloads.stream()
        .flatMap(workload -> {
          JsonNode pod = workload.at("/spec/template/spec");
          return describe(node, workload.path("metadata"), pod)
              .filter(_ -> node.isName(pod.path("nodeName")) || selects(node, pod));
        })
        .toList();
  }

  /**
   * What the {@code pods} of the node write to its directories. The agents that run on every node
   * keep only state that belongs to that node.
   */
  static List<Loss> ofPods(NodeIdentifiers node, List<JsonNode> pods) {
    return pods.stream()
        .filter(pod -> node.isName(pod.at("/spec/nodeName")) && !isAgent(pod))
        .flatMap(pod -> describe(node, pod.path("metadata"), pod.path("spec")))
        .toList();
  }

  /** The Node owns a static pod. The provisioner's helpers create and delete volumes. */
  private static boolean isAgent(JsonNode pod) {
    return pod.at("/metadata/ownerReferences").findValuesAsString("kind").stream()
            .anyMatch(List.of("DaemonSet", "Node")::contains)
        || Fields.qualifiedName(pod)
            .startsWith(BuiltInAddon.LOCAL_STORAGE.namespace() + "/helper-pod-");
  }

  /** Whether {@code pod} belongs to a pinned workload that keeps data on the node. */
  static boolean pins(NodeIdentifiers node, JsonNode pod) {
    return selects(node, pod.path("spec"))
        && describe(node, pod.path("metadata"), pod.path("spec")).findAny().isPresent();
  }

  private static boolean selects(NodeIdentifiers node, JsonNode pod) {
    return pod.path("nodeSelector")
            .propertyStream()
            .anyMatch(label -> node.isSelectedBy(label.getKey(), label.getValue()))
        || node.isSelectedBy(
            pod.at("/affinity/nodeAffinity/requiredDuringSchedulingIgnoredDuringExecution"));
  }

  private static Stream<Loss> describe(NodeIdentifiers node, JsonNode metadata, JsonNode pod) {
    String app = Fields.text(metadata, "/labels/app");
    if (app.startsWith("rook-")) {
      return Optional.ofNullable(ROOK.get(app)).stream()
          .map(what -> Loss.ofNode(node.shortName(), app, what));
    }
    return pod.path("volumes")
        .valueStream()
        .filter(volume -> volume.has("hostPath") && isWritten(pod, volume.path("name")))
        .filter(volume -> !Fields.text(volume, "/hostPath/type").matches("Socket|.*Device"))
        .map(volume -> Fields.text(volume, "/hostPath/path"))
        .filter(path -> !SYSTEM_PATH.matcher(path).matches())
        .map(path ->
            Loss.ofNode(
                node.shortName(),
                path,
                "the directory %s of %s/%s"
                    .formatted(path, Fields.text(metadata, "/namespace"), workload(metadata))));
  }

  /** A name that stays the same if a pod is recreated. */
  private static String workload(JsonNode metadata) {
    String hash = "-" + Fields.text(metadata, "/labels/pod-template-hash");
    return Optional.of(Fields.text(metadata, "/ownerReferences/0/name"))
        .filter(owner -> !owner.isEmpty() && metadata.has("generateName"))
        .map(owner -> owner.replaceFirst(Pattern.quote(hash) + "$", ""))
        .orElse(Fields.text(metadata, "/name"));
  }

  private static boolean isWritten(JsonNode pod, JsonNode volume) {
    return pod.findValues("volumeMounts").stream()
        .flatMap(JsonNode::valueStream)
        .anyMatch(
            mount -> mount.path("name").equals(volume) && !mount.path("readOnly").asBoolean(false));
  }
}
