package dev.mainstay.features.volumes.loss;

import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.nodes.data.Pods;
import dev.mainstay.controller.api.AnyObject;
import dev.mainstay.controller.api.Condition;
import dev.mainstay.controller.api.Metadata;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.LossPolicy;
import dev.mainstay.features.volumes.Volume;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.features.volumes.placement.Scheduling;
import dev.mainstay.model.Failure;
import dev.mainstay.model.file.VolumeBackupKeys;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Decides what becomes of the volumes of the dead Node {@code node}. It changes nothing. */
public record LostVolumes(VolumeContext context, String node) {
  /**
   * The volumes that pods tie together. At least one of them does not have the policy {@code wait}.
   *
   * @param objection why the policy cannot be followed now, as a clause
   */
  public record Group(List<Volume> volumes, Optional<String> objection) {
    public List<ClaimName> claims() {
      return volumes.stream().map(Volume::claim).toList();
    }

    public LossPolicy policy() {
      return volumes.getFirst().policy();
    }
  }

  /** Throws {@link Failure.Failed} if a query fails. */
  public List<Group> assess(ClusterVolumes all) throws InterruptedException {
    if (all.on(node).stream().allMatch(LostVolumes::waits)) {
      return List.of();
    }
    Scheduling cluster = Scheduling.query(context.lists(), all);
    List<Group> groups = new ArrayList<>();
    for (List<ClaimName> claims :
        Pods.groups(all.on(node).stream().map(Volume::claim).toList(), cluster.pods())) {
      List<Volume> volumes = claims.stream().map(all::require).toList();
      if (!volumes.stream().allMatch(LostVolumes::waits)) {
        groups.add(new Group(volumes, objection(volumes, cluster)));
      }
    }
    return groups;
  }

  private static boolean waits(Volume volume) {
    return volume.policy().kind() == LossPolicy.Kind.WAIT;
  }

  private Optional<String> objection(List<Volume> volumes, Scheduling cluster)
      throws InterruptedException {
    List<ClaimName> claims = volumes.stream().map(Volume::claim).toList();
    if (volumes.stream().map(volume -> volume.policy().kind()).distinct().count() > 1) {
      return Optional.of("one pod uses volumes with different policies");
    }
    if (volumes.getFirst().policy().kind() == LossPolicy.Kind.DISCARD) {
      return whyNotDiscard(claims, cluster);
    }
    if (volumes.size() > 1) {
      return Optional.of(
          "one pod uses these volumes, and their backups are from different moments");
    }
    if (VolumeBackupKeys.of(context.spec()).isEmpty()) {
      return Optional.of("the cluster file has no key `volumes.backup`");
    }
    Instant failure = failureTime(cluster.node(node));
    return volumes.stream()
        .flatMap(volume -> volume.policy().objection(volume.lastBackup(), failure).stream())
        .findFirst();
  }

  /** Nothing was written after it, so the age of a backup at that time is what a restore loses. */
  private Instant failureTime(Optional<Node> object) {
    return object
        .filter(found -> !found.isInService())
        .flatMap(Node::ready)
        .map(Condition::lastTransitionTime)
        .filter(time -> !time.isEmpty())
        .map(Instant::parse)
        .orElseGet(context::now);
  }

  /** Why an interrupted discard must not continue. The cluster may have changed since it began. */
  Optional<String> whyNotResume(List<ClaimName> claims) throws InterruptedException {
    Scheduling cluster = Scheduling.query(context.lists(), context.volumes());
    return cluster.node(node).filter(Node::isInService).isPresent()
        ? Optional.of("the node is running again")
        : whyNotDiscard(claims, cluster);
  }

  private Optional<String> whyNotDiscard(List<ClaimName> claims, Scheduling cluster)
      throws InterruptedException {
    List<Pod> own = Pods.using(claims, cluster.pods());
    Optional<Metadata.Owner> reference =
        Stream.concat(
                own.stream().map(Pod::metadata),
                claims.stream()
                    .map(cluster.volumes().claims()::get)
                    .filter(Objects::nonNull)
                    .map(AnyObject::metadata))
            .flatMap(object -> object.controller().stream())
            .findFirst();
    Optional<JsonNode> controller =
        reference.isEmpty()
            ? Optional.empty()
            : context.find(Pods.controllerPath(reference.get(), claims.getFirst().namespace()));
    return controller.isEmpty()
        ? Optional.of("no controller shows that it has other replicas")
        : whyNotReplicated(controller.get(), claims, node, cluster);
  }

  /** A replica that was discarded earlier and has not been rebuilt is not ready either. */
  static Optional<String> whyNotReplicated(
      JsonNode controller, List<ClaimName> claims, String node, Scheduling cluster) {
    // CloudNativePG names the data claim after its instance.
    if (Stream.of("/status/currentPrimary", "/status/targetPrimary")
        .anyMatch(field ->
            claims.stream()
                .anyMatch(claim -> claim.name().equals(Fields.text(controller, field))))) {
      return Optional.of("its instance is still the primary");
    }
    List<Pod> own = Pods.using(claims, cluster.pods());
    List<Pod> others =
        cluster.pods().stream()
            .filter(pod ->
                !own.contains(pod)
                    && pod.metadata()
                        .controller()
                        .filter(
                            owner -> owner.uid().equals(Fields.text(controller, "/metadata/uid")))
                        .isPresent())
            .toList();
    long ready =
        others.stream()
            .filter(pod ->
                pod.isInService()
                    && !pod.node().equals(node)
                    && cluster.node(pod.node()).filter(Node::isInService).isPresent())
            .count();
    int needed =
        Math.max(
            others.size(),
            controller.at("/spec/replicas").asInt(controller.at("/spec/instances").asInt(0)) - 1);
    return needed == 0
        ? Optional.of("it has no other replica")
        : Optional.of("only %d of its %d other replicas are ready".formatted(ready, needed))
            .filter(_ -> ready < needed);
  }

  /** Refuses because the policy of {@code claims} cannot be followed. */
  public Failure refusal(List<ClaimName> claims, String why) {
    return new Failure.Refused(
        VolumeError.VOLUME_POLICY_BLOCKED,
        ClaimName.join(claims),
        "its annotation %s cannot be followed on %s, because %s"
            .formatted(LossPolicy.ANNOTATION, context.shortName(node), why),
        "Bring the node back, or fix the cause. To remove the node and leave its volumes behind,"
            + " add `--abandon-volumes`.");
  }

  /** Whether the Node has the taint that confirms a power-off. */
  public boolean isFenced() throws InterruptedException {
    return context.findNode(node).filter(Node::isFenced).isPresent();
  }
}
