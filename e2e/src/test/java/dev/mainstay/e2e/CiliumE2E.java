package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.mainstay.bundle.BundleCache;
import dev.mainstay.bundle.addons.Pack;
import dev.mainstay.playground.PlaygroundProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs Cilium from its own chart, with an image that is built from its source and has no Envoy. */
@Tag("long")
final class CiliumE2E {
  private static final Cluster CLUSTER = new Cluster("cilium", Program.here());
  private static final String IMAGE = "example.test/cilium:" + Pack.CILIUM_VERSION;
  private static final Path ARCHIVE =
      BundleCache.ofUser(System.getenv())
          .directory()
          .resolveSibling("cilium-" + Pack.CILIUM_VERSION + ".tar");

  /**
   * The capabilities are the chart's, without SYS_RESOURCE and SYS_MODULE, which a container host
   * may lack.
   */
  private static final String VALUES =
      """
      image: {override: "%1$s"}
      operator: {image: {override: "%1$s"}}
      envoy: {enabled: false}
      l7Proxy: false
      hubble: {enabled: false}
      healthChecking: false
      securityContext:
        capabilities:
          ciliumAgent: [CHOWN, KILL, NET_ADMIN, NET_RAW, IPC_LOCK, SYS_ADMIN, DAC_OVERRIDE, FOWNER, SETGID, SETUID, SYSLOG]
          cleanCiliumState: [NET_ADMIN, SYS_ADMIN]
      """
          .formatted(IMAGE);

  /**
   * The agent writes two settings that would affect the whole machine. It gets ordinary files
   * instead.
   */
  private static final String SHIELD_KERNEL_SETTINGS =
      """
      set -e
      for setting in unprivileged_bpf_disabled timer_migration; do
        cat /proc/sys/kernel/$setting > /run/$setting
        mount --bind /run/$setting /proc/sys/kernel/$setting
      done
      """;

  @BeforeAll
  static void buildImage() {
    if (!Files.exists(ARCHIVE)) {
      Program.Result built =
          new Program(
                  Map.of(),
                  _ -> List.of("bash", "src/test/resources/dev/mainstay/e2e/cilium-image.sh"))
              .start(Pack.CILIUM_VERSION, IMAGE, ARCHIVE.toString())
              .await(Duration.ofMinutes(45));
      assertThat(built.exit()).as(built.toString()).isZero();
    }
  }

  @BeforeEach
  @AfterEach
  void removeHosts() {
    CLUSTER.down();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void carriesTrafficBetweenNodesAndEnforcesPolicies(boolean hasKubeProxy) throws IOException {
    CLUSTER.playground.up(
        PreparedHost.SPEC.withMasters(1).withWorkers(1), PlaygroundProgress.SILENT);
    // This kernel may have no WireGuard.
    CLUSTER.set("network", "{plugin: cilium, pods: 10.200.0.0/16, encrypt: false}");
    CLUSTER.set("kubeProxy", hasKubeProxy ? "" : "none");
    Files.writeString(CLUSTER.playground.clusterFile().resolveSibling("cilium.yaml"), VALUES);
    CLUSTER.set(
        "addons", "{cilium: {timeout: 4m, values: cilium.yaml, images: [" + ARCHIVE + "]}}");
    List.of("m1", "w1").forEach(host -> CLUSTER.on(host, SHIELD_KERNEL_SETTINGS));
    CLUSTER.applyTwice();
    CLUSTER.isHealthy();
    assertThat(CLUSTER.kubectl("get daemonsets -A -o name").contains("kube-proxy"))
        .isEqualTo(hasKubeProxy);

    try (EchoPods pods = new EchoPods(CLUSTER::kubectl)) {
      pods.reachEachOther(2);
      assertThat(
              CLUSTER
                  .kubectl("get pods -l app=echo -o jsonpath='{.items[*].status.podIP}'")
                  .split(" ", -1))
          .allMatch(address -> address.startsWith("10.200."));
      CLUSTER.kubectl(
          """
          apply -f - <<EOF
          {kind: NetworkPolicy, apiVersion: networking.k8s.io/v1, metadata: {name: deny}, spec: {podSelector: {}}}
          EOF\
          """);
      await()
          .atMost(Duration.ofMinutes(2))
          .untilAsserted(
              () -> assertThatThrownBy(() -> pods.reachEachOther(2)).hasMessageContaining("wget"));
      CLUSTER.kubectl("delete networkpolicy deny");
      await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> pods.reachEachOther(2));
    }
  }
}
