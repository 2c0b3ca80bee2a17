package dev.mainstay.cluster.checks.pods;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.ProblemSummary;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * Pure: checks that each kube-proxy has seen and applied the latest change of a Service's
 * endpoints.
 */
final class ServiceRules {
  /** The slices that kube-proxy watches. In a large cluster, the first page is a sample. */
  static final ApiRequest SLICES =
      ApiRequest.listMetadata("/apis/discovery.k8s.io/v1/endpointslices")
          .with(
              "labelSelector",
              "endpointslice.kubernetes.io/managed-by=endpointslice-controller.k8s.io,!service.kubernetes.io/headless,!service.kubernetes.io/service-proxy-name")
          .with("limit", "500");

  private static final Duration DELAY = Duration.ofSeconds(30);
  private static final Duration CLOCK_ERROR = Duration.ofSeconds(10);

  private ServiceRules() {}

  static List<Problem> problems(
      NetworkSpec network, List<NodeInspection> nodes, Optional<JsonNode> slices, ApiClock clock) {
    if (!network.hasKubeProxy()) {
      return List.of();
    }
    Instant changed =
        Fields.items(slices)
            .flatMap(slice -> slice.at("/metadata/managedFields").valueStream())
            .map(update -> Fields.text(update, "/time"))
            .filter(time -> clock.isOlder(time, DELAY))
            .map(clock::earliest)
            .max(Comparator.naturalOrder())
            .orElse(Instant.EPOCH);
    return nodes.stream()
        .flatMap(node ->
            whyOutdated(network, node, changed, clock)
                .map(why ->
                    Problem.error(
                        OutcomeError.SERVICE_RULES_OUTDATED,
                        node.name(),
                        "the node's Service rules do not follow changes, because kube-proxy " + why,
                        restartAdvice(node.kube().name())))
                .stream())
        .toList();
  }

  /** A kube-proxy that has just started does not listen yet. */
  static Optional<Problem> unchecked(List<NodeInspection> nodes) {
    List<String> names =
        nodes.stream()
            .filter(node -> node.number("proxy-without-metrics") > DELAY.toSeconds())
            .map(NodeInspection::name)
            .toList();
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(
            CheckOutcomes.unknown(
                "kube-proxy",
                "the Service rules on "
                    + ProblemSummary.names(names)
                    + ", because port 10249 on loopback has no metrics"));
  }

  private static Optional<String> whyOutdated(
      NetworkSpec network, NodeInspection node, Instant changed, ApiClock clock) {
    if (!node.all("proxy-frozen").isEmpty()) {
      return Optional.of("does not respond");
    }
    if (node.proxyTime("queued_")
        .filter(queued -> queued.plus(CLOCK_ERROR).isBefore(changed))
        .isPresent()) {
      return Optional.of("no longer receives them from the API");
    }
    // kube-proxy also runs for an IP family that the cluster does not use, where a failure is
    // harmless.
    List<String> metrics =
        network.services().all().stream()
            .map(range -> "timestamp_seconds{ip_family=\"IPv" + (range.isIpv6() ? 6 : 4))
            .toList();
    if (metrics.stream()
        .flatMap(metric -> node.proxyTime(metric).stream())
        .max(Comparator.naturalOrder())
        .filter(applied -> applied.plus(CLOCK_ERROR).isBefore(changed))
        .isPresent()) {
      return Optional.of("cannot apply them");
    }
    return metrics.stream()
        .flatMap(metric ->
            node
                .proxyTime("queued_" + metric)
                .filter(queued ->
                    queued.plus(DELAY).isBefore(clock.now())
                        && node.proxyTime(metric).orElse(Instant.EPOCH).isBefore(queued))
                .stream())
        .findFirst()
        .map(_ -> "cannot apply them");
  }

  static String restartAdvice(String node) {
    return "Restart kube-proxy with `kubectl -n kube-system delete pods -l k8s-app=kube-proxy --field-selector spec.nodeName=%s`. If the problem persists, read the log of the new pod."
        .formatted(node);
  }
}
