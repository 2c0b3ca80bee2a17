package dev.mainstay.cluster.certificates;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.certificates.CertificateAction.RenewCertificates.Afterwards;
import dev.mainstay.cluster.certificates.CertificateAction.RenewCertificates.Share;
import dev.mainstay.cluster.etcd.members.Quorum;
import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.FanOut;
import dev.mainstay.engine.Wait;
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
  private static final Duration GATE = Duration.ofSeconds(90);
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final Duration SHORT = Duration.ofSeconds(30);
  private static final Duration RENEWING = Duration.ofMinutes(12);

  void renew(CertificateAction.RenewCertificates action, Progress progress)
      throws InterruptedException {
    NodeSpec master = action.node();
    awaitOthers(master, action.gate(), progress);
    progress.at("running kubeadm certs renew");
    remote.feed(
        master,
        "renewing certificates",
        "certificates/renew-certificates",
        Secret.of(KubeadmConfig.ofCluster(spec, master)),
        arguments(action),
        RENEWING);
  }

  /**
   * A master that still serves or votes restarts only while enough others do. Any other one has
   * nothing to wait for, and the others may need it.
   */
  void restart(CertificateAction.Restart action, Progress progress) throws InterruptedException {
    int quorum = Quorum.of(action.members());
    int needed = action.members() <= 2 ? 0 : action.components().contains("etcd") ? quorum : 1;
    int healthy =
        remote
            .waitUpTo(GATE)
            .every(PAUSE)
            .reporting(why -> progress.at("waiting for " + why.replace("\n", ", ")))
            .<Integer>until(() -> {
              List<String> unhealthy = unhealthy(action.others());
              int count = action.others().size() - unhealthy.size();
              return count >= needed
                      || (!unhealthy(List.of(action.node())).isEmpty()
                          && (count == 0 || !hasNeededVote(action)))
                  ? Wait.done(count)
                  : Wait.pending(String.join("\n", unhealthy));
            })
            .orThrow(why -> refusal(action.node().name() + " was not restarted", why));
    progress.at("restarting the control plane");
    List<String> arguments = new ArrayList<>(List.of(healthy + 1 >= quorum ? "serve" : "alone"));
    arguments.addAll(action.components());
    remote.run(
        action.node(), "restarting the control plane", "certificates/restart", arguments, RENEWING);
  }

  /** An etcd member that has lost its certificates still votes over its open connections. */
  private boolean hasNeededVote(CertificateAction.Restart action) throws InterruptedException {
    return voters(List.of(action.node())) == 1
        && voters(action.others()) < Quorum.of(action.members());
  }

  private int voters(List<NodeSpec> masters) throws InterruptedException {
    return masters.size()
        - FanOut.present(
                masters, master -> remote.whyUnhealthy(master, "nodes/join/is-voter", 1, SHORT))
            .size();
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

  private void awaitOthers(NodeSpec master, List<NodeSpec> others, Progress progress)
      throws InterruptedException {
    remote
        .waitUpTo(GATE)
        .every(PAUSE)
        .reporting(why -> progress.at("waiting for " + why.replace("\n", ", ")))
        .<Boolean>until(() -> {
          List<String> unhealthy = unhealthy(others);
          return unhealthy.isEmpty() ? Wait.done() : Wait.pending(String.join("\n", unhealthy));
        })
        .orThrow(why -> refusal("the certificates of " + master.name() + " were not renewed", why));
  }

  private List<String> unhealthy(List<NodeSpec> masters) throws InterruptedException {
    return FanOut.present(
        masters, master -> remote.whyUnhealthy(master, "certificates/master-serves", 1, SHORT));
  }

  private static Failure refusal(String what, String why) {
    return new Failure.Refused(
        CertificateError.RENEWAL_QUORUM_AT_RISK,
        what + ", because other masters are unhealthy and etcd could lose its quorum\n" + why,
        Message.of(
            "Run %s and repair these masters, then run the same command again.",
            mainstay("status")));
  }
}
