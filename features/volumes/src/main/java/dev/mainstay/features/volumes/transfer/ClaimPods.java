package dev.mainstay.features.volumes.transfer;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponse;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.api.Selectors;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.nodes.data.Pods;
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
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The pods that use the claims of one transfer. */
public record ClaimPods(VolumeContext context, Transfer transfer) {
  private static final Duration PAUSE = Duration.ofMillis(150);

  /** All of them, including those that are not scheduled. */
  public List<JsonNode> list() {
    return context.podsUsing(transfer.claims());
  }

  private List<JsonNode> onSource() {
    return list().stream()
        .filter(pod ->
            isForced()
                ? !Pods.node(pod).isEmpty()
                : !transfer.source().isEmpty() && Pods.node(pod).equals(transfer.source()))
        .toList();
  }

  /** No budget protects a pod that has the wrong data, or none. */
  private boolean isForced() {
    return transfer.kind() == Transfer.Kind.FOLLOW;
  }

  /** Throws {@link Failure.Refused} if stopping a pod would fail, or lose more than a pause. */
  public void requireRestartable() throws InterruptedException {
    for (JsonNode pod : onSource()) {
      Optional<String> why = whyNotRestartable(pod);
      if (why.isPresent()) {
        throw refusal("the pod " + Fields.qualifiedName(pod) + " " + why.get());
      }
    }
  }

  private Optional<String> whyNotRestartable(JsonNode pod) throws InterruptedException {
    Optional<JsonNode> node = node();
    if (node.filter(found -> !Pods.isReady(found) && !Pods.isFenced(found)).isPresent()) {
      return Optional.of(
          Message.of(
                  "may still be running on %s, which is not Ready; bring the node back, or confirm"
                      + " that it is off with %s",
                  context.shortName(transfer.source()), mainstay("fence NODE"))
              .toString());
    }
    Optional<JsonNode> controller = Pods.controller(pod);
    if (controller.isEmpty()) {
      return Optional.of("has no controller to recreate it, so you must delete it first");
    }
    boolean deletesClaims =
        Fields.text(controller.get(), "/apiVersion").startsWith("postgresql.cnpg.io/")
            && context
                .find(Pods.controllerPath(controller.get(), Fields.namespace(pod)))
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
          List<JsonNode> pods = onSource();
          return (isDead
                  ? Optional.<String>empty()
                  : evict(pods, true).or(() -> exceededBudget(pods)))
              .map(Wait::<Boolean>pending)
              .orElseGet(() -> Wait.done(pods.stream().anyMatch(Pods::isReady)));
        })
        .orThrow(this::refusal);
  }

  /** Each eviction may be allowed alone, but no evicted pod returns before all have stopped. */
  private Optional<String> exceededBudget(List<JsonNode> pods) {
    if (pods.size() < 2) {
      return Optional.empty();
    }
    return context.lists().items(ApiRequest.get("/apis/policy/v1/poddisruptionbudgets")).stream()
        .filter(budget ->
            budget.at("/status/disruptionsAllowed").asInt(0)
                < pods.stream()
                    .filter(pod ->
                        Pods.isReady(pod)
                            && pod.at("/metadata/namespace")
                                .equals(budget.at("/metadata/namespace"))
                            && Selectors.selects(budget.at("/spec/selector"), pod))
                    .count())
        .findFirst()
        .map(budget ->
            "the PodDisruptionBudget "
                + Fields.qualifiedName(budget)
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
          List<JsonNode> pods = onSource();
          if (isDead) {
            deleteNow(pods);
          } else if (isForced()) {
            context.change(
                pods.stream()
                    .filter(pod -> !Pods.isTerminating(pod))
                    .map(pod -> ApiRequest.send("DELETE", Pods.path(pod), sameUid(pod)))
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
                          : "the pod " + Fields.qualifiedName(pods.getFirst()) + " does not stop"));
        })
        .orThrow(why ->
            new Failure.Failed(
                VolumeError.VOLUME_TRANSFER_FAILED,
                ClaimName.join(transfer.claims()),
                why,
                "No data was changed. Fix the cause, then run the same command again."));
  }

  /** Deletes pods that are not running, without waiting for their kubelet. */
  public void deleteNow(List<JsonNode> pods) throws InterruptedException {
    context.change(
        pods.stream()
            .map(pod ->
                ApiRequest.send(
                    "DELETE", Pods.path(pod), sameUid(pod).put("gracePeriodSeconds", 0)))
            .toList(),
        404,
        409);
  }

  /** Returns the first rejection. */
  private Optional<String> evict(List<JsonNode> pods, boolean isDryRun)
      throws InterruptedException {
    List<JsonNode> running = pods.stream().filter(pod -> !Pods.isTerminating(pod)).toList();
    List<ApiResponse> responses =
        context.write(running.stream().map(pod -> eviction(pod, isDryRun)).toList());
    return IntStream.range(0, running.size())
        .filter(i ->
            !responses.get(i).isSuccess()
                && !responses.get(i).isNotFound()
                && !responses.get(i).isConflict())
        .mapToObj(i ->
            "the pod "
                + Fields.qualifiedName(running.get(i))
                + " cannot be evicted: "
                + responses.get(i).message())
        .findFirst();
  }

  private static ApiRequest eviction(JsonNode pod, boolean isDryRun) {
    ObjectNode eviction =
        JsonMapper.shared()
            .createObjectNode()
            .put("apiVersion", "policy/v1")
            .put("kind", "Eviction");
    eviction.putObject("metadata").set("name", pod.at("/metadata/name"));
    eviction.set("deleteOptions", sameUid(pod));
    ApiRequest request = ApiRequest.send("POST", Pods.path(pod) + "/eviction", eviction);
    return isDryRun ? request.with("dryRun", "All") : request;
  }

  private static ObjectNode sameUid(JsonNode pod) {
    ObjectNode options = JsonMapper.shared().createObjectNode();
    options.putObject("preconditions").set("uid", pod.at("/metadata/uid"));
    return options;
  }

  private boolean isDead() throws InterruptedException {
    return transfer.kind().followsLoss()
        || (isForced() && context.node(transfer.source()).isEmpty())
        || node().map(Pods::isFenced).orElse(true);
  }

  private Optional<JsonNode> node() throws InterruptedException {
    return transfer.source().isEmpty()
        ? Optional.empty()
        : context.find(ApiKind.NODE.path("", transfer.source()));
  }

  /** Whether a pod has become ready on the target in time. */
  boolean awaitReady(Duration timeout) throws InterruptedException {
    return context
        .remote()
        .waitUpTo(timeout)
        .every(Duration.ofMillis(300))
        .untilTrue(() ->
            list().stream()
                .anyMatch(pod -> Pods.node(pod).equals(transfer.target()) && Pods.isReady(pod)))
        .unlessStopped()
        .isDone();
  }
}
