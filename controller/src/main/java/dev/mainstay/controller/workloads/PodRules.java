package dev.mainstay.controller.workloads;

import dev.mainstay.controller.api.Kubernetes;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.controller.host.Settings;
import dev.mainstay.controller.verdict.Taints;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which pods may be evicted from a node that may still be running, and which need fencing.
 */
public final class PodRules {
  /** Their pods are interchangeable, and run twice in every rollout. */
  private static final Set<String> REPLICATING =
      Set.of("apps/v1 ReplicaSet", "v1 ReplicationController");

  private static final Set<String> BOUND_TO_NODE = Set.of("apps/v1 DaemonSet", "v1 Node");

  /** Volumes whose content no other pod shares or needs. An unknown type is not among them. */
  private static final Set<String> PRIVATE_VOLUMES =
      Set.of("emptyDir", "configMap", "secret", "downwardAPI", "projected", "image", "gitRepo");

  /** Volumes that belong to one node or one pod, so that no other pod waits for them. */
  private static final Set<String> NEVER_MOVED = Set.of("hostPath", "ephemeral", "csi");

  private static final Node.Taint UNREACHABLE =
      new Node.Taint("node.kubernetes.io/unreachable", "", "NoExecute", "");
  private static final String NOT_READY = "node.kubernetes.io/not-ready";
  private static final long USUAL_TOLERATION = 300;

  private PodRules() {}

  /** Whether the pod is safe to run twice, or asks for an eviction within {@code evictAfter}. */
  public static boolean mayEvict(Pod pod, Settings settings) {
    if (pod.isTerminating() || BOUND_TO_NODE.contains(pod.controller())) {
      return false;
    }
    Optional<Long> seconds =
        toleration(pod, UNREACHABLE).flatMap(Pod.Toleration::tolerationSeconds);
    boolean isDefault =
        followsNotReady(pod)
            && seconds
                .filter(
                    time -> time == USUAL_TOLERATION || time == settings.defaultTolerationSeconds())
                .isPresent();
    if (!isDefault) {
      return seconds.filter(time -> time <= settings.evictAfterMillis() / 1000).isPresent();
    }
    // A longer default asks for more patience than Kubernetes has.
    return seconds.orElseThrow() <= USUAL_TOLERATION
        && REPLICATING.contains(pod.controller())
        && pod.spec().resourceClaims().isEmpty()
        && pod.spec().volumes().stream().allMatch(volume -> isHarmless(pod, volume))
        && !pod.forbidsEviction();
  }

  /**
   * Whether the scheduler might put a copy of the pod on {@code node}. Affinities and resources are
   * ignored.
   */
  public static boolean fits(Pod pod, Node node) {
    return node.isReady()
        && !node.spec().unschedulable()
        && node.metadata().hasLabels(pod.spec().nodeSelector())
        && node.spec().taints().stream()
            .allMatch(taint ->
                taint.effect().equals("PreferNoSchedule") || toleration(pod, taint).isPresent());
  }

  /** Whether the pod holds a name or a volume that only fencing frees. */
  public static boolean isStateful(Pod pod) {
    return !BOUND_TO_NODE.contains(pod.controller())
        && (pod.controller().endsWith(" StatefulSet")
            || pod.spec().volumes().stream()
                .map(Pod.Volume::type)
                .anyMatch(type -> !PRIVATE_VOLUMES.contains(type) && !NEVER_MOVED.contains(type)));
  }

  /** Whether fencing would let this stateful pod start elsewhere. */
  public static boolean isFreedByFencing(Pod pod, Kubernetes api) {
    return isStateful(pod)
        && !staysOnFencedNode(pod)
        && pod.spec().volumes().stream()
            .flatMap(volume -> volume.claim().stream())
            .noneMatch(claim -> api.isLocalClaim(pod.metadata().namespace(), claim));
  }

  private static boolean staysOnFencedNode(Pod pod) {
    return !pod.isTerminating()
        && toleration(pod, Taints.OUT_OF_SERVICE)
            .filter(toleration -> toleration.tolerationSeconds().isEmpty())
            .isPresent();
  }

  /** As in Kubernetes, the first matching toleration counts. */
  private static Optional<Pod.Toleration> toleration(Pod pod, Node.Taint taint) {
    return pod.spec().tolerations().stream()
        .filter(toleration -> toleration.tolerates(taint))
        .findFirst();
  }

  /** The API server gives a pod without its own tolerations these two, in this order. */
  private static boolean followsNotReady(Pod pod) {
    List<Pod.Toleration> all = pod.spec().tolerations();
    int position = toleration(pod, UNREACHABLE).map(all::indexOf).orElse(0);
    return position > 0 && all.get(position - 1).key().equals(NOT_READY);
  }

  private static boolean isHarmless(Pod pod, Pod.Volume volume) {
    return PRIVATE_VOLUMES.contains(volume.type())
        || (volume.type().equals("hostPath") && !pod.spec().writesTo(volume));
  }
}
