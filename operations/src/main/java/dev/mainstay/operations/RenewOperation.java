package dev.mainstay.operations;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.certificates.RenewCertificates;
import dev.mainstay.cluster.plan.ReachablePlan;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.Message;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.PreparedPlan;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.SinglePlanOperation;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.Optional;

/** Renews certificates, on one master at a time. It works even if the API is down. */
public final class RenewOperation extends SinglePlanOperation {
  private final boolean all;
  private final Optional<Duration> within;

  private RenewOperation(ManagedCluster cluster, boolean all, Optional<Duration> within) {
    super(cluster, "certs renew");
    this.all = all;
    this.within = within;
  }

  /** Renews the certificates that expire {@code within} that time, or else those that are due. */
  public static RenewOperation due(ManagedCluster cluster, Optional<Duration> within) {
    return new RenewOperation(cluster, false, within);
  }

  /** Renews every certificate that kubeadm issued. */
  public static RenewOperation all(ManagedCluster cluster) {
    return new RenewOperation(cluster, true, Optional.empty());
  }

  @Override
  protected PreparedPlan prepare(ManagedCluster cluster, Hosts hosts) throws InterruptedException {
    RenewCertificates renew = new RenewCertificates(hosts, cluster.clock());
    ReachablePlan renewal =
        all ? renew.planAll(cluster.spec()) : renew.planDue(cluster.spec(), within);
    Proposal.Wording wording =
        new Proposal.Wording(
            Message.of(
                "Nothing to do. No certificate%s is due for renewal.",
                renewal.unreachable().isEmpty() ? "" : " on the reachable hosts"),
            Message.of(
                "The certificates are renewed and in use. Kubeconfigs that you exported earlier"
                    + " still contain the old certificate. Run %s to export a new kubeconfig.",
                mainstay("kubeconfig --out FILE")),
            mainstay(
                "certs renew"
                    + (all
                        ? " --all"
                        : within.map(time -> " --within " + GoDuration.text(time)).orElse(""))));
    return PreparedPlan.running(
        new Proposal(cluster.spec(), renewal.plan(), renewal.unreachable(), wording),
        stop -> renew.runner(cluster.spec(), stop));
  }
}
