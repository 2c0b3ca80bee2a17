package dev.mainstay.cluster.certificates;

import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.ReachablePlan;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.VerifyCluster;
import dev.mainstay.engine.Apply.StepRunner;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Renews certificates and changes nothing else. The plan depends only on the certificates, so it
 * also works when their expiry has taken the API down.
 */
public record RenewCertificates(Hosts hosts, Clock clock) {

  /**
   * Plans the renewal of all that ends {@code within} a span; without one, of what is due.
   *
   * @throws Failure.Refused if anything is due that cannot be signed here
   */
  public ReachablePlan planDue(ClusterSpec spec, Optional<Duration> within)
      throws InterruptedException {
    return plan(spec, PlanRenewal.Extent.DUE, new DueDate(within));
  }

  /** Plans the renewal of everything that kubeadm made; as {@link #planDue} else. */
  public ReachablePlan planAll(ClusterSpec spec) throws InterruptedException {
    return plan(spec, PlanRenewal.Extent.ALL, DueDate.RULE);
  }

  private ReachablePlan plan(ClusterSpec spec, PlanRenewal.Extent extent, DueDate due)
      throws InterruptedException {
    Map<NodeName, Failure> unreachable = new TreeMap<>();
    Map<NodeName, HostCertificates> seen =
        new ObserveCertificates(hosts, ObserveCertificates.Extent.DISK)
            .all(spec.nodes(), unreachable);
    PlanRenewal.Renewal renewal = PlanRenewal.of(spec, seen, extent, due, clock.instant());
    if (!renewal.problems().isEmpty()) {
      throw new Failure.Refused(
          CertificateError.RENEWAL_NOT_POSSIBLE,
          Message.join("\n", renewal.problems().stream().map(Problem::report).toList()),
          "Nothing was changed. Fix these problems, then run the same command again.");
    }
    List<Phase<Action>> phases = new ArrayList<>(renewal.phases());
    Set<String> ids = renewal.ids();
    if (!ids.isEmpty()) {
      new Observe(hosts, clock)
          .requireManaged(
              spec,
              spec.masters().stream().filter(master -> seen.containsKey(master.name())).toList());
      phases.add(
          new Phase<>(
              VerifyCluster.ID,
              VerifyCluster.TITLE,
              List.of(VerifyCluster.step(StepReason.CLUSTER_CHANGED, ids))));
    }
    return ReachablePlan.of(new Plan<>(phases), unreachable.values());
  }

  public StepRunner<Action> runner(ClusterSpec spec, StopSignal stop) {
    RemoteScripts remote = new RemoteScripts(hosts, stop);

    return (step, progress) ->
        step.action() instanceof CertificateAction action
            ? action.run(spec, remote, progress)
            : VerifyCluster.awaitNow(spec, remote, new Observe(hosts, clock), progress);
  }
}
