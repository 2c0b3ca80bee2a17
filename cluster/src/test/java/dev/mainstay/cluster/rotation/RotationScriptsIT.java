package dev.mainstay.cluster.rotation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.rotation.RotationRequest.Goal;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The CAs that a rotation generates, and the states that it refuses. */
final class RotationScriptsIT extends ScriptSandbox {
  private static final ClusterSpec SPEC = Fixture.spec(1, 0);

  @Test
  void aClientThatTrustsOnlyTheOldCaAcceptsTheNewOneThroughTheCrossCertificate() throws Exception {
    Result result =
        sandbox(
            REAL_CERTIFICATES
                + """
                %1$s 86400 yes
                cd /var/lib/mainstay/ca-rotation
                cp new/ca.crt /run/first
                %1$s 86400 yes
                cmp new/ca.crt /run/first
                stat -c %%a . new/ca.key new/etcd/ca.key new/front-proxy-ca.key new/sa.key | xargs
                cp new/ca.{crt,key} /etc/kubernetes/pki
                issue apiserver ca -1hour 1hour
                leaf=/etc/kubernetes/pki/apiserver.crt
                openssl verify -x509_strict -CAfile new/ca.crt new/ca.crt > /dev/null; echo $?
                openssl verify -CAfile old/ca.crt -untrusted new/cross-ca.pem $leaf > /dev/null; echo $?
                openssl verify -CAfile old/ca.crt $leaf > /dev/null 2>&1; echo $?
                """
                    .formatted(script("rotation/generate")));
    assertThat(result).isEqualTo(new Result("700 600 600 600 600\n0\n0\n2\n", ""));
  }

  @Test
  void aKubeletGetsNoServingCertificateForOneThatItSignedItself() throws Exception {
    Result result =
        sandbox(
            REAL_CERTIFICATES
                + """
                request /run/key /O=system:nodes/CN=system:node:w1 subjectAltName=DNS:w1,IP:fd00::21 > /run/request
                sign() {
                  openssl x509 -req -in /run/request -copy_extensions copy "$@" 2> /dev/null | base64 -w0 > /run/old
                  %s "$(sha256sum < /run/old | cut -c1-64)" w1 < /run/old
                }
                cd /etc/kubernetes/pki
                sign -CA ca.crt -CAkey ca.key | base64 -d > /run/pair
                openssl x509 -in /run/pair -noout -ext subjectAltName | tail -n 1
                cmp <(openssl x509 -in /run/pair -noout -pubkey) <(openssl pkey -in /run/pair -pubout)
                sign -signkey /run/key; echo $?
                """
                    .formatted(script("rotation/sign-server")));
    assertThat(result.out()).isEqualTo("    DNS:w1, IP Address:FD00:0:0:0:0:0:0:21\n1\n");
    assertThat(result.err())
        .startsWith("the kubelet's serving certificate on w1 was not issued by the cluster");
  }

  private void check(String situation, Goal goal, boolean serviceAccountKey) throws Exception {
    String output =
        sandbox(
                REAL_CERTIFICATES
                    + "echo id > /etc/machine-id; sed -i '/ [mw][12]$/{/ m1$/!d}'"
                    + " /var/lib/mainstay/hosts\n"
                    + situation
                    + "\n"
                    + script("rotation/look")
                    + " -")
            .out();
    RotationGuard.check(
        SPEC,
        Map.of(new NodeName("m1"), NodeRotation.parse(output)),
        new RotationRequest(goal, serviceAccountKey),
        Instant.now());
  }

  @Test
  void refusesAnExternalAnIntermediateAndAnExpiredCa() throws Exception {
    check("", Goal.FINISH, false);
    assertThatThrownBy(() -> check("rm /etc/kubernetes/pki/ca.key", Goal.FINISH, false))
        .hasMessageContaining("m1 is missing /etc/kubernetes/pki/ca.key");
    assertThatThrownBy(
            () -> check("issue ca etcd/ca -1day 1day basicConstraints=CA:TRUE", Goal.FINISH, false))
        .hasMessageContaining("intermediate CA");
    assertThatThrownBy(
            () -> check("issue ca ca -2day -1day basicConstraints=CA:TRUE", Goal.FINISH, false))
        .hasMessageContaining("already expired");
  }

  @Test
  void refusesAClusterFileThatOmitsANode() {
    assertThatThrownBy(() -> check("cp /etc/hosts /var/lib/mainstay/hosts", Goal.FINISH, false))
        .hasMessageContaining("omits m2.demo.internal, w1.demo.internal");
  }

  @Test
  void refusesALateRollbackAndALateRequestForTheServiceAccountKey() throws Exception {
    String started = script("rotation/generate") + " 86400 no\n";
    check(started, Goal.ROLL_BACK, false);
    assertThatThrownBy(() ->
            check(
                started + "echo to-new > /var/lib/mainstay/ca-rotation/trust",
                Goal.ROLL_BACK,
                false))
        .hasMessageContaining("cannot be rolled back");
    assertThatThrownBy(() -> check(started, Goal.FINISH, true))
        .hasMessageContaining("does not include the service account key");
  }
}
