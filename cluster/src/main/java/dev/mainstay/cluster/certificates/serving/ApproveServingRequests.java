package dev.mainstay.cluster.certificates.serving;

import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.certificates.CertificateError;
import dev.mainstay.cluster.certificates.HostCertificates;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.controller.requests.ReportedNames;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.FanOut;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Output;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Approves genuine requests for serving certificates until each awaited kubelet has one. */
record ApproveServingRequests(ClusterSpec spec, RemoteScripts remote, Clock clock) {
  private static final int NAMES_SHOWN = 5;
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final Duration DEADLINE = Duration.ofMinutes(10);

  /**
   * Returns whether it approved a request.
   *
   * @throws Failure.Failed if a kubelet has no certificate after three minutes
   */
  boolean approve(ApproveRequests action, Progress progress) throws InterruptedException {
    List<NodeSpec> waiting = new ArrayList<>(action.awaited());
    Map<NodeName, String> objections = new HashMap<>();
    AtomicInteger total = new AtomicInteger();
    Wait.Check<Boolean> check =
        () -> {
          ServingRequests requests =
              action.requests().expectReportedNames() || !objections.isEmpty()
                  ? action.requests().with(reportedNames())
                  : action.requests();
          Optional<Integer> approved = approveOnce(requests, objections);
          total.addAndGet(approved.orElse(0));
          waiting.removeAll(
              Set.copyOf(
                  FanOut.present(
                      waiting,
                      node ->
                          isServed(requests, node)
                              ? Optional.of(node)
                              : Optional.<NodeSpec>empty())));
          if (approved.isEmpty()) {
            return Wait.pending("no API server responds");
          }
          return waiting.isEmpty()
              ? Wait.done()
              : Wait.pending(
                  waiting.stream()
                      .limit(NAMES_SHOWN)
                      .map(node -> node.name() + objections.getOrDefault(node.name(), ""))
                      .collect(Collectors.joining(", ", "still waiting for ", "")));
        };
    Wait.Result<Boolean> result =
        remote.waitUpTo(LIMIT).every(PAUSE).reporting(progress::at).until(check);
    if (!result.isDone()) {
      throw new Failure.Failed(
          CertificateError.SERVING_CERTIFICATE_MISSING,
          "not every kubelet received its serving certificate: " + result.why(),
          "Check the requests with `kubectl get csr`, and read `journalctl -u kubelet` on each"
              + " affected node. If a request has outdated names, run `kubectl certificate deny`"
              + " on it, so that the kubelet sends a new one. Then run the same command again.");
    }
    return total.get() > 0;
  }

  /** From the first master that responds. They can change while the step runs. */
  private ReportedNames reportedNames() throws InterruptedException {
    for (NodeSpec master : spec.masters()) {
      try {
        Output output = remote.look(master, ServingFeature.REPORTED_NAMES, List.of(), DEADLINE);
        if (output.isSuccess()) {
          return ReportedNames.parse(output.stdout());
        }
      } catch (Failure.Unreachable unreachable) {
        // any other master can do it
      }
    }
    return ReportedNames.NONE;
  }

  /** How many requests the first master that responds has approved; empty if none responds. */
  private Optional<Integer> approveOnce(ServingRequests requests, Map<NodeName, String> objections)
      throws InterruptedException {
    for (NodeSpec master : spec.masters()) {
      RequestObjects objects = new RequestObjects(remote, master);
      Optional<List<JsonNode>> listed = objects.list();
      if (listed.isEmpty()) {
        continue;
      }
      Set<String> genuine = new HashSet<>();
      for (ServingRequests.Pending request : requests.pending(listed.get())) {
        if (request.isGenuine()) {
          genuine.add(request.name());
        } else {
          objections.put(
              request.node().name(),
              " (request %s was not approved, because %s)"
                  .formatted(request.name(), request.objection()));
        }
      }
      if (objects.approve(
          listed.get().stream().filter(item -> genuine.contains(Fields.name(item))).toList())) {
        return Optional.of(genuine.size());
      }
    }
    return Optional.empty();
  }

  private boolean isServed(ServingRequests requests, NodeSpec node) throws InterruptedException {
    try {
      Output output = remote.look(node, "certificates/certificates", List.of("disk"), DEADLINE);
      return output.isSuccess()
          && requests.isServed(node, HostCertificates.parse(output.stdout()), clock.instant());
    } catch (Failure.Unreachable unreachable) {
      return false;
    }
  }
}
