package dev.mainstay.cluster.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.model.ClusterSpec;
import org.junit.jupiter.api.Test;

/** When a master renews by itself. Each certificate here has a renewal window of 30 days. */
final class RenewalScriptIT extends ScriptSandbox {
  private static final ClusterSpec SPEC = Fixture.spec(3, 1);

  /**
   * The calls and the recorded result of one check, with an API server certificate that expires in
   * {@code left}.
   */
  private String check(String left, String situation) throws Exception {
    String script = UpkeepFeature.of(SPEC, SPEC.masters().getFirst()).getFirst().content();
    Result result =
        sandbox(
            REAL_CERTIFICATES
                + """
                issue apiserver ca '-340 days' '%s'
                %s
                %s check > /dev/null
                cat /run/calls
                cut -d' ' -f2- /var/lib/mainstay/renewal/last-run
                """
                    .formatted(left, situation, installed(script)));
    assertThat(result.err()).isEmpty();
    return result.out().strip();
  }

  private static String otherMaster(int status) {
    return "listen 127.0.0.12:7444 $'HTTP/1.0 %d x\\r\\n'".formatted(status);
  }

  @Test
  void touchesNothingBeforeTheWindow() throws Exception {
    assertThat(check("31 days", "")).isEqualTo("ok");
  }

  @Test
  void renewsOnlyWhatIsDueAndHoldsTheLockInEtcd() throws Exception {
    assertThat(check("29 days", otherMaster(200)))
        .isEqualTo("etcdctl lock\nkubeadm certs renew apiserver\nok");
  }

  @Test
  void waitsForAnUnhealthyMasterInTheFirstHalfOfTheWindow() throws Exception {
    assertThat(check("16 days", otherMaster(503)))
        .isEqualTo("etcdctl lock\nwaiting the master m2.demo.internal is unhealthy");
    assertThat(check("14 days", otherMaster(503))).endsWith("renew apiserver\nok");
  }

  @Test
  void doesNotWaitForAnUnreachableMaster() throws Exception {
    assertThat(
            check("29 days", "sed s/127.0.0.12/10.77.0.12/ /var/lib/mainstay/hosts > /etc/hosts"))
        .endsWith("renew apiserver\nok");
  }

  @Test
  void needsAQuorumUntilTheLastSixthOfTheWindow() throws Exception {
    assertThat(check("6 days", "touch /run/no-quorum"))
        .endsWith("lock\nwaiting the lock in etcd is not available");
    assertThat(check("4 days", "touch /run/no-quorum"))
        .isEqualTo("kubeadm certs renew apiserver\nok");
    assertThat(check("-9 days", "touch /run/no-quorum"))
        .isEqualTo("kubeadm certs renew apiserver\nok");
  }

  @Test
  void replacesACertificateThatAWrongClockDatedInTheFuture() throws Exception {
    assertThat(check("1 day", "issue apiserver ca '100 days' '465 days'"))
        .isEqualTo("kubeadm certs renew apiserver\nok");
  }

  @Test
  void neverRunsBesideACommand() throws Exception {
    assertThat(check("-1 day", "exec 5> /run/mainstay/run.lock; flock 5"))
        .isEqualTo("waiting a command holds the cluster lock");
  }

  @Test
  void recordsWhyItFailed() throws Exception {
    assertThat(check("9 days", "rm /etc/kubernetes/pki/ca.key"))
        .isEqualTo(
            "failed certificates are due, but the CA key /etc/kubernetes/pki/ca.key is not on this"
                + " master");
    assertThat(check("9 days", "echo true > /run/kubeadm"))
        .endsWith(
            "failed the new certificates failed verification and were not installed:"
                + " apiserver was not renewed");
  }
}
