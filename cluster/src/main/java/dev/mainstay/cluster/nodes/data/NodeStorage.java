package dev.mainstay.cluster.nodes.data;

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
          "/|/(dev|etc|lib|proc|run|sys|tmp|usr|var/log|var/run|var/lib/kubelet)(/.*)?");

  private NodeStorage() {}

  /** {@code resource} is the name of a CustomResourceDefinition. */
  static boolean mayDescribeData(String resource) {
    return resource.equals(LINSTOR) || RESOURCES.matcher(resource).matches();
  }

  /** One phrase if any of the {@code objects} of {@code resource} is on the node. */
  static List<String> ofResource(NodeIdentifiers node, String resource, List<JsonNode> objects) {
    boolean isOnNode =
        objects.stream()
            .filter(object -> (object.at("/spec/resource_flags").asLong(0) & DISKLESS) == 0)
            .flatMap(object -> Stream.of(object.path("spec"), object.path("status")))
            .flatMap(JsonNode::propertyStream)
            .anyMatch(field ->
                NODE_FIELD.matcher(field.getKey()).matches() && node.isName(field.getValue()));
    return isOnNode ? List.of(NAMES.getOrDefault(resource, "objects of " + resource)) : List.of();
  }

  /** The Deployments and StatefulSets that are pinned to the node and keep data on it. */
  static List<String> ofWorkloads(NodeIdentifiers node, List<JsonNode> workloads) {
    return workloads.stream()
        .flatMap(workload -> {
          JsonNode pod = workload.at("/spec/template/spec");
          return describe(workload.path("metadata"), pod).stream()
              .filter(_ -> node.isName(pod.path("nodeName")) || selects(node, pod));
        })
        .toList();
  }

  /** Whether {@code pod} belongs to such a workload. */
  static boolean pins(NodeIdentifiers node, JsonNode pod) {
    return selects(node, pod.path("spec"))
        && describe(pod.path("metadata"), pod.path("spec")).isPresent();
  }

  private static boolean selects(NodeIdentifiers node, JsonNode pod) {
    return pod.path("nodeSelector")
            .propertyStream()
            .anyMatch(label -> node.isSelectedBy(label.getKey(), label.getValue()))
        || node.isSelectedBy(
            pod.at("/affinity/nodeAffinity/requiredDuringSchedulingIgnoredDuringExecution"));
  }

  private static Optional<String> describe(JsonNode metadata, JsonNode pod) {
    String app = metadata.at("/labels/app").asString("");
    if (app.startsWith("rook-")) {
      return Optional.ofNullable(ROOK.get(app));
    }
    return pod.path("volumes")
        .valueStream()
        .filter(volume -> volume.has("hostPath") && isWritten(pod, volume.path("name")))
        .map(volume -> volume.at("/hostPath/path").asString(""))
        .filter(path -> !SYSTEM_PATH.matcher(path).matches())
        .findFirst()
        .map(path ->
            "the directory %s of %s/%s"
                .formatted(
                    path,
                    metadata.path("namespace").asString(""),
                    metadata.path("name").asString("")));
  }

  private static boolean isWritten(JsonNode pod, JsonNode volume) {
    return pod.findValues("volumeMounts").stream()
        .flatMap(JsonNode::valueStream)
        .anyMatch(
            mount -> mount.path("name").equals(volume) && !mount.path("readOnly").asBoolean(false));
  }
}
