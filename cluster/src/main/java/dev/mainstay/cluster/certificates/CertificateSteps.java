package dev.mainstay.cluster.certificates;

import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.ClusterSpec;
import java.time.Clock;

/** Renews certificates of masters and kubelets. */
public final class CertificateSteps {
  private final RenewMaster renewMaster;
  private final RenewKubelet renewKubelet;
  private final RepairCertificates repairs;
  private final RecoveryTokens tokens;
  private final ApproveServingRequests approvals;

  public CertificateSteps(ClusterSpec spec, RemoteScripts remote, Clock clock) {
    this.renewMaster = new RenewMaster(spec, remote);
    this.renewKubelet = new RenewKubelet(spec, remote);
    this.tokens = new RecoveryTokens(spec, remote);
    this.repairs = new RepairCertificates(spec, remote);
    this.approvals = new ApproveServingRequests(spec, remote, clock);
  }

  /** Carries {@code action} out. */
  public boolean run(Action.OfCertificates action, Progress progress) throws InterruptedException {
    return switch ((CertificateAction) action) {
      case CertificateAction.RenewCertificates renewal -> renewMaster.renew(renewal, progress);
      case CertificateAction.IssueRecoveryTokens issue -> tokens.issue(issue);
      case CertificateAction.Repair repair -> repairs.repair(repair);
      case CertificateAction.ApproveRequests approval -> approvals.approve(approval, progress);
      case CertificateAction.RenewKubelet renewal -> renewKubelet.renew(renewal, progress);
    };
  }
}
