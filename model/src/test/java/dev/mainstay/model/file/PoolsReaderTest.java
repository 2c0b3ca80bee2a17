package dev.mainstay.model.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.HostSpec;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSettings;
import dev.mainstay.model.NodeSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PoolsReaderTest {
  private static final String POOLED =
      """
      kubelet: {maxPods: 110, evictionHard: {memory.available: 100Mi, nodefs.available: 10%}}
      host: {sysctls: {vm.swappiness: 1, vm.max_map_count: 1000}, modules: [iscsi_tcp], prepare: all.sh}
      workers:
        w1: 192.0.2.21
        w2: {address: 192.0.2.22, pool: gpu}
        w3: {address: 192.0.2.23, pool: gpu, kubelet: {maxPods: 20}, labels: {zone: b}, taints: ["gpu=no:NoExecute"]}
        w4: {address: 192.0.2.24, pool: gpu, taints: []}
      pools:
        gpu:
          labels: {gpu: "true", zone: a}
          taints: ["gpu=yes:NoSchedule", "team=ml:NoSchedule"]
          kubelet: {maxPods: 40, evictionHard: {memory.available: 1Gi}}
          containerd: {runtimes: {nvidia: {binary: /usr/bin/nvidia}}}
          host: {sysctls: {vm.swappiness: 0}, modules: [nvidia], prepare: gpu.sh}
      """;

  private static ClusterFile.Decoded decode(String text) {
    return ClusterFile.decode(
        "name: a\nkubernetes: 1.36.3\nmasters: {m1: 192.0.2.1}\n" + text,
        Path.of("/files/cluster.yaml"),
        Path.of("/home"));
  }

  private static NodeSpec node(ClusterSpec spec, String name) {
    return spec.node(new NodeName(name)).orElseThrow();
  }

  @Test
  void theLaterLevelWinsKeyByKey() {
    ClusterSpec spec = decode(POOLED).spec().orElseThrow();
    assertThat(spec.workers())
        .map(node -> spec.settingsOf(node).kubelet().get("maxPods"))
        .containsExactly(110, 40, 20, 40);
    NodeSettings settings = spec.settingsOf(node(spec, "w3"));
    assertThat(settings.kubelet())
        .containsEntry(
            "evictionHard", Map.of("memory.available", "1Gi", "nodefs.available", "10%"));
    assertThat(settings.host())
        .isEqualTo(
            new HostSpec(
                Map.of("vm.swappiness", "0", "vm.max_map_count", "1000"),
                List.of("iscsi_tcp", "nvidia"),
                Map.of(),
                Optional.of(Path.of("/files/gpu.sh"))));
    assertThat(node(spec, "w3").marks().labels())
        .isEqualTo(Map.of("gpu", "true", "zone", "b", "runtime.mainstay.dev/nvidia", "true"));
    assertThat(node(spec, "w3").marks().taints())
        .contains(List.of("team=ml:NoSchedule", "gpu=no:NoExecute"));
    assertThat(node(spec, "w4").marks().taints()).contains(List.of());
    assertThat(node(spec, "w1").marks()).isEqualTo(NodeMarks.NONE);
  }

  @Test
  void theStoredConfigurationRepeatsNothingThatANodeInherits() {
    ClusterSpec spec = decode(POOLED).spec().orElseThrow();
    String stored = ClusterFileText.of(spec);
    assertThat(stored)
        .containsOnlyOnce("team=ml")
        .containsOnlyOnce("gpu: 'true'")
        .doesNotContain("runtime.mainstay.dev");
    ClusterSpec again =
        ClusterFile.decode(stored, Path.of("/cluster.yaml"), Path.of("/")).spec().orElseThrow();
    assertThat(again.nodes())
        .map(NodeSpec::marks)
        .isEqualTo(spec.nodes().stream().map(NodeSpec::marks).toList());
    assertThat(ClusterFileText.filesOf(spec)).containsExactly("host/all.sh", "host/gpu.sh");
  }

  @Test
  void theStoredConfigurationHasNoLiteralSecret() {
    assertThat(
            ClusterFileText.of(
                decode(
                        "pools: {a: {containerd: {registries: {r.test: {username: u, password:"
                            + " sesame, clientCert: c, clientKey: sesame}}}}}")
                    .spec()
                    .orElseThrow()))
        .contains("r.test")
        .doesNotContain("sesame");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          workers: {w1: {address: 192.0.2.2, pool: gpu}}                  | there is no pool "gpu"
          pools: {GPU: {}}                                                | is not a DNS label
          pools: {a: {kubelet: {maxPod: 1}}}                              | maxPod
          pools: {a: {kubelet: {serverTLSBootstrap: false}}}              | must be the same on all nodes
          host: {sysctls: {net.ipv4.ip_forward: 0}}                       | Kubernetes needs the value 1
          pools: {a: {host: {sysctls: {vm.overcommit_memory: 2}}}}        | Kubernetes needs the value 1
          host: {sysctls: {net./../.x: 1}}                                | is not the name of a kernel parameter
          host: {sysctls: {vm.a: "1\\nvm.b = 2"}}                          | must be one line
          host: {modules: ["a b"]}                                        | is not the name of a kernel module
          host: {files: {etc/a: a}}                                       | is not the absolute path
          host: {files: {/etc/../etc/hosts: a}}                           | is not the absolute path
          host: {files: {/etc/hosts: a}}                                  | manages this path
          host: {files: {/etc/kubernetes/pki/ca.key: a}}                  | manages this path
          host: {files: {/etc/sysctl.d/99-zz-mainstay.conf: a}}           | manages this path
          host: {files: {/etc/a: {source: a, mode: 4755}}}                | three octal digits
          containerd: {registries: {"https://r.test": {}}}                | is not the host of a registry
          containerd: {registries: {r.test: {username: a}}}               | needs both username and password
          containerd: {registries: {r.test: {clientCert: a}}}             | needs both clientCert and clientKey
          containerd: {registries: {r.test: {plainHTTP: true, ca: a}}}    | cannot use certificates
          containerd: {runtimes: {runc: {binary: /bin/a}}}                | runc is the default runtime
          containerd: {runtimes: {a: {binary: crun}}}                     | absolute path
          """)
  void aMistakeIsReportedAtItsLine(String line, String message) {
    assertThat(decode(line).problems())
        .singleElement()
        .satisfies(problem -> {
          assertThat(problem.where()).contains(":4:");
          assertThat(problem.what()).contains(message);
        });
  }

  @Test
  void aPoolCannotContradictTheProfile() {
    assertThat(decode("profile: cis\npools: {a: {kubelet: {readOnlyPort: 10255}}}").problems())
        .singleElement()
        .satisfies(problem -> assertThat(problem.what()).contains("contradicts `profile: cis`"));
  }
}
