package dev.mainstay.cluster.nodes.shutdown;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.facts.ClusterIds;
import dev.mainstay.cluster.facts.HostService;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Samples;
import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.EffectiveSpec;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.failover.FailoverSpec;
import dev.mainstay.model.file.FailoverKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ShutdownFeatureTest {
  private static final ShutdownFeature FEATURE = new ShutdownFeature();

  static ClusterSpec created(String cluster, String pool, String node) {
    String text =
        """
        name: demo
        kubernetes: 1.36.3
        kubelet: {%s}
        pools: {small: {kubelet: {%s}}}
        masters: {m1: 192.0.2.1}
        workers: {w1: {address: 192.0.2.2, pool: small, kubelet: {%s}}}
        """
            .formatted(cluster, pool, node);
    return EffectiveSpec.of(
        ClusterFile.decode(text, Path.of("/"), Path.of("/")).spec().orElseThrow(),
        Fixture.facts(List.of(), Optional.empty()),
        ClusterIds.generate());
  }

  static List<HostFile> files(ClusterSpec spec) {
    FakeHost host = FakeHost.of(spec, "w1");
    return FEATURE.files(spec).of(host.node, host.facts());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          maxPods: 50 | 60 | 384Mi
          shutdownGracePeriod: 5s | 5 | 384Mi
          shutdownGracePeriod: 1.5m500ms, shutdownGracePeriodCriticalPods: 20s | 91 | 384Mi
          shutdownGracePeriod: 0s | 0 | 384Mi
          shutdownGracePeriodByPodPriority: [{priority: 5, shutdownGracePeriodSeconds: 7}] | 7 | 384Mi
          featureGates: {GracefulNodeShutdownBasedOnPodPriority: false} | 0 | 384Mi
          kubeReserved: {cpu: 100m} | 60 | 384Mi
          kubeReserved: {memory: 1Gi} | 60 | 1Gi
          systemReserved: {memory: 500Mi} | 60 | 0
          reservedMemory: [{numaNode: 0, limits: {memory: 100Mi}}] | 60 | 0
          """)
  void aSettingReplacesTheDefaultOfItsTopicAtEveryLevel(String own, long seconds, String memory) {
    for (ClusterSpec spec :
        List.of(created(own, "", ""), created("", own, ""), created("", "", own))) {
      Map<String, Object> kubelet = spec.settingsOf(new NodeName("w1")).kubelet();
      assertThat(GracePeriods.of(kubelet).totalSeconds()).isEqualTo(seconds);
      assertThat(
              kubelet.get("kubeReserved") instanceof Map<?, ?> reserved
                  ? String.valueOf(reserved.get("memory"))
                  : "0")
          .isEqualTo(memory);
    }
  }

  @Test
  void aPoolCancelsTheDefaultsOnlyInThePatchOfItsNodes() {
    ClusterSpec spec = created("", "shutdownGracePeriod: 5s, systemReserved: {memory: 1Gi}", "");
    assertThat(spec.settings()).isEqualTo(created("", "", "").settings());
    assertThat(
            KubeadmConfig.kubeletPatch(spec, Fixture.node(spec, "w1"), "/etc/resolv.conf", false)
                .content())
        .contains("shutdownGracePeriodByPodPriority: []")
        .containsPattern("memory: ['\"]0['\"]");
  }

  @Test
  void theFilesExistOnlyWithAGracePeriod() {
    List<HostFile> files = files(created("", "", ""));
    assertThat(files)
        .extracting(HostFile::path)
        .containsAll(FEATURE.paths())
        .containsAll(HostService.SHUTDOWN.paths());
    assertThat(files(created("", "", "").with(FailoverKeys.FAILOVER, FailoverSpec.DEFAULT)))
        .as("an older cluster with a grace period")
        .isEmpty();
    assertThat(files.getLast().content()).contains("InhibitDelayMaxSec=60");

    ClusterSpec off = Fixture.spec(1, 1);
    assertThat(files(off)).isEmpty();
    FakeHost host = FakeHost.of(off, "w1");
    files.forEach(file -> host.files.put(file.path(), file.sha256()));
    assertThat(FEATURE.files(off).of(host.node, host.facts()))
        .hasSameSizeAs(files)
        .allMatch(HostFile::isAbsent);
  }

  @ParameterizedTest
  @CsvSource({"no-logind,LOGIND_UNAVAILABLE", "no-inhibitor,SHUTDOWN_INHIBITOR_MISSING"})
  void warnsOnlyOfNodesWithAGracePeriod(String hazard, ShutdownError code) {
    ClusterSpec spec = created("", "", "shutdownGracePeriod: 0s");
    List<FakeHost> hosts = spec.nodes().stream().map(FakeHost::new).toList();
    hosts.forEach(host -> host.settings = Fixture.hazardous(Map.of(hazard, "-")));
    ClusterFacts facts =
        Fixture.facts(hosts.stream().map(FakeHost::facts).toList(), Optional.empty());
    assertThat(FEATURE.assess(new ClusterState(spec, spec, facts)))
        .singleElement()
        .satisfies(problem -> {
          assertThat(problem.code()).isEqualTo(code);
          assertThat(problem.where()).isEqualTo("m1");
          assertThat(problem.isError()).isFalse();
        });
  }

  @Test
  void aNodeThatCanBeFencedAnnouncesItsShutdownEvenWithoutAGracePeriod() {
    ClusterSpec plain = Fixture.spec(3, 1);
    FailoverSpec.Fence fence = Samples.fence(Path.of("fence.sh"), Map.of());
    ClusterSpec fenced =
        plain.with(
            FailoverKeys.FAILOVER,
            Samples.failoverSpec(Optional.of(true), Duration.ofSeconds(30), Optional.of(fence)));
    assertThat(files(fenced)).extracting(HostFile::path).containsAll(HostService.SHUTDOWN.paths());
    assertThat(files(fenced).getFirst().content()).contains("groups=''");

    FakeHost host = FakeHost.of(fenced, "m1");
    host.settings = Fixture.hazardous(Map.of("no-logind", "-"));
    ClusterFacts facts = Fixture.facts(List.of(host.facts()), Optional.empty());
    assertThat(List.of(plain, fenced))
        .map(spec -> ShutdownFeature.fencedDuringReboots(spec, facts).count())
        .containsExactly(0L, 1L);
  }
}
