package dev.mainstay.features.volumes.transfer;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponse;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.nodes.data.Pods;
import dev.mainstay.controller.api.DisruptionBudget;
import dev.mainstay.controller.api.Metadata;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Wait;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The pods that use the claims of one transfer. */
public record ClaimPods(VolumeContext context, Transfer transfer) {
  private static final Duration PAUSE = Duration.ofMillis(150);

  /** All of them, including those that are not scheduled. */
  public List<Pod> list() {
    return context.podsUsing(transfer.claims());
  }

  private List<Pod> onSource() {
    return list().stream()
        .filter(pod ->
            isForced()
                ? !pod.node().isEmpty()
                : !transfer.source().isEmpty() && pod.node().equals(transfer.source()))
        .toList();
  }

  /** No budget protects a pod that has the wrong data, or none. */
  private boolean isForced() {
    return transfer.kind() == Transfer.Kind.FOLLOW;
  }

  /** Throws {@link Failure.Refused} if stopping a pod would fail, or lose more than a pause. */
  public void requireRestartable() throws InterruptedException {
    for (Pod pod : onSource()) {
      Optional<String> why = whyNotRestartable(pod);
      if (why.isPresent()) {
        throw refusal("the pod " + pod.qualifiedName() + " " + why.get());
      }
    }
  }

  private Optional<String> whyNotRestartable(Pod pod) throws InterruptedException {
    Optional<Node> node = node();
    if (node.filter(found -> !found.isInService() && !found.isFenced()).isPresent()) {
      return Optional.of(
          Message.of(
                  "may still be running on %s, which is not Ready; bring the node back, or confirm"
                      + " that it is off with %s",
                  context.shortName(transfer.source()), mainstay("fence NODE"))
              .toString());
    }
    Optional<Metadata.Owner> controller = pod.metadata().controller();
    if (controller.isEmpty()) {
      return Optional.of("has no controller to recreate it, so you must delete it first");
    }
    boolean deletesClaims =
        controller.get().apiVersion().startsWith("postgresql.cnpg.io/")
            && context
                .find(Pods.controllerPath(controller.get(), pod.metadata().namespace()))
                .map(cluster -> cluster.at("/spec/nodeMaintenanceWindow"))
                .filter(window ->
                    window.path("inProgress").asBoolean(false)
                        && !window.path("reusePVC").asBoolean(true))
                .isPresent();
    return Optional.of(
            "is in a maintenance window with `reusePVC: false`, so its operator would delete the"
                + " claim")
        .filter(_ -> deletesClaims);
  }

  /** Waits until the budgets allow the evictions. Returns whether a pod is ready. */
  public boolean awaitEvictable(Duration timeout, Progress progress) throws InterruptedException {
    boolean isDead = isDead();
    return context
        .remote()
        .waitUpTo(timeout)
        .reporting(progress::at)
        .<Boolean>until(() -> {
          List<Pod> pods = onSource();
          return (isDead
                  ? Optional.<String>empty()
                  : evict(pods, true).or(() -> exceededBudget(pods)))
              .map(Wait::<Boolean>pending)
              .orElseGet(() -> Wait.done(pods.stream().anyMatch(Pod::isInService)));
        })
        .orThrow(this::refusal);
  }

  /** Each eviction may be allowed alone, but no evicted pod returns before all have stopped. */
  private Optional<String> exceededBudget(List<Pod> pods) {
    if (pods.size() < 2) {
      return Optional.empty();
    }
    return context
        .lists()
        .items(ApiRequest.get(DisruptionBudget.PATH), DisruptionBudget.class)
        .stream()
        .filter(budget ->
            budget.status().disruptionsAllowed()
                < pods.stream().filter(pod -> pod.isInService() && budget.covers(pod)).count())
        .findFirst()
        .map(budget ->
            "the PodDisruptionBudget "
                + budget.metadata().qualifiedName()
                + " does not let all these pods stop together");
  }

  private Failure refusal(String why) {
    return new Failure.Refused(
        VolumeError.VOLUME_CANNOT_MOVE,
        ClaimName.join(transfer.claims()),
        why,
        "No pod was stopped. Fix the cause, then run the same command again.");
  }

  /**
   * Stops the pods on the source. The claims must have no volume, so that no other pod starts.
   *
   * @param isUnused tells whether the source has unmounted the volumes
   */
  void stop(Duration timeout, Wait.Condition isUnused) throws InterruptedException {
    boolean isDead = isDead();
    context
        .remote()
        .waitUpTo(timeout)
        .every(PAUSE)
        .<Boolean>until(() -> {
          List<Pod> pods = onSource();
          if (isDead) {
            deleteNow(pods);
          } else if (isForced()) {
            context.change(
                pods.stream()
                    .filter(pod -> !pod.isTerminating())
                    .map(pod -> ApiRequest.send("DELETE", pod.path(), sameUid(pod)))
                    .toList(),
                404,
                409);
          }
          Optional<String> rejection = isDead || isForced() ? Optional.empty() : evict(pods, false);
          // This also notices a source that has failed, whose pods would never stop.
          return isUnused.holds() && pods.isEmpty()
              ? Wait.done()
              : Wait.pending(
                  rejection.orElse(
                      pods.isEmpty()
                          ? "a container still mounts the volume"
                          : "the pod " + pods.getFirst().qualifiedName() + " does not stop"));
        })
        .orThrow(why ->
            new Failure.Failed(
                VolumeError.VOLUME_TRANSFER_FAILED,
                ClaimName.join(transfer.claims()),
                why,
                "No data was changed. Fix the cause, then run the same command again."));
  }

  /** Deletes pods that are not running, without waiting for their kubelet. */
  public void deleteNow(List<Pod> pods) throws InterruptedException {
    context.change(
        pods.stream()
            .map(pod ->
                ApiRequest.send("DELETE", pod.path(), sameUid(pod).put("gracePeriodSeconds", 0)))
            .toList(),
        404,
        409);
  }

  /** Returns the first rejection. */
  private Optional<String> evict(List<Pod> pods, boolean isDryRun) throws InterruptedException {
    List<Pod> running = pods.stream().filter(pod -> !pod.isTerminating()).toList();
    List<ApiResponse> responses =
        context.write(running.stream().map(pod -> eviction(pod, isDryRun)).toList());
    return IntStream.range(0, running.size())
        .filter(i ->
            !responses.get(i).isSuccess()
                && !responses.get(i).isNotFound()
                && !responses.get(i).isConflict())
        .mapToObj(i ->
            "the pod "
                + running.get(i).qualifiedName()
                + " cannot be evicted: "
                + responses.get(i).message())
        .findFirst();
  }

  private static ApiRequest eviction(Pod pod, boolean isDryRun) {
    ObjectNode eviction =
        JsonMapper.shared()
            .createObjectNode()
            .put("apiVersion", "policy/v1")
            .put("kind", "Eviction");
    eviction.putObject("metadata").put("name", pod.metadata().name());
    eviction.set("deleteOptions", sameUid(pod));
    ApiRequest request = ApiRequest.send("POST", pod.path() + "/eviction", eviction);
    return isDryRun ? request.with("dryRun", "All") : request;
  }

  private static ObjectNode sameUid(Pod pod) {
    ObjectNode options = JsonMapper.shared().createObjectNode();
    options.putObject("preconditions").put("uid", pod.metadata().uid());
    return options;
  }

  private boolean isDead() throws InterruptedException {
    return transfer.kind().followsLoss()
        || (isForced() && context.node(transfer.source()).isEmpty())
        || node().map(Node::isFenced).orElse(true);
  }

  private Optional<Node> node() throws InterruptedException {
    return transfer.source().isEmpty() ? Optional.empty() : context.findNode(transfer.source());
  }

  /** Whether a pod has become ready on the target in time. */
  boolean awaitReady(Duration timeout) throws InterruptedException {
    return context
        .remote()
        .waitUpTo(timeout)
        .every(Duration.ofMillis(300))
        .untilTrue(() ->
            list().stream()
                .anyMatch(pod -> pod.node().equals(transfer.target()) && pod.isInService()))
        .unlessStopped()
        .isDone();
  }
}
