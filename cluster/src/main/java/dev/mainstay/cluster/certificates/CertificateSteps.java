package dev.mainstay.cluster.certificates;

import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.ClusterSpec;

/** Renews certificates of masters and kubelets. */
public final class CertificateSteps {
  private final RenewMaster renewMaster;
  private final RenewKubelet renewKubelet;
  private final RepairCertificates repairs;
  private final RecoveryTokens tokens;

  public CertificateSteps(ClusterSpec spec, RemoteScripts remote) {
    this.renewMaster = new RenewMaster(spec, remote);
    this.renewKubelet = new RenewKubelet(spec, remote);
    this.tokens = new RecoveryTokens(spec, remote);
    this.repairs = new RepairCertificates(spec, remote);
  }

  /** Carries {@code action} out. */
  public boolean run(CertificateAction action, Progress progress) throws InterruptedException {
    return switch (action) {
      case CertificateAction.RenewCertificates renewal -> renewMaster.renew(renewal, progress);
      case CertificateAction.IssueRecoveryTokens issue -> tokens.issue(issue);
      case CertificateAction.Repair repair -> repairs.repair(repair);
      case CertificateAction.RenewKubelet renewal -> renewKubelet.renew(renewal, progress);
    };
  }
}
