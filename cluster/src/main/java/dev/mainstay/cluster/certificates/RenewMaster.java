package dev.mainstay.cluster.certificates;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.certificates.CertificateAction.RenewCertificates.Afterwards;
import dev.mainstay.cluster.certificates.CertificateAction.RenewCertificates.Share;
import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Secret;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Renews the certificates of one master, as soon as the other masters in the plan are healthy. The
 * renewal and its verification are in {@code prelude-renew.sh}, which the renewal timer also runs.
 */
record RenewMaster(ClusterSpec spec, RemoteScripts remote) {
  private static final int TRIES = 120;
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final Duration SHORT = Duration.ofSeconds(30);
  private static final Duration RENEWING = Duration.ofMinutes(12);

  boolean renew(CertificateAction.RenewCertificates action, Progress progress)
      throws InterruptedException {
    NodeSpec master = action.node();
    awaitOthers(action, progress);
    progress.at("running kubeadm certs renew");
    remote.feed(
        master,
        "renewing certificates",
        "certificates/renew-certificates",
        Secret.of(KubeadmConfig.ofCluster(spec, master)),
        arguments(action),
        RENEWING);
    return true;
  }

  private static List<String> arguments(CertificateAction.RenewCertificates action) {
    List<String> arguments = new ArrayList<>();
    arguments.add(action.afterwards() == Afterwards.SERVES ? "serve" : "alone");
    if (action.share() == Share.ALL) {
      arguments.add("all");
    } else {
      action.names().stream()
          .filter(name -> !(action.forMoreNames() && name == KubeadmCertificate.APISERVER))
          .forEach(name -> arguments.add(name.word()));
    }
    if (action.forMoreNames()) {
      arguments.add("apiserver-for-more-names");
    }
    return arguments;
  }

  private void awaitOthers(CertificateAction.RenewCertificates action, Progress progress)
      throws InterruptedException {
    List<String> silent = List.of();
    for (int tries = 0; tries < TRIES; tries++) {
      silent =
          FanOut.present(
              action.gate(),
              other -> remote.whyUnhealthy(other, "certificates/master-serves", 1, SHORT));
      if (silent.isEmpty()) {
        return;
      }
      progress.at("waiting for " + String.join(", ", silent));
      Thread.sleep(PAUSE);
    }
    throw new Failure.Refused(
        CertificateError.RENEWAL_QUORUM_AT_RISK,
        "the certificates of "
            + action.node().name()
            + " were not renewed, because other masters are unhealthy and etcd could lose its"
            + " quorum\n"
            + String.join("\n", silent),
        Message.of(
            "Run %s and repair these masters, then run the same command again.",
            mainstay("status")));
  }
}
