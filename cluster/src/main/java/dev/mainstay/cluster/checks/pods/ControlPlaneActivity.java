package dev.mainstay.cluster.checks.pods;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponse;
import dev.mainstay.cluster.api.ApiResponses;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Shell;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Checks that the controllers have leaders, and that the API accepts pods. */
record ControlPlaneActivity(KubeClient api, ClusterSpec spec, boolean isThorough) {
  private static final String LEASES =
      "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/";
  private static final List<String> CONTROLLERS =
      List.of("kube-controller-manager", "kube-scheduler");

  /** A webhook that matches kube-public, which has no workloads, matches all namespaces. */
  private static final List<String> NAMESPACES = List.of("kube-public", "kube-system");

  private static final ApiRequest EXTENSIONS =
      ApiRequest.get("/apis/apiregistration.k8s.io/v1/apiservices")
          .with("labelSelector", "!kube-aggregator.kubernetes.io/automanaged");
  private static final Pattern WEBHOOK = Pattern.compile("webhook \"([^\"]+)\"");

  /** After a Lease has expired, an election takes this long at most. */
  private static final Duration ELECTION = Duration.ofSeconds(15);

  /** The requests whose responses {@link #problems} needs. */
  List<ApiRequest> requests() {
    return Stream.of(
            Stream.of(EXTENSIONS),
            CONTROLLERS.stream().map(name -> ApiRequest.get(LEASES + name)),
            NAMESPACES.stream().map(this::createPod))
        .flatMap(Function.identity())
        .toList();
  }

  private ApiRequest createPod(String namespace) {
    return dryRun(
        "POST",
        "/api/v1/namespaces/" + namespace + "/pods",
        "json",
        """
        {"metadata": {"generateName": "mainstay-dry-run-"}, "spec": {"containers": [{"name": "pause", "image": "pause",
          "securityContext": {"runAsNonRoot": true, "allowPrivilegeEscalation": false, "capabilities": {"drop": ["ALL"]},
            "seccompProfile": {"type": "RuntimeDefault"}}}]}}
        """);
  }

  /** The default timeout of a webhook is ten seconds. */
  private ApiRequest dryRun(String method, String path, String type, String body) {
    return new ApiRequest(
            method, path, "Content-Type: application/" + type, body.replace('\n', ' '))
        .with("dryRun", "All")
        .with("timeout", isThorough ? "12s" : "1s");
  }

  List<Problem> problems(ApiResponses responses, ApiClock clock) throws InterruptedException {
    List<Problem> problems = new ArrayList<>();
    for (String name : CONTROLLERS) {
      Optional<JsonNode> expired =
          responses
              .object(ApiRequest.get(LEASES + name))
              .filter(lease ->
                  usesLease(name)
                      && clock.isOlder(
                          Fields.text(lease, "/spec/renewTime"),
                          ELECTION.plusSeconds(
                              Math.max(15, lease.at("/spec/leaseDurationSeconds").asInt(0)))));
      if (expired.isPresent()) {
        problems.add(noLeader(name, expired.get()));
      }
    }
    // A policy that denies this pod is working. Only a server error shows that no pod gets through.
    Optional<ApiResponse> rejected =
        NAMESPACES.stream()
            .map(namespace -> responses.to(createPod(namespace)))
            .filter(response ->
                response.status() >= 500 && !response.message().contains("denied the request"))
            .findFirst();
    if (rejected.isPresent()) {
      String message = rejected.get().message();
      problems.add(
          isThorough && !WEBHOOK.matcher(message).find()
              ? CheckOutcomes.unknown(
                  "kube-apiserver",
                  "whether new pods are accepted: " + ClusterMessages.quote(message))
              : Problem.error(
                  OutcomeError.PODS_REJECTED,
                  "kube-apiserver",
                  "new pods are rejected: " + ClusterMessages.quote(message),
                  webhookAdvice(message)));
    }
    Fields.items(responses.object(EXTENSIONS))
        .filter(service ->
            Fields.text(Fields.condition(service, "Available"), "/status").equals("False"))
        .map(Fields::name)
        .forEach(name ->
            problems.add(
                Problem.warning(
                    OutcomeError.API_SERVICE_UNAVAILABLE,
                    "kube-apiserver",
                    "the APIService %s is unavailable, so no namespace can be deleted"
                        .formatted(name),
                    "Repair its server. If you have uninstalled that, run `kubectl delete apiservice %s`."
                        .formatted(name))));
    return problems;
  }

  private boolean usesLease(String component) {
    Map<String, String> flags = spec.settings().flagsOf(component);
    return !"false".equals(flags.get("leader-elect"))
        && flags.keySet().stream().noneMatch(flag -> flag.startsWith("leader-elect-resource-name"));
  }

  private Problem noLeader(String component, JsonNode lease) throws InterruptedException {
    ApiRequest renewal =
        dryRun(
            "PATCH",
            LEASES + component,
            "merge-patch+json",
            "{\"spec\": {\"holderIdentity\": \"dry-run\"}}");
    Optional<String> rejection =
        api.tryRead(isThorough ? List.of(renewal) : List.of()).byRequest().values().stream()
            .filter(response -> !response.isSuccess() && response.status() != 0)
            .map(ApiResponse::message)
            .findFirst();
    return Problem.error(
        OutcomeError.NO_LEADER,
        component,
        "has had no leader since %s, so %s%s"
            .formatted(
                Fields.text(lease, "/spec/renewTime").replaceFirst("[.]\\d+", ""),
                component.equals("kube-scheduler")
                    ? "no pod is scheduled"
                    : "no pod is created or replaced",
                rejection
                    .map(message ->
                        "; its Lease cannot be updated: " + ClusterMessages.quote(message))
                    .orElse("")),
        rejection.isPresent()
            ? webhookAdvice(rejection.get())
            : Message.of(
                "After an outage, it restarts within five minutes. If it does not, look for errors"
                    + " with %s.",
                mainstay("logs " + component)));
  }

  /**
   * An error names the webhook, but kubectl needs its configuration. Several of those may use that
   * name.
   */
  private String webhookAdvice(String error) throws InterruptedException {
    Matcher webhook = WEBHOOK.matcher(error);
    List<String> candidates = new ArrayList<>();
    if (isThorough && webhook.find()) {
      for (String kind :
          List.of("validatingwebhookconfiguration", "mutatingwebhookconfiguration")) {
        Fields.items(
                api.tryGet(ApiRequest.get("/apis/admissionregistration.k8s.io/v1/" + kind + "s")))
            .filter(item ->
                item.path("webhooks")
                    .valueStream()
                    .anyMatch(one -> Fields.text(one, "/name").equals(webhook.group(1))))
            .forEach(item -> candidates.add(kind + "/" + Fields.name(item)));
      }
    }
    return candidates.size() == 1
        ? "Repair the webhook's server. If that is not possible, save its configuration and turn its checks off with `kubectl delete %s`."
            .formatted(Shell.word(candidates.getFirst()))
        : "Repair or remove what the error names.";
  }
}
