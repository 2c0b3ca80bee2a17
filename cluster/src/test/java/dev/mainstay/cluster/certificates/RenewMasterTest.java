package dev.mainstay.cluster.certificates;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Output;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What a renewal sends to each host, and how it handles the response. */
final class RenewMasterTest {
  private static final ClusterSpec SPEC = Fixture.spec(3, 1);
  private static final List<KubeadmCertificate> API = List.of(KubeadmCertificate.APISERVER);

  private final FakeHosts hosts = new FakeHosts();

  private static NodeSpec node(String name) {
    return Fixture.node(SPEC, name);
  }

  private void renew(CertificateAction.RenewCertificates.Share share, List<NodeSpec> gate)
      throws InterruptedException {
    new RenewMaster(SPEC, new RemoteScripts(hosts))
        .renew(
            new CertificateAction.RenewCertificates(
                node("m2"),
                API,
                false,
                share,
                gate,
                CertificateAction.RenewCertificates.Afterwards.SERVES),
            said -> {});
  }

  @Test
  void theOthersAreAskedFirst() throws Exception {
    renew(CertificateAction.RenewCertificates.Share.SOME, List.of(node("m1"), node("m3")));
    assertThat(hosts.scripts().subList(0, 2))
        .containsExactlyInAnyOrder(
            "m1 certificates/master-serves", "m3 certificates/master-serves");
    FakeHosts.Ran ran = hosts.ran.getLast();
    assertThat(ran.node() + " " + ran.script()).isEqualTo("m2 certificates/renew-certificates");
    assertThat(ran.stdin()).contains("kind: ClusterConfiguration", "ECDSA-P256");
    assertThat(ran.arguments()).containsExactly(HostFile.sha256(ran.stdin()), "serve", "apiserver");
  }

  @Test
  void allAtOnceIsOneWordToKubeadm() throws Exception {
    renew(CertificateAction.RenewCertificates.Share.ALL, List.of());
    assertThat(hosts.ran.getLast().arguments().subList(1, 3)).containsExactly("serve", "all");
  }

  @Test
  void whatKubeadmSaidIsTheFailure() {
    hosts.answer("certificates/renew-certificates", new Output(1, "", "error: no such thing\n"));
    assertThatThrownBy(() -> renew(CertificateAction.RenewCertificates.Share.SOME, List.of()))
        .isInstanceOf(Failure.Failed.class)
        .hasMessageContaining("m2 (10.77.0.12): renewing certificates failed: error: no such");
  }

  @Test
  void aKubeletsKeyIsSecretAndGoesByStandardInput() throws Exception {
    String pair = Base64.getEncoder().encodeToString("KEY".getBytes(StandardCharsets.UTF_8));
    hosts.answer("certificates/sign-kubelet", new Output(0, pair, ""));
    new KubeletRenewal(Fixture.withValidity(SPEC, Duration.ofDays(500)), new RemoteScripts(hosts))
        .renew(
            new CertificateAction.RenewKubelet(
                node("w1"), Optional.of(node("m1")), List.of(KubeletCertificate.CLIENT)),
            said -> {});
    assertThat(hosts.scripts())
        .containsExactly("m1 certificates/sign-kubelet", "w1 certificates/renew-kubelet");
    assertThat(hosts.ran.getFirst().arguments().subList(1, 3))
        .containsExactly("w1.demo.internal", "8760h");
    FakeHosts.Ran ran = hosts.ran.getLast();
    assertThat(ran.stdin()).isEqualTo(pair);
    assertThat(ran.arguments()).containsExactly(HostFile.sha256(pair), "client");
  }

  @Test
  void aKubeletThatSignsForItselfNeedsNoMaster() throws Exception {
    new KubeletRenewal(SPEC, new RemoteScripts(hosts))
        .renew(
            new CertificateAction.RenewKubelet(
                node("w1"), Optional.empty(), List.of(KubeletCertificate.SERVER)),
            said -> {});
    assertThat(hosts.scripts()).containsExactly("w1 certificates/renew-kubelet");
  }
}
