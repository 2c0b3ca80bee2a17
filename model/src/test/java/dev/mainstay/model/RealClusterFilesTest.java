package dev.mainstay.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.ClusterFile.Decoded;
import dev.mainstay.model.file.ClusterFileText;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files as written by users of other installers, and files that exceed the limits. */
final class RealClusterFilesTest {
  private static final String HEAD = "name: demo\nkubernetes: 1.36.3\n";
  private static final String BASE = HEAD + "masters: {m1: 192.0.2.11}\n";

  @TempDir Path folder = Path.of("");

  private Decoded read(String text) throws IOException {
    return ClusterFile.read(Files.writeString(folder.resolve("cluster.yaml"), text), folder);
  }

  private String onlyError(String text) throws IOException {
    Decoded decoded = read(text);
    assertThat(decoded.spec()).isEmpty();
    assertThat(decoded.problems()).hasSize(1);
    return decoded.problems().getFirst().toString();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "certificates: {certSANs: [pi-1]}",
        "network: {dnsDomain: lab}",
        "network: {plugin: none, pods: 10.244.0.0/24}",
        "network: {mtu: 1400}",
        "certificates: {caValidity: 876000h}"
      })
  void accepts(String line) throws IOException {
    Decoded decoded = read(BASE + line);
    assertThat(decoded.problems()).isEmpty();
    String stored = ClusterFileText.of(decoded.spec().orElseThrow());
    assertThat(ClusterFile.decodeStored(stored, folder.resolve("stored"), folder))
        .isEqualTo(decoded.spec());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "containerd: {proxy: {url: 'ann:sesame@proxy:3128'}}",
        "containerd: {registryMirrors: {docker.io: ['ann:sesame@mirror']}}"
      })
  void doesNotRepeatThePasswordOfAMalformedUrl(String line) throws IOException {
    assertThat(onlyError(BASE + line)).contains("is not the URL").doesNotContain("sesame");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          apiServer: {extraArgs: {v: 2}} | put the flags directly under the component
          scheduler: {extraArgs: [{name: v, value: 2}]} | put the flags directly under the component
          apiServer: {certSANs: [k8s.example.com]} | Move the list to `certificates.certSANs`.
          apiServer: {feature-gates: {A: true}} | as on the command line
          controllerManager: {controllers: [a, b]} | as on the command line
          workers: {w1.example.com: 192.0.2.21} | a node name must not contain dots
          """)
  void explainsTheFormsOfOtherInstallers(String line, String expected) throws IOException {
    assertThat(onlyError(BASE + line)).contains(expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "kubelet: {cgroupDriver: systemd, clusterDomain: cluster.local}",
        "kubelet: {apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration}",
        "kubelet: {staticPodPath: /etc/kubernetes/manifests/}",
        "kubeProxy: {clusterCIDR: 10.244.0.0/16, hostnameOverride: ''}",
        "kubeProxy: {clientConnection: {kubeconfig: /var/lib/kube-proxy/kubeconfig.conf}}",
        "apiServer: {secure-port: 6443, bind-address: 0.0.0.0}",
        "apiServer: {client-ca-file: /etc/kubernetes/pki/ca.crt}",
        "controllerManager: {allocate-node-cidrs: true, node-cidr-mask-size: 24, cluster-name:"
            + " demo}",
        "scheduler: {leader-elect: true, secure-port: 10259}",
        "etcd: {flags: {data-dir: /var/lib/etcd, client-cert-auth: true}}"
      })
  void repeatingAValueOfMainstaysChangesNothing(String line) throws IOException {
    assertThat(read(BASE + line)).isEqualTo(read(BASE));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "certificates: {validity: 1752000h} | the limit of 100 years",
        "etcd: {backup: {every: 99999999999d}} | the limit of 100 years",
        "kubelet: {cgroupDriver: cgroupfs} | use Mainstay's value: systemd",
        "scheduler: {secure-port: 10257} | use Mainstay's value: 10259",
        "network: {pods: 10.244.0.0/24} | flannel requires room for four nodes",
        "network: {plugin: none, pods: 10.244.0.0/26} | kubeadm requires room for one node's /24",
        "network: {plugin: none, manifests: [no.yaml]} | 4:37  network.manifests[0]:",
        "network: {manifests: [cluster.yaml]} | Move these manifests to `addons`",
        "network: {pods: 10.244.0.0/11} | Use 10.224.0.0/11.",
        "--- {name: other} | a second YAML document",
        "network: {mtu: 100} | from 576 to 65535",
        "network: {podSubnet: 10.244.0.0/16} | did you mean \"pods\"?",
        "controlPlane: {} | did you mean \"masters\"?",
        "workers: [192.0.2.1, 192.0.2.2] | `workers: {w1: 192.0.2.1, w2: 192.0.2.2}`",
        "workers: [{name: a, address: 192.0.2.1}] | `workers: {a: 192.0.2.1}`",
        "workers: {w1: ops@w1.example.com} | Remove the user from the address, and specify it in"
            + " ssh.user.",
        "workers: {w1: 'w1.example.com:22'} | Remove the port from the address, and specify it in"
            + " ssh.port.",
        "workers: {w1: '$(reboot)'} | is not an IP address or a host name",
        "ssh: {address: 192.0.2.1} | can only be set on an individual node",
        "ssh: {key: \"a\\0b\"} | contains a NUL character",
        "etcd: {flags: {listen-metrics-urls: 'http://192.0.2.11:2381'}} | that every master has",
        "etcd: {flags: {listen-metrics-urls: 'https://0.0.0.0:2381'}} | port 2381 cannot serve"
            + " HTTPS, because health checks use plain HTTP",
        "etcd: {flags: {listen-metrics-urls: 'http://0.0.0.0:2379'}} | is reserved for another"
            + " component"
      })
  void refuses(String line, String message) throws IOException {
    assertThat(onlyError(BASE + line)).contains(message);
  }

  @Test
  void namesTheSuffixOfAVersion() throws IOException {
    assertThat(onlyError(BASE.replace("1.36.3", "v1.35.0+k3s3")))
        .contains("has the suffix \"+k3s3\"", "Remove the suffix: 1.35.0.");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "http://0.0.0.0:2381 | http://0.0.0.0:2381",
        "http://127.0.0.1:2381,http://[::]:2381 | http://0.0.0.0:2381",
        "http://0.0.0.0:2382 | http://127.0.0.1:2381,http://0.0.0.0:2382",
        "https://0.0.0.0:9379, http://localhost:2381 | http://127.0.0.1:2381,https://0.0.0.0:9379"
      })
  void etcdKeepsServingHealthChecksOnLoopback(String written, String used) throws IOException {
    ClusterSpec spec =
        read(BASE + "etcd: {flags: {listen-metrics-urls: '" + written + "'}}").spec().orElseThrow();
    assertThat(spec.settings().etcd()).containsEntry("listen-metrics-urls", used);
  }

  @Test
  void reportsErrorsInLineOrder() throws IOException {
    String text =
        "etcd: {a: 1}\nnetwork: {mtu: x}\nupgrade: 3\nmasters: {M: 1}\nname: B\nkubernetes: 1";
    assertThat(read(text).problems())
        .extracting(problem -> problem.where().split(":", -1)[1])
        .containsExactly("1", "2", "3", "4", "5", "6");
  }

  private static String workers(int count, String login) {
    return IntStream.range(0, count)
        .mapToObj(i ->
            "  w%d: {address: 172.16.%d.%d, ssh: %s}\n".formatted(i, i / 250, i % 250 + 1, login))
        .collect(Collectors.joining("", "workers:\n", ""));
  }

  @Test
  void readsTheLargestClusterWithAnAliasOnEveryNode() throws IOException {
    String network = "network: {pods: 10.128.0.0/10}\nssh: &login {user: ops}\n";
    Decoded decoded = read(BASE + network + workers(4999, "*login"));
    assertThat(decoded.problems()).isEmpty();
    assertThat(decoded.spec().orElseThrow().nodes()).hasSize(5000);
  }

  @Test
  void warnsWhereTheDefaultPodNetworkIsTooSmall() throws IOException {
    assertThat(read(BASE + workers(256, "{}")).problems())
        .singleElement()
        .matches(problem -> !problem.isError() && problem.what().contains("room for 256 nodes"));
  }

  @Test
  void refusesAFilePastALimitInOneLine() throws IOException {
    assertThat(onlyError(BASE + workers(5000, "{}")))
        .hasLineCount(1)
        .contains("limit of 5000 nodes");
    assertThat(onlyError("{".repeat(20_000)))
        .hasLineCount(1)
        .contains("exceeds the limit of 32 levels");
    assertThat(onlyError("- ".repeat(20_000)))
        .hasLineCount(1)
        .contains("exceeds the limit of 32 levels");
    StringBuilder laughs = new StringBuilder("a0: &a0 [x, x]\n");
    for (int i = 1; i < 40; i++) {
      laughs.append("a%d: &a%d [*a%d, *a%d]\n".formatted(i, i, i - 1, i - 1));
    }
    assertThat(onlyError(laughs.toString())).hasLineCount(1).contains("aliases are expanded");

    Path huge = folder.resolve("huge.yaml");
    try (RandomAccessFile file = new RandomAccessFile(huge.toFile(), "rw")) {
      file.setLength(200L << 20);
    }
    assertThat(ClusterFile.read(huge, folder).problems())
        .singleElement()
        .asString()
        .hasLineCount(1)
        .contains("exceeds the size limit of 4 MiB");
  }

  @Test
  void shortensAHugeValueInAMessage() throws IOException {
    assertThat(onlyError(BASE + "? " + "k".repeat(2_000_000) + "\n: 1")).hasSizeLessThan(1000);
  }
}
