package dev.mainstay.cluster.nodes.data;

import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.controller.api.Condition;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Finds the PersistentVolumes whose data is on one node.
 *
 * <p>A volume is <em>pinned</em> if its node affinity picks the node. A directory without such an
 * affinity is <em>unpinned</em>, and its data is wherever its pods ran. An evicted pod leaves no
 * trace, and its successor starts with an empty directory elsewhere. An unpinned volume therefore
 * counts unless something shows that it was on another node before this one failed.
 */
record NodeVolumes(NodeIdentifiers node, List<JsonNode> volumes) {
  private static final String AFFINITY = "/spec/nodeAffinity/required";
  private static final String CONTROL_PLANE = "node-role.kubernetes.io/control-plane";

  /** A pod that was created this soon after its claim is the claim's first pod. */
  private static final Duration FIRST_POD = Duration.ofSeconds(30);

  List<Loss> pinned() {
    return volumes.stream()
        .filter(volume -> node.isSelectedBy(volume.at(AFFINITY)))
        .map(volume -> loss(volume, "the local volume " + claimOrName(volume)))
        .toList();
  }

  /** Whether {@code pod} uses a pinned volume. */
  boolean pins(JsonNode pod) {
    return volumes.stream()
        .filter(volume -> node.isSelectedBy(volume.at(AFFINITY)))
        .filter(volume -> namespace(volume).equals(Fields.namespace(pod)))
        .anyMatch(volume -> uses(pod, Fields.text(volume, "/spec/claimRef/name")));
  }

  /** The namespaces with the claims of unpinned volumes. */
  List<String> namespacesOfUnpinned() {
    return unpinned().map(NodeVolumes::namespace).distinct().sorted().toList();
  }

  /** The unpinned volumes of {@code namespace}, whose claims and pods are {@code objects}. */
  List<Loss> unpinned(String namespace, List<JsonNode> objects) {
    return unpinned()
        .filter(volume -> namespace(volume).equals(namespace))
        .flatMap(volume -> describe(volume, objects).map(what -> loss(volume, what)).stream())
        .toList();
  }

  private Stream<JsonNode> unpinned() {
    return volumes.stream()
        .filter(volume -> volume.path("spec").has("hostPath") || volume.path("spec").has("local"))
        .filter(volume -> !namespace(volume).isEmpty())
        .filter(volume -> !node.isSelectedBy(volume.at(AFFINITY)) && !isPinnedByName(volume))
        .filter(volume -> node.maySatisfy(volume.at(AFFINITY)));
  }

  private static boolean isPinnedByName(JsonNode volume) {
    return volume.at(AFFINITY).findValues("key").stream()
        .anyMatch(key ->
            key.asString("").matches("(?i).*(hostname|node|node-?(name|id))|metadata[.]name"));
  }

  private Optional<String> describe(JsonNode volume, List<JsonNode> objects) {
    JsonNode claimName = volume.at("/spec/claimRef/name");
    Optional<JsonNode> claim =
        ofKind("PersistentVolumeClaim", objects)
            .filter(one -> one.at("/metadata/name").equals(claimName))
            .findFirst();
    List<JsonNode> pods =
        ofKind("Pod", objects)
            .filter(pod -> pod.at("/spec/nodeName").isString() && uses(pod, claimName.asString("")))
            .toList();
    // The scheduler and provisioners record the node of a volume's first pod in annotations.
    List<JsonNode> firstNodes =
        Stream.concat(Stream.of(volume), claim.stream())
            .flatMap(object -> object.at("/metadata/annotations").propertyStream())
            .filter(annotation -> annotation.getKey().endsWith("/selected-node"))
            .map(annotation -> annotation.getValue())
            .toList();
    String phrase =
        "the %s volume %s"
            .formatted(
                volume.path("spec").has("local") ? "local" : "hostPath", claimOrName(volume));
    if (firstNodes.stream().anyMatch(node::isName)
        || pods.stream().anyMatch(pod -> node.isName(pod.at("/spec/nodeName")))) {
      return Optional.of(phrase);
    }
    boolean isElsewhere =
        claim.isEmpty()
            || !firstNodes.isEmpty()
            || repels(pods)
            || pods.stream().anyMatch(pod -> isOlderThanFailure(pod, claim.get()));
    return isElsewhere ? Optional.empty() : Optional.of(Loss.POSSIBLY + phrase);
  }

  /** The claim of a generic ephemeral volume is named after its pod. */
  private static boolean uses(JsonNode pod, String claim) {
    String prefix = Fields.name(pod) + "-";
    return pod.at("/spec/volumes")
        .valueStream()
        .map(volume ->
            volume.has("ephemeral")
                ? prefix + volume.path("name").asString("")
                : Fields.text(volume, "/persistentVolumeClaim/claimName"))
        .anyMatch(claim::equals);
  }

  /** Whether the node has the taint of a master, and none of {@code pods} tolerates it. */
  private boolean repels(List<JsonNode> pods) {
    return node.object().stream()
            .flatMap(object -> object.at("/spec/taints").valueStream())
            .anyMatch(taint -> taint.path("key").asString("").equals(CONTROL_PLANE))
        && pods.stream()
            .flatMap(pod -> pod.at("/spec/tolerations").valueStream())
            .noneMatch(toleration ->
                List.of("", CONTROL_PLANE).contains(toleration.path("key").asString("")));
  }

  private boolean isOlderThanFailure(JsonNode pod, JsonNode claim) {
    Stream<Instant> heartbeats =
        node.object().stream()
            .map(object -> Fields.condition(object, Condition.READY))
            .flatMap(ready -> time(ready.path("lastHeartbeatTime")));
    return Stream.concat(heartbeats, created(claim).map(time -> time.plus(FIRST_POD)))
        .anyMatch(limit -> created(pod).anyMatch(limit::isAfter));
  }

  private static Stream<Instant> created(JsonNode object) {
    return time(object.at("/metadata/creationTimestamp"));
  }

  private static Stream<Instant> time(JsonNode value) {
    return value.isString() ? Stream.of(Instant.parse(value.asString())) : Stream.empty();
  }

  private static Stream<JsonNode> ofKind(String kind, List<JsonNode> objects) {
    return objects.stream().filter(object -> object.path("kind").asString("").equals(kind));
  }

  private static String namespace(JsonNode volume) {
    return Fields.text(volume, "/spec/claimRef/namespace");
  }

  private Loss loss(JsonNode volume, String what) {
    return Loss.ofClaim(node.shortName(), claimOrName(volume), what);
  }

  private static String claimOrName(JsonNode volume) {
    return namespace(volume).isEmpty()
        ? Fields.name(volume)
        : namespace(volume) + "/" + Fields.text(volume, "/spec/claimRef/name");
  }
}
