package dev.mainstay.cluster.checks.pods;

import static dev.mainstay.cluster.api.Fields.condition;
import static dev.mainstay.cluster.api.Fields.text;
import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponses;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Finds pending pods that wait for the cluster, and not for something that their owner must fix.
 *
 * <p>A pod is evidence only if it asks nothing special of its sandbox, and if no later pod has
 * started.
 */
record PodStarts(KubeClient api, ApiClock clock) {
  /** Unschedulable pods have a list of their own, so that they cannot fill this one. */
  static final ApiRequest STARTING = pending("spec.nodeName!=");

  static final ApiRequest UNSCHEDULED =
      pending("spec.nodeName=,spec.schedulerName=default-scheduler");
  private static final int PAGE = 100;
  private static final int MOST_PODS = 30;
  private static final Duration FIRST_ATTEMPT = Duration.ofSeconds(10);
  private static final Duration IGNORED = Duration.ofMinutes(1);

  /**
   * The kubelet retries every few seconds, but after 25 Events it reports only one in five minutes.
   */
  private static final Duration RECENT = Duration.ofMinutes(6);

  private static final Pattern NODE_FAILURE =
      Pattern.compile(
          "^(FailedCreatePodSandBox|FailedCreatePodContainer|NetworkNotReady) |pod data"
              + " directories");

  /** The kernel's errors for a CPU limit or a name that is out of range. */
  private static final Pattern OWN_FAULT =
      Pattern.compile("cfs_quota|cpu[.]max|file name too long");

  /** Less than 20 MiB, which the runtime may need to start a sandbox. */
  private static final Pattern TINY = Pattern.compile("\\d{1,7}|\\d+m|\\d{1,4}(k|Ki)|1?\\dMi?");

  private static ApiRequest pending(String selector) {
    return ApiRequest.get("/api/v1/pods")
        .with("fieldSelector", "status.phase=Pending," + selector)
        .with("limit", String.valueOf(PAGE));
  }

  /** {@code nodes} are Ready. */
  List<Problem> problems(List<NodeInspection> nodes, ApiResponses responses)
      throws InterruptedException {
    Map<String, NodeInspection> byName =
        nodes.stream().collect(Collectors.toMap(node -> node.kube().name(), Function.identity()));
    List<JsonNode> stuck =
        Fields.items(responses.object(STARTING))
            .filter(pod -> isOrdinary(pod) && !hasSandbox(pod))
            .filter(pod ->
                Optional.ofNullable(byName.get(text(pod, "/spec/nodeName")))
                    .filter(node -> waits(pod, FIRST_ATTEMPT, node.lastStart()))
                    .isPresent())
            .limit(MOST_PODS)
            .toList();
    ApiResponses events = api.tryRead(stuck.stream().map(PodStarts::warnings).toList());
    List<Problem> problems = new ArrayList<>();
    for (NodeInspection node : nodes) {
      stuck.stream()
          .filter(pod -> text(pod, "/spec/nodeName").equals(node.kube().name()))
          .flatMap(pod -> failure(node, pod, events.object(warnings(pod))).stream())
          .findFirst()
          .ifPresent(problems::add);
    }
    Instant lastStart =
        nodes.stream()
            .map(NodeInspection::lastStart)
            .max(Comparator.naturalOrder())
            .orElse(clock.now());
    List<JsonNode> unscheduled = Fields.items(responses.object(UNSCHEDULED)).toList();
    // The scheduler gives each pod that it has seen a node or a condition. With a long queue, it is
    // only busy.
    unscheduled.stream()
        // A pod has neither while its volume is provisioned.
        .filter(pod -> hasNone(pod, "persistentVolumeClaim", "ephemeral", "nominatedNodeName"))
        .filter(pod ->
            unscheduled.size() < PAGE
                && pod.at("/status/conditions").isEmpty()
                && isOrdinary(pod)
                && waits(pod, IGNORED, lastStart))
        .findFirst()
        .ifPresent(pod ->
            problems.add(
                Problem.error(
                    OutcomeError.PODS_NOT_SCHEDULED,
                    "kube-scheduler",
                    "has not tried to schedule the pod %s for more than a minute"
                        .formatted(Fields.qualifiedName(pod)),
                    Message.of("Look for errors with %s.", mainstay("logs kube-scheduler")))));
    return problems;
  }

  private Optional<Problem> failure(NodeInspection node, JsonNode pod, Optional<JsonNode> events) {
    return Fields.items(events)
        .filter(event -> clock.isOlder(text(event, "/lastTimestamp"), RECENT.negated()))
        .max(Comparator.comparing(event -> text(event, "/lastTimestamp")))
        .filter(event -> !clock.isOlder(text(event, "/lastTimestamp"), RECENT))
        .filter(event ->
            NODE_FAILURE.matcher(text(event, "/reason") + " " + text(event, "/message")).find())
        .map(event -> text(event, "/message"))
        .filter(message -> !OWN_FAULT.matcher(message).find())
        .or(() ->
            Optional.of("the kubelet has not noticed it")
                .filter(_ ->
                    text(pod, "/status/startTime").isEmpty() && clock.isOlder(since(pod), IGNORED)))
        .map(why ->
            Problem.error(
                OutcomeError.PODS_NOT_STARTING,
                node.name(),
                "cannot start pods, such as %s: %s"
                    .formatted(Fields.qualifiedName(pod), ClusterMessages.quote(why)),
                Message.of(
                    "Run %s, which restores Mainstay's binaries, images and files. If the error"
                        + " remains, fix what it names on the host, or run %s.",
                    mainstay("apply"), mainstay("apply --reboot " + node.name()))));
  }

  private boolean waits(JsonNode pod, Duration time, Instant lastStart) {
    return clock.isOlder(since(pod), time) && !lastStart.isAfter(clock.earliest(since(pod)));
  }

  /** When the pod was scheduled, or else created. */
  private static String since(JsonNode pod) {
    return condition(pod, "PodScheduled")
        .path("lastTransitionTime")
        .asString(text(pod, "/metadata/creationTimestamp"));
  }

  private static boolean hasSandbox(JsonNode pod) {
    return text(condition(pod, "PodReadyToStartContainers"), "/status").equals("True");
  }

  private static boolean isOrdinary(JsonNode pod) {
    return Stream.of(
                "/metadata/deletionTimestamp",
                "/spec/runtimeClassName",
                "/spec/hostUsers",
                "/spec/setHostnameAsFQDN",
                "/spec/resourceClaims",
                "/spec/securityContext/sysctls")
            .allMatch(field -> pod.at(field).isMissingNode())
        && hasNone(pod, "hostPort", "localhostProfile", "seLinuxOptions")
        && pod.findValues("limits").stream()
            .map(limits -> text(limits, "/memory"))
            .noneMatch(TINY.asMatchPredicate())
        && pod.at("/metadata/annotations").propertyNames().stream()
            .noneMatch(key -> key.matches(".*(cni|network|bandwidth|ipam|istio|linkerd|ovn).*"));
  }

  private static ApiRequest warnings(JsonNode pod) {
    return ApiRequest.get("/api/v1/namespaces/" + Fields.namespace(pod) + "/events")
        .with(
            "fieldSelector",
            "type=Warning,reason!=DNSConfigForming,involvedObject.uid="
                + text(pod, "/metadata/uid"));
  }

  private static boolean hasNone(JsonNode pod, String... fields) {
    return Stream.of(fields).allMatch(field -> pod.findValues(field).isEmpty());
  }
}
