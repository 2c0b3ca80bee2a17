package dev.mainstay.cluster.nodes.join;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.ControlPlane;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class CreateMasterTest {
  private static final String CA = "0".repeat(64);
  private static final ClusterSpec SPEC =
      ClusterFile.decode(
              """
              name: demo
              kubernetes: 1.36.8
              adopt: sha256:%s
              failover: {fast: true}
              masters: {m1: 10.77.0.11, m2: 10.77.0.12}
              """
                  .formatted(CA),
              Path.of("cluster.yaml"),
              Path.of("cluster.yaml"))
          .spec()
          .orElseThrow();

  private final FakeHost first = FakeHost.of(SPEC, "m1");

  private List<String> startedAfter(String master) throws InterruptedException {
    FakeHosts hosts = new FakeHosts();
    RemoteScripts remote = new RemoteScripts(hosts);
    ClusterFacts facts =
        Fixture.facts(List.of(first.facts(), FakeHost.of(SPEC, "m2").facts()), Optional.empty());
    new CreateMaster(
            SPEC, KubeadmConfig.HostTraits.of(facts), remote, new ControlPlane(SPEC, facts, remote))
        .startFirstController(Fixture.node(SPEC, master), facts);
    return hosts.ran.stream().map(ran -> ran.node() + " " + ran.script()).toList();
  }

  @Test
  void theFirstNodeControllerStartsAfterTheSecondMaster() throws Exception {
    assertThat(startedAfter("m1")).isEmpty();
    assertThat(startedAfter("m2")).containsExactly("m1 failover/start");
  }

  @Test
  void anAdoptionHasNoNodeControllerToStartYet() throws Exception {
    first.kubeconfigs.put("kubelet", "https://10.77.0.11:6443");
    first.fingerprints.put("/etc/kubernetes/pki/ca.crt", CA);
    assertThat(startedAfter("m2")).isEmpty();
  }
}
