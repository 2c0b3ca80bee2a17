package dev.mainstay.cluster.certificates;

import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Secret;
import java.time.Duration;
import java.util.List;

/**
 * Gives a kubelet the certificates that it could not renew itself. A master signs them directly
 * with its CA key. TLS bootstrapping cannot be used, because it needs the API and
 * kube-controller-manager, which may in turn need this kubelet to start.
 */
record KubeletRenewal(ClusterSpec spec, RemoteScripts remote) {
  private static final Duration DEADLINE = Duration.ofMinutes(12);

  void renew(CertificateAction.RenewKubelet action, Progress progress) throws InterruptedException {
    NodeSpec node = action.node();
    Secret pair = Secret.of("");
    if (action.overdue().contains(KubeletCertificate.CLIENT)) {
      NodeSpec signer =
          action
              .signer()
              .orElseThrow(() ->
                  new Failure.Failed(
                      CertificateError.CA_KEY_MISSING,
                      node.name() + ": no master can sign a certificate for this kubelet",
                      "Run the same command again."));
      progress.at("signing the certificate on " + signer.name());
      pair = sign(node, signer);
    }
    progress.at("restarting the kubelet");
    remote.feed(
        node,
        "renewing the kubelet's certificates",
        "certificates/renew-kubelet",
        pair,
        action.overdue().stream().map(KubeletCertificate::word).toList(),
        DEADLINE);
  }

  private Secret sign(NodeSpec node, NodeSpec signer) throws InterruptedException {

    return Secret.of(
        remote.feed(
            signer,
            "signing a kubelet certificate for " + node.name(),
            "certificates/sign-kubelet",
            Secret.of(KubeadmConfig.ofCluster(spec, signer)),
            List.of(
                spec.kubernetesName(node).value(),
                GoDuration.text(spec.certificates().kubeletValidity())),
            DEADLINE));
  }
}
