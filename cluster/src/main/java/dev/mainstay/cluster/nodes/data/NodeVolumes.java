package dev.mainstay.cluster.nodes.data;

import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.controller.api.AnyObject;
import dev.mainstay.controller.api.Metadata;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.api.PersistentVolume;
import dev.mainstay.controller.api.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the PersistentVolumes whose data is on one node.
 *
 * <p>A volume is <em>pinned</em> if its node affinity picks the node. A directory without such an
 * affinity is <em>unpinned</em>, and its data is wherever its pods ran. An evicted pod leaves no
 * trace, and its successor starts with an empty directory elsewhere. An unpinned volume therefore
 * counts unless something shows that it was on another node before this one failed.
 */
record NodeVolumes(NodeIdentifiers node, List<PersistentVolume> volumes) {
  private static final String CONTROL_PLANE = "node-role.kubernetes.io/control-plane";

  /** A pod that was created this soon after its claim is the claim's first pod. */
  private static final Duration FIRST_POD = Duration.ofSeconds(30);

  List<Loss> pinned() {
    return pinnedVolumes()
        .map(volume -> loss(volume, "the local volume " + volume.claimOrName()))
        .toList();
  }

  private Stream<PersistentVolume> pinnedVolumes() {
    return volumes.stream().filter(volume -> node.isSelectedBy(volume.affinity()));
  }

  /** Whether {@code pod} uses a pinned volume. */
  boolean pins(Pod pod) {
    return pinnedVolumes()
        .anyMatch(
            volume -> pod.metadata().namespace().equals(namespace(volume)) && uses(pod, volume));
  }

  /** The namespaces with the claims of unpinned volumes. */
  List<String> namespacesOfUnpinned() {
    return unpinned().map(NodeVolumes::namespace).distinct().sorted().toList();
  }

  /** The unpinned volumes of {@code namespace}, which has these claims and pods. */
  List<Loss> unpinned(String namespace, List<AnyObject> claims, List<Pod> pods) {
    return unpinned()
        .filter(volume -> namespace(volume).equals(namespace))
        .flatMap(volume -> describe(volume, claims, pods).map(what -> loss(volume, what)).stream())
        .toList();
  }

  private Stream<PersistentVolume> unpinned() {
    return volumes.stream()
        .filter(volume -> volume.isDirectory() && volume.hasClaim())
        .filter(volume -> !node.isSelectedBy(volume.affinity()) && !isPinnedByName(volume))
        .filter(volume -> node.maySatisfy(volume.affinity()));
  }

  private static boolean isPinnedByName(PersistentVolume volume) {
    return volume
        .affinity()
        .requirements()
        .anyMatch(
            rule -> rule.key().matches("(?i).*(hostname|node|node-?(name|id))|metadata[.]name"));
  }

  private Optional<String> describe(
      PersistentVolume volume, List<AnyObject> claims, List<Pod> all) {
    Optional<Metadata> claim =
        claims.stream()
            .map(AnyObject::metadata)
            .filter(one -> one.name().equals(volume.spec().claimRef().name()))
            .findFirst();
    List<Pod> pods =
        all.stream().filter(pod -> !pod.node().isEmpty() && uses(pod, volume)).toList();
    // The scheduler and provisioners record the node of a volume's first pod in annotations.
    List<String> firstNodes =
        Stream.concat(Stream.of(volume.metadata()), claim.stream())
            .flatMap(object -> object.annotations().entrySet().stream())
            .filter(annotation -> annotation.getKey().endsWith("/selected-node"))
            .map(Map.Entry::getValue)
            .toList();
    String phrase =
        "the %s volume %s"
            .formatted(
                volume.spec().local().isPresent() ? "local" : "hostPath", volume.claimOrName());
    if (Stream.concat(firstNodes.stream(), pods.stream().map(Pod::node)).anyMatch(node::isName)) {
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
  private static boolean uses(Pod pod, PersistentVolume volume) {
    return pod.spec().volumes().stream()
        .map(one ->
            one.type().equals("ephemeral")
                ? pod.metadata().name() + "-" + one.name()
                : one.claim().orElse(""))
        .anyMatch(volume.spec().claimRef().name()::equals);
  }

  /** Whether the node has the taint of a master, and none of {@code pods} tolerates it. */
  private boolean repels(List<Pod> pods) {
    return node.object().filter(object -> object.hasTaint(CONTROL_PLANE)).isPresent()
        && pods.stream()
            .flatMap(pod -> pod.spec().tolerations().stream())
            .noneMatch(toleration -> List.of("", CONTROL_PLANE).contains(toleration.key()));
  }

  private boolean isOlderThanFailure(Pod pod, Metadata claim) {
    Stream<Instant> heartbeats =
        node.object().flatMap(Node::ready).stream()
            .flatMap(ready -> time(ready.lastHeartbeatTime()));
    return Stream.concat(
            heartbeats, time(claim.creationTimestamp()).map(time -> time.plus(FIRST_POD)))
        .anyMatch(limit -> time(pod.metadata().creationTimestamp()).anyMatch(limit::isAfter));
  }

  private static Stream<Instant> time(String value) {
    return value.isEmpty() ? Stream.empty() : Stream.of(Instant.parse(value));
  }

  private static String namespace(PersistentVolume volume) {
    return volume.spec().claimRef().namespace();
  }

  private Loss loss(PersistentVolume volume, String what) {
    return Loss.ofClaim(node.shortName(), volume.claimOrName(), what);
  }
}
