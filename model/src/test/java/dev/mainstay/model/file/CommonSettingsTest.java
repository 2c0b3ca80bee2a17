package dev.mainstay.model.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.Problem;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Settings that users bring along from other installers. */
final class CommonSettingsTest {
  private static List<Problem> problems(String keys) {
    Path file = Path.of("cluster.yaml");
    return ClusterFile.decode(
            "name: a\nkubernetes: 1.36.8\nmasters: {m1: 192.0.2.1}\n" + keys, file, file)
        .problems();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "domain: lan",
        "network: {firewall: false}",
        "network: {firewall: {allow: [203.0.113.7, '2001:db8::/32']}}",
        "host: {files: {/var/lib/kubelet/seccomp/profiles/audit.json: audit.json}}",
        "host: {files: {/var/lib/kubelet/config.json: logins.json}}",
        "kubelet: {containerRuntimeEndpoint: 'unix:///var/run/containerd/containerd.sock'}",
        "apiServer: {service-node-port-range: 20000-32767}"
      })
  void accepts(String keys) {
    assertThat(problems(keys)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          domain: localhost | true | cannot be the DNS domain
          kubelet: {containerRuntimeEndpoint: "unix:///run/crio/crio.sock"} | true | only the containerd
          workers: {w1: {address: 192.0.2.2, kubelet: {containerRuntimeEndpoint: /run/cri-dockerd.sock}}} | true | only the containerd
          apiServer: {service-node-port-range: 80-32767} | false | 2379, 2380, 2381, 6443
          apiServer: {service-node-port-range: 6000+500} | false | use: 6443
          host: {files: {/var/lib/kubelet/config.yaml: a}} | true | key `kubelet`
          host: {files: {/var/lib/kubelet/pki/a.pem: a}} | true | another path
          network: {firewall: [203.0.113.7]} | true | {allow: [
          network: {firewall: {enabled: false}} | true | `firewall: false`
          network: {firewall: {allow: [0.0.0.0/0]}} | false | to everyone
          network: {firewall: maybe} | true | true or false
          network: {firewall: {allow: [203.0.113.7/24]}} | true | without host bits
          network: {firewall: {allow: ["10.0.0.0/8 accept; flush ruleset"]}} | true | not an IP address
          ssh: {password: hunter2} | true | ssh-copy-id
          workers: {w1: {address: 192.0.2.2, password: hunter2}} | true | ssh-copy-id
          ssh: {sudoPassword: hunter2} | true | MAINSTAY_SUDO_PASSWORD
          ssh: {insecureSkipVerify: true} | true | hostKey
          containerd: {registries: {r.test: {insecureSkipVerify: true}}} | true | Set `ca`
          containerd: {skip_verify: true} | true | containerd.registries.HOST.ca
          """)
  void explains(String keys, boolean isError, String text) {
    assertThat(problems(keys))
        .singleElement()
        .satisfies(problem -> {
          assertThat(problem.isError()).isEqualTo(isError);
          assertThat(problem.what() + problem.advice()).contains(text).doesNotContain("hunter2");
        });
  }

  @Test
  void aSecretVariableIsRefusedWithoutQuotingIt() {
    String text =
        """
        name: demo
        kubernetes: 1.36.3
        masters: {m1: 192.0.2.11}
        staticPods: {etcd: {env: [{name: AWS_SECRET_ACCESS_KEY, value: hunter2}]}}\
        """;
    assertThat(
            ClusterFile.decode(text, Path.of("cluster.yaml"), Path.of("/")).problems().toString())
        .contains("looks like a secret")
        .doesNotContain("hunter2");
  }
}
