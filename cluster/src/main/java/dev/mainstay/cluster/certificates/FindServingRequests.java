package dev.mainstay.cluster.certificates;

import dev.mainstay.cluster.observe.CloudNodes;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds out whether kubelets need their serving certificates approved. Changes nothing. */
public final class FindServingRequests {
  public static final String PHASE = "certificates/serving";
  private static final Duration DEADLINE = Duration.ofSeconds(30);

  private final Queries queries;

  public FindServingRequests(Hosts hosts) {
    this.queries = new Queries(hosts);
  }

  /**
   * The step that approves requests, without its dependencies; empty if every reachable node has
   * its certificate and has not asked for another.
   *
   * @param certificates of each reachable host; none for a host that has yet to join
   * @param warnings receives one for each request that will not be approved
   */
  public Optional<Step<Action>> step(
      ClusterSpec spec,
      ClusterFacts facts,
      Map<NodeName, HostCertificates> certificates,
      Instant now,
      List<Problem> warnings) {
    if (!ServingRequests.areEnabled(spec)) {
      return Optional.empty();
    }
    String json = read(spec, facts, "certificates/serving-requests");
    ServingRequests basic = new ServingRequests(spec, facts);
    ServingRequests requests =
        CloudNodes.areUsed(spec)
                || !basic.pending(json).stream().allMatch(ServingRequests.Pending::isGenuine)
            ? basic.with(CloudNames.parse(read(spec, facts, CloudNames.SCRIPT)))
            : basic;
    List<ServingRequests.Pending> pending = requests.pending(json);
    for (ServingRequests.Pending request : pending) {
      if (!request.isGenuine()) {
        warnings.add(
            Problem.warning(
                CertificateError.SERVING_REQUEST_SUSPICIOUS,
                request.node().name().value(),
                "the kubelet's request %s for a serving certificate will not be approved: %s"
                    .formatted(request.name(), request.objection()),
                "Inspect it with `kubectl describe csr %s`, then approve or deny it yourself."
                    .formatted(request.name())));
      }
    }
    List<NodeSpec> awaited =
        spec.nodes().stream()
            .filter(node ->
                Optional.ofNullable(certificates.get(node.name()))
                    .filter(its -> !requests.isServed(node, its, now))
                    .isPresent())
            .toList();
    // after a switch of the cloud provider, kubelets report other addresses and request again
    if (awaited.isEmpty()
        && !CloudNodes.isSwitched(spec, facts)
        && pending.stream().noneMatch(ServingRequests.Pending::isGenuine)) {
      return Optional.empty();
    }
    return Optional.of(
        new Step<>(
            PHASE,
            "",
            StepReason.CERTIFICATE_REQUESTED,
            "approve the kubelets' requests for serving certificates, after checking their names"
                + " and addresses",
            Disruption.NONE,
            Set.of(),
            new CertificateAction.ApproveRequests(requests, awaited)));
  }

  /**
   * The step in {@code phase} that follows the initialization of {@code nodes} by a cloud
   * controller manager.
   */
  public static Optional<Step<Action>> forCloudAddresses(
      String phase, ClusterSpec spec, ClusterFacts facts, List<NodeSpec> nodes) {
    return ServingRequests.areEnabled(spec)
        ? Optional.of(
            new Step<>(
                phase + "/certificates",
                "",
                StepReason.CERTIFICATE_REQUESTED,
                "approve kubelet serving certificates for the names and addresses that the"
                    + " controller has added",
                Disruption.NONE,
                Set.of(),
                new CertificateAction.ApproveRequests(new ServingRequests(spec, facts), nodes)))
        : Optional.empty();
  }

  /** Empty if the query fails. Nothing that depends on it is approved then. */
  private String read(ClusterSpec spec, ClusterFacts facts, String script) {
    return Observe.ready(spec, facts.hosts()).stream()
        .findFirst()
        .flatMap(master -> queries.run(master, script, List.of(), DEADLINE))
        .orElse("");
  }
}
