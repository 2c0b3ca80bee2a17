package dev.mainstay.cluster.certificates;

import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.FanOut;
import dev.mainstay.engine.Step;
import dev.mainstay.model.CertificateSpec;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Secret;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Gives each worker a bootstrap token for automatic renewal. A kubelet whose client certificate has
 * expired has no other way to authenticate. See docs/decisions/0024-automatic-renewal.md.
 */
public record RecoveryTokens(ClusterSpec spec, RemoteScripts remote) {
  public static final String PHASE = "workers/recovery";

  private static final Duration DEADLINE = Duration.ofMinutes(12);

  /** The step for the reachable workers that need a token, without its dependencies. */
  public static Optional<Step<Action>> step(
      ClusterSpec spec, ClusterFacts facts, Predicate<NodeSpec> joins) {
    Map<NodeSpec, String> machineIds = new HashMap<>();
    for (NodeSpec worker : spec.workers()) {
      facts
          .host(worker.name())
          .filter(host ->
              joins.test(worker)
                  || (host.isNode() && !host.installed().hasFile(HostPaths.RECOVERY_TOKEN)))
          .ifPresent(host -> machineIds.put(worker, host.machine().machineId()));
    }
    if (machineIds.isEmpty() || spec.certificates().renewal() == CertificateSpec.Renewal.MANUAL) {
      return Optional.empty();
    }
    return Optional.of(
        Steps.onCluster(
            PHASE,
            StepReason.RECOVERY_TOKEN_MISSING,
            "give %s a token for replacing an expired kubelet certificate"
                .formatted(machineIds.size() == 1 ? "1 worker" : machineIds.size() + " workers"),
            Set.of(),
            new CertificateAction.IssueRecoveryTokens(machineIds)));
  }

  void issue(CertificateAction.IssueRecoveryTokens action) throws InterruptedException {
    List<NodeSpec> workers = List.copyOf(action.machineIds().keySet());
    List<String> tokens =
        derive(
            workers.stream()
                .map(worker -> spec.kubernetesName(worker) + "=" + action.machineIds().get(worker))
                .toList());
    FanOut.map(
        IntStream.range(0, workers.size()).boxed().toList(),
        index -> store(workers.get(index), Secret.of(tokens.get(index) + "\n")));
  }

  /** The tokens, in the order of {@code workers}, from the first master that can derive them. */
  private List<String> derive(List<String> workers) throws InterruptedException {
    Iterator<NodeSpec> masters = spec.masters().iterator();
    while (true) {
      try {
        return remote
            .run(
                masters.next(),
                "deriving the recovery tokens",
                "certificates/recovery-tokens",
                workers,
                DEADLINE)
            .lines()
            .toList();
      } catch (Failure.Unreachable | Failure.Failed failure) {
        if (!masters.hasNext()) {
          throw failure;
        }
      }
    }
  }

  private String store(NodeSpec worker, Secret token) throws InterruptedException {
    return remote.feed(
        worker,
        "storing the recovery token",
        "certificates/store-token",
        token,
        List.of(),
        DEADLINE);
  }
}
