package dev.mainstay.cluster.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.fixture.FakeError;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Golden;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.Secret;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class KubeconfigTest {
  private static final ClusterSpec SPEC = Fixture.spec(2, 1);

  private static final String ADMIN_CONF =
      """
      clusters:
      - cluster:
          certificate-authority-data: Q0E=
          server: https://api.demo.internal:7443
      users:
      - name: kubernetes-admin
        user:
          client-certificate-data: Q0VSVA==
          client-key-data: S0VZ
      """;

  private final FakeHosts hosts = new FakeHosts();

  /** Credentials of {@code person}, from the second master. */
  static Credentials credentials(Optional<UserIdentity> person) {
    return new Credentials(person, new NodeName("m2"), "Q0E=", "Q0VSVA==", Secret.of("S0VZ"));
  }

  private static String authorityId(String authority) {
    return new Credentials(
            Optional.empty(),
            new NodeName("m1"),
            Credentials.base64(authority),
            "Q0VSVA==",
            Secret.of("S0VZ"))
        .authorityId();
  }

  @Test
  void anAuthorityIsKnownByItsFirstCertificateAlone() {
    String der = "a certificate of more than sixty-four bytes, so that it takes two lines of PEM";
    String plain =
        """
        -----BEGIN CERTIFICATE-----
        %s
        -----END CERTIFICATE-----
        """
            .formatted(Credentials.base64(der).replaceFirst("^.{64}", "$0\n"));
    // as it is in people's kubeconfigs since the first version: of kubeadm's own text in base64
    assertThat(authorityId(plain)).isEqualTo("sha256:8a17dd4c2bf391cb");
    assertThat(authorityId("Certificate:\n    Version: 3 (0x2)\n" + plain))
        .isEqualTo(authorityId(plain));
    assertThat(authorityId(plain.replace("\n", "\r\n"))).isEqualTo(authorityId(plain));
    assertThat(authorityId(plain + plain.replace("Y", "Z"))).isEqualTo(authorityId(plain));
    assertThat(authorityId(plain.replace("Y", "Z"))).isNotEqualTo(authorityId(plain));
  }

  @Test
  void theExternalEndpointOrElseTheVirtualIpIsTheCurrentContext() {
    String file =
        "name: demo\nkubernetes: 1.36.3\nmasters: {m2: 192.0.2.12}\nvirtualIP: 192.0.2.10\n";
    Kubeconfig virtual = export(file);
    assertThat(virtual.currentContext()).isEqualTo("demo-vip");
    assertThat(virtual.text()).contains("server: https://192.0.2.10:6443");
    Kubeconfig both = export(file + "externalEndpoint: k8s.example.com:443\n");
    assertThat(both.currentContext()).isEqualTo("demo-external");
    assertThat(both.contexts()).containsExactly("demo-external", "demo-vip", "demo-m2", "demo");
    assertThat(both.text()).contains("server: https://k8s.example.com:443");
    assertThat(export(file.replace("m2", "vip")).contexts())
        .containsExactly("demo.vip", "demo-vip", "demo");
  }

  private static Kubeconfig export(String file) {
    ClusterSpec spec =
        ClusterFile.decode(file, Path.of("cluster.yaml"), Path.of("/")).spec().orElseThrow();
    return ExportKubeconfig.export(spec, credentials(Optional.empty()));
  }

  @Test
  void aKubeconfigHasEveryMasterAndTheEndpoint() throws Exception {
    hosts.cut("m1", new Failure.Unreachable(FakeError.HOST_DOWN, "m1 is off", "", true));
    hosts.answer("access/admin-conf", new Output(0, ADMIN_CONF, ""));
    Credentials administrator = new ExportKubeconfig(hosts).administrator(SPEC);
    assertThat(administrator.toString()).doesNotContain("S0VZ");
    Kubeconfig kubeconfig = ExportKubeconfig.export(SPEC, administrator);
    assertThat(kubeconfig).hasToString("***");
    Golden.check("kubeconfig.yaml", kubeconfig.text());
  }

  @Test
  void aPersonsNamesDoNotClashWithThoseOfOthers() {
    Kubeconfig kubeconfig =
        ExportKubeconfig.export(
            SPEC, credentials(Optional.of(new UserIdentity("alice", List.of("developers")))));
    Golden.check("kubeconfig-alice.yaml", kubeconfig.text());
    assertThat(kubeconfig.currentContext()).isEqualTo("alice@demo-m2");
  }

  @Test
  void aKubeconfigNeedsOneMaster() {
    hosts.cut("m1", new Failure.Unreachable(FakeError.HOST_DOWN, "m1 is off", "", true));
    hosts.answer("access/admin-conf", new Output(1, "", "cat: no such file"));
    assertThatThrownBy(() -> new ExportKubeconfig(hosts).administrator(SPEC))
        .isInstanceOf(Failure.Failed.class)
        .hasMessageContaining("m1 is off")
        .hasMessageContaining("m2 (10.77.0.12): reading admin.conf failed: cat: no such file");
  }

  @Test
  void aMasterThatHangsOrHasATornFileIsPassedOver() throws Exception {
    hosts.answer(
        "access/admin-conf",
        ran -> {
          if (ran.node().equals("m1")) {
            throw new Failure.Failed(FakeError.COMMAND_TIMEOUT, "m1: not done within 5 s", "");
          }
          return new Output(0, ran.node().equals("m2") ? "apiVersion: v1\n" : ADMIN_CONF, "");
        });
    assertThat(new ExportKubeconfig(hosts).administrator(Fixture.spec(3, 0)).from())
        .hasToString("m3");
  }

  @Test
  void aClusterWithNoMasterInReachIsUnreachable() {
    for (String master : List.of("m1", "m2")) {
      hosts.cut(master, new Failure.Unreachable(FakeError.HOST_DOWN, master + " is off", "", true));
    }
    assertThatThrownBy(() -> new ExportKubeconfig(hosts).administrator(SPEC))
        .isInstanceOf(Failure.Unreachable.class);
  }
}
