package dev.mainstay.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.file.ClusterFileText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Settings that the cluster file has for the cluster's components. */
final class ComponentSettingsTest {
  @TempDir Path folder = Path.of("");

  private ClusterFile.Decoded read(String settings) throws IOException {
    Path file = folder.resolve("cluster.yaml");
    Files.writeString(
        file, "name: demo\nkubernetes: 1.36.3\nmasters: {m1: 192.0.2.11}\n" + settings);
    return ClusterFile.read(file, folder);
  }

  private ClusterSpec spec(String settings) throws IOException {
    ClusterFile.Decoded decoded = read(settings);
    assertThat(decoded.problems()).isEmpty();
    return decoded.spec().orElseThrow();
  }

  private List<String> problems(String settings) throws IOException {
    return read(settings).problems().stream().map(Problem::what).toList();
  }

  @Test
  void readsFlagsOfControllers() throws IOException {
    ComponentSettings settings =
        spec("controllerManager: {bind-address: 0.0.0.0, profiling: false}\nscheduler: {}")
            .settings();
    assertThat(settings.controllers())
        .isEqualTo(
            Map.of(Controller.MANAGER, Map.of("bind-address", "0.0.0.0", "profiling", "false")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "scheduler: {--v: 2} | must not start with a dash",
        "scheduler: {bindAddress: 0.0.0.0} | not a valid flag name",
        "scheduler: {leader-elect: false} | set by Mainstay itself",
        "scheduler: {config: scheduler.yaml} | files only for kube-apiserver",
        "scheduler: {v: [2]} | must be text",
        "controllerManager: {cluster-cidr: 10.0.0.0/8} | set by Mainstay itself",
        "controllerManager: {node-cidr-mask-size-ipv4: 23} | set by Mainstay itself",
        "controllerManager: {bind-address: 192.0.2.11} | an address that every master has"
      })
  void refusesFlagsThatAControllerMustNotHave(String line, String problem) throws IOException {
    assertThat(problems(line)).singleElement().asString().contains(problem);
  }

  @Test
  void readsFilesThatFlagsOfTheApiserverName() throws IOException {
    Files.writeString(folder.resolve("audit.yaml"), "kind: Policy\n");
    ComponentSettings settings =
        spec("apiServer: {audit-policy-file: audit.yaml, oidc-ca-file: /etc/ssl/certs/a.pem, v: 3}")
            .settings();
    assertThat(settings.apiServer())
        .isEqualTo(
            Map.of(
                "audit-policy-file",
                "/etc/mainstay/apiserver/audit-policy-file",
                "oidc-ca-file",
                "/etc/ssl/certs/a.pem",
                "v",
                "3"));
    assertThat(settings.apiServerFiles()).isEqualTo(Map.of("audit-policy-file", "kind: Policy\n"));
  }

  @Test
  void refusesAFlagWhoseFileIsMissing() throws IOException {
    assertThat(problems("apiServer: {audit-policy-file: /etc/kubernetes/audit.yaml}"))
        .containsExactly(
            "apiServer.audit-policy-file: /etc/kubernetes/audit.yaml does not exist on this"
                + " machine");
  }

  @Test
  void refusesFilesThatNameFurtherOnes() throws IOException {
    Path file = folder.resolve("admission.yaml");
    String text =
        """
        kind: AdmissionConfiguration
        plugins:
        # path: old.yaml
        - {name: A, path: "a.yaml"}
        - name: B
          path: ""
          configuration: {kubeConfigFile: /etc/kubernetes/pki/b.conf, my-path: /x}
        - name: C
          path: ../c.yaml # comment
        """;
    Files.writeString(file, text);
    assertThat(problems("apiServer: {admission-control-config-file: admission.yaml}"))
        .containsExactly(
            "apiServer.admission-control-config-file: "
                + file
                + ":4: path refers to another file, a.yaml, which Mainstay does not copy to the"
                + " masters",
            "apiServer.admission-control-config-file: "
                + file
                + ":9: path refers to another file, ../c.yaml, which Mainstay does not copy to the"
                + " masters");
    // of requests
    Files.writeString(file, "anonymous: {enabled: true, conditions: [{path: /livez}]}\n");
    assertThat(problems("apiServer: {authentication-config: admission.yaml}")).isEmpty();
  }

  @Test
  void filesAreReadAsEditorsSaveThem() throws IOException {
    Files.writeString(folder.resolve("ca.pem"), "\ufeff-----BEGIN CERTIFICATE-----\r\n");
    assertThat(spec("apiServer: {oidc-ca-file: ca.pem}").settings().apiServerFiles())
        .isEqualTo(Map.of("oidc-ca-file", "-----BEGIN CERTIFICATE-----\r\n"));
  }

  @Test
  void readsTheProxyOfContainerdAndNamesOfTheApi() throws IOException {
    ClusterSpec spec =
        spec(
            """
            containerd: {proxy: {url: "http://proxy.example.com:3128", except: [192.0.2.0/24]}}
            certificates: {certSANs: [k8s.example.com, "*.example.com", 203.0.113.7]}
            network: {dnsDomain: k8s.example}
            kubeProxy: {mode: nftables}
            """);
    assertThat(spec.settings().containerd().proxy())
        .isEqualTo(
            Optional.of(
                new ComponentSettings.Proxy(
                    "http://proxy.example.com:3128", List.of("192.0.2.0/24"))));
    assertThat(spec.certificates().certSANs())
        .containsExactly("k8s.example.com", "*.example.com", "203.0.113.7");
    assertThat(spec.network().dnsDomain()).isEqualTo("k8s.example");
    assertThat(spec.settings().kubeProxy()).isEqualTo(Map.of("mode", "nftables"));
    assertThat(ClusterFile.decode(ClusterFileText.of(spec), folder, folder).spec()).hasValue(spec);
  }

  @Test
  void passwordsInUrlsAreNotRecorded() throws IOException {
    ClusterSpec spec =
        spec(
            """
            containerd:
              proxy: {url: "http://ada:secret@proxy.example.com:3128"}
              registryMirrors: {docker.io: ["https://ada:secret@mirror.example.com/v2/a@b"]}
            """);
    assertThat(spec.settings().containerd().proxy().orElseThrow().url()).contains("ada:secret@");
    assertThat(ClusterFileText.of(spec))
        .contains("http://proxy.example.com:3128", "https://mirror.example.com/v2/a@b")
        .doesNotContain("ada")
        .doesNotContain("secret");
  }

  @Test
  void namesWhatCannotBe() throws IOException {
    assertThat(
            problems(
                """
                containerd: {proxy: {url: "proxy:3128", except: ["a b"]}}
                certificates: {certSANs: ["https://k8s.example.com"]}
                network: {dnsDomain: my_lab}
                """))
        .containsExactlyInAnyOrder(
            "containerd.proxy.url: is not the URL of a proxy",
            "certificates.certSANs[0]: \"https://k8s.example.com\" is not a DNS name or an IP"
                + " address",
            "network.dnsDomain: \"my_lab\" is not a lower-case DNS name");
  }
}
