package dev.mainstay.cluster.nodes.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UpgradePathTest {
  private static final ClusterSpec SPEC = Fixture.spec(1, 1);
  private static final List<KubernetesVersion> KNOWN =
      List.of(version("1.34.4"), version("1.35.1"), version("1.35.4"), version("1.37.2"));

  private static KubernetesVersion version(String text) {
    return KubernetesVersion.parse(text).orElseThrow();
  }

  private static HostFacts host(String name, String kubelet) {
    FakeHost host = FakeHost.of(SPEC, name);
    host.stage = Stage.PROVISIONED;
    host.kubelet = kubelet;
    return host.facts();
  }

  private static KubernetesVersion next(String wanted, String... kubelets) {
    List<HostFacts> hosts = new ArrayList<>();
    for (int i = 0; i < kubelets.length; i++) {
      hosts.add(host(SPEC.nodes().get(i).name().value(), kubelets[i]));
    }
    return UpgradePath.next(
        SPEC.with(version(wanted)), Fixture.facts(hosts, Optional.empty()), KNOWN, Set.of());
  }

  private static KubernetesVersion next(
      ClusterSpec wanted, FakeHost master, Optional<ClusterApi> api) {
    return UpgradePath.next(wanted, Fixture.facts(List.of(master.facts()), api), KNOWN, Set.of());
  }

  @Test
  void aNodeWithoutRoomForTheNewVersionIsNamedBeforeAnythingStops(@TempDir Path folder) {
    ClusterSpec wanted = SPEC.with(version("1.37.2"));
    Bundle bundle = Fixture.bundle(folder);
    FakeHost m1 = FakeHost.of(SPEC, "m1");
    m1.stage = Stage.PROVISIONED;
    m1.kubelet = "v1.36.3";
    m1.diskFreeMib = 900;
    assertThat(lackingRoom(wanted, m1, bundle, 0))
        .extracting(Problem::what)
        .containsExactly("/var/lib has 900 MiB free, but the upgrade needs 2048 MiB");
    assertThat(lackingRoom(wanted, m1, bundle, 2))
        .singleElement()
        .asString()
        .contains("needs 4096 MiB");
    assertThat(lackingRoom(SPEC, m1, bundle, 0)).isEmpty();
    bundle.manifest().artifacts().forEach(artifact -> m1.artifacts.add(artifact.sha256()));
    assertThat(lackingRoom(wanted, m1, bundle, 0)).as("it has taken its room already").isEmpty();
  }

  private static List<Problem> lackingRoom(
      ClusterSpec spec, FakeHost host, Bundle bundle, int further) {
    return UpgradePath.lackingRoom(
        spec, Fixture.facts(List.of(host.facts()), Optional.empty()), bundle, further);
  }

  @Test
  void goesToTheNextMinorAtOnceAndFurtherOneAfterTheOther() {
    assertThat(next("1.36.3", "v1.36.3")).isEqualTo(version("1.36.3"));
    assertThat(next("1.36.3", "v1.36.1")).isEqualTo(version("1.36.3"));
    assertThat(next("1.37.2", "v1.36.3")).isEqualTo(version("1.37.2"));
    assertThat(next("1.37.2", "v1.34.4")).isEqualTo(version("1.35.4"));
    // a worker that was off during earlier upgrades takes no master back
    assertThat(next("1.36.3", "v1.35.4", "v1.34.4")).isEqualTo(version("1.36.3"));
    assertThat(next("1.37.2", "v1.37.2", "v1.35.4")).isEqualTo(version("1.37.2"));
  }

  @Test
  void aVersionThatWasBegunIsFinishedBeforeTheNext(@TempDir Path folder) {
    ClusterSpec wanted = SPEC.with(version("1.37.2"));
    FakeHost m1 = FakeHost.of(SPEC, "m1");
    m1.stage = Stage.PROVISIONED;
    m1.kubelet = "v1.35.4";
    m1.upgradesTo = Optional.of(version("1.35.4"));
    assertThat(next(wanted, m1, Optional.empty())).isEqualTo(version("1.35.4"));
    m1.upgradesTo = Optional.empty();
    List<KubernetesVersion> known = List.of(version("1.35.4"), version("1.36.3"));
    assertThat(UpgradePath.after(version("1.35.4"), version("1.37.2"), known))
        .containsExactly(version("1.36.3"), version("1.37.2"));
    m1.stage = Stage.JOINED;
    assertThat(next(wanted, m1, Optional.empty()))
        .as("its join is yet to end")
        .isEqualTo(version("1.35.4"));
    m1.upgradesTo = Optional.of(version("1.34.4"));
    assertThat(next(wanted, m1, Optional.empty()))
        .as("nobody goes back")
        .isEqualTo(version("1.35.4"));
    m1.upgradesTo = Optional.empty();
    m1.stage = Stage.PROVISIONED;
    ClusterApi older = Fixture.api(SPEC.with(version("1.34.4")), Fixture.bundle(folder));
    assertThat(next(wanted, m1, Optional.of(older)))
        .as("kubeadm does not know of 1.35 yet")
        .isEqualTo(version("1.35.4"));
  }

  @Test
  void finishesAnUpgradeToAPatchReleaseWithoutAPin() {
    FakeHost m1 = FakeHost.of(SPEC, "m1");
    m1.stage = Stage.PROVISIONED;
    m1.kubelet = "v1.35.4";
    m1.upgradesTo = Optional.of(version("1.35.77"));

    assertThat(next(SPEC.with(version("1.36.77")), m1, Optional.empty()))
        .isEqualTo(version("1.35.77"));
    assertThat(next("1.36.77", "v1.35.77")).isEqualTo(version("1.36.77"));
  }

  @Test
  void aMasterThatIsYetToBeFinishedTakesNoOtherBack() {
    ClusterSpec three = Fixture.spec(3, 0).with(version("1.37.2"));
    List<HostFacts> hosts = new ArrayList<>();
    for (String name : List.of("m1", "m2", "m3")) {
      FakeHost host = FakeHost.of(three, name);
      host.stage = name.equals("m2") ? Stage.JOINED : Stage.PROVISIONED;
      host.kubelet = name.equals("m3") ? "v1.36.3" : "v1.37.2";
      hosts.add(host.facts());
    }
    List<KubernetesVersion> known = List.of(version("1.36.3"), version("1.37.2"));
    assertThat(UpgradePath.next(three, Fixture.facts(hosts, Optional.empty()), known, Set.of()))
        .isEqualTo(version("1.37.2"));
  }

  @Test
  void aNewClusterGetsWhatTheFileSays() {
    assertThat(next("1.37.2")).isEqualTo(version("1.37.2"));
  }

  @Test
  void refusesToGoBackAndToSkipAMinor() {
    assertThatThrownBy(() -> next("1.36.3", "v1.36.3", "v1.37.2"))
        .isInstanceOf(Failure.Refused.class)
        .hasMessage(
            "w1 runs Kubernetes 1.37.2, but the cluster file specifies 1.36.3, and downgrades are"
                + " not supported");
    assertThatThrownBy(() -> next("1.37.2", "v1.35.4"))
        .isInstanceOf(Failure.Refused.class)
        .hasMessageContaining("from Kubernetes 1.35.4 to 1.37.2 must go through 1.36");
  }

  @Test
  void refusesMastersThatAWorkerIsTooOldFor() {
    assertThatThrownBy(() -> next("1.37.2", "v1.36.3", "v1.33.1"))
        .isInstanceOf(Failure.Refused.class)
        .hasMessageContaining("w1 runs Kubernetes 1.33.1, which is too old");
    assertThat(next("1.36.3", "v1.36.3", "v1.33.1")).isEqualTo(version("1.36.3"));
  }

  @Test
  void aMachineThatIsMadeAnewMayRunAnything() {
    assertThat(
            UpgradePath.next(
                SPEC,
                Fixture.facts(List.of(host("m1", "v1.37.2")), Optional.empty()),
                KNOWN,
                Set.of(new NodeName("m1"))))
        .isEqualTo(SPEC.kubernetes());
  }

  @Test
  void aMasterWhoseApiserverIsOldIsBehindWhateverItsKubeletIs() {
    FakeHost host = FakeHost.of(SPEC, "m1");
    host.stage = Stage.PROVISIONED;
    host.kubelet = "v1.36.3";
    host.manifests.put(
        "kube-apiserver", "    image: registry.k8s.io/kube-apiserver:v1.35.4\n    name: x\n");
    assertThat(UpgradePath.runs(host.facts())).contains(version("1.35.4"));
    assertThat(UpgradePath.isBehind(host.facts(), SPEC.kubernetes())).isTrue();
    host.manifests.clear();
    assertThat(UpgradePath.isBehind(host.facts(), SPEC.kubernetes())).isFalse();
    host.traces.add("/var/lib/mainstay/upgrade");
    assertThat(UpgradePath.isBehind(host.facts(), SPEC.kubernetes())).isTrue();
  }

  @Test
  void namesApisThatTheVersionNoLongerHas() {
    String said =
        """
        apiserver_requested_deprecated_apis{group="policy",removed_release="1.25",resource="podsecuritypolicies",subresource="",version="v1beta1"} 1
        apiserver_requested_deprecated_apis{group="x.example",removed_release="1.38",resource="things",subresource="",version="v1"} 1
        apiserver_requested_deprecated_apis{group="",removed_release="1.36",resource="a",subresource="",version="v1"} 1
        apiserver_requested_deprecated_apis{group="",removed_release="1.36",resource="a",subresource="status",version="v1"} 1
        apiserver_requested_deprecated_apis{group="",removed_release="",resource="endpoints",subresource="",version="v1"} 1
        """;
    assertThat(FindRemovedApis.problems(said, version("1.36.3")))
        .extracting(problem -> problem.where())
        .containsExactly("v1 a", "policy/v1beta1 podsecuritypolicies");
    assertThat(FindRemovedApis.problems("torn", version("1.36.3"))).isEmpty();
  }

  @Test
  void aFileThatIsOlderThanANodeIsToBeCorrected() {
    FakeHost m1 = FakeHost.of(SPEC, "m1");
    m1.kubelet = "v1.37.2";
    assertThat(UpgradePath.adviceIfAhead(m1.facts(), version("1.36.3")))
        .contains(Message.of("Set `kubernetes: 1.37.2` in the cluster file."));
    assertThat(UpgradePath.adviceIfAhead(m1.facts(), version("1.37.3"))).isEmpty();
  }
}
