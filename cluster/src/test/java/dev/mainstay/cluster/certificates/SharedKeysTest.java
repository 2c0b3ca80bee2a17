package dev.mainstay.cluster.certificates;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.fixture.FakeCertificates;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Output;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class SharedKeysTest {
  private static final ClusterSpec SPEC = Fixture.spec(3, 1);
  private static final String PKI = "/etc/kubernetes/pki/";

  private final Map<NodeName, HostCertificates> seen =
      FakeCertificates.all(SPEC, Duration.ofDays(300));

  private void set(String node, Map<String, String> digests, Set<String> stale, Damage damage) {
    seen.compute(
        new NodeName(node),
        (_, host) ->
            new HostCertificates(
                host.onDisk(),
                Map.of(),
                true,
                host.authorityKeys(),
                Set.of(),
                damage,
                new KeyState(digests, stale)));
  }

  /** The service account keys of m1, m2 and m3. */
  private void keys(String... versions) {
    for (int i = 0; i < versions.length; i++) {
      set(
          "m" + (i + 1),
          Map.of(PKI + "sa.key", versions[i], PKI + "sa.pub", versions[i]),
          Set.of(),
          Damage.NONE);
    }
  }

  private void otherCa(String node) {
    Certificate other =
        new Certificate(
            "CN=x", "CN=x", List.of(), List.of(), Instant.EPOCH, Instant.MAX, true, "other");
    seen.compute(
        new NodeName(node), (_, host) -> FakeCertificates.with(host, PKI + "ca.crt", other));
  }

  private List<Step<Action>> steps() {
    return new Plan<>(PlanRenewal.ofDue(SPEC, seen, FakeCertificates.NOW).repairs()).steps();
  }

  private List<Problem> problems() {
    return SharedKeys.compare(SPEC, seen).problems();
  }

  @Test
  void equalKeysNeedNothing() {
    keys("a", "a", "a");
    assertThat(steps()).isEmpty();
    assertThat(problems()).isEmpty();
  }

  @Test
  void theMajorityWinsAgainstTheFirstMaster() {
    keys("b", "a", "a");
    NodeSpec m1 = Fixture.node(SPEC, "m1");
    NodeSpec m2 = Fixture.node(SPEC, "m2");
    assertThat(steps())
        .extracting(Step::action)
        .containsExactly(
            new CertificateAction.Repair(
                m1,
                Map.of(PKI + "sa.key", m2, PKI + "sa.pub", m2),
                List.of(),
                Set.of("kube-apiserver", "kube-controller-manager")),
            new CertificateAction.Restart(
                m1,
                List.of("kube-apiserver", "kube-controller-manager"),
                List.of(m2, Fixture.node(SPEC, "m3")),
                3));
  }

  @Test
  void anUnreachableMasterLeavesATie() {
    keys("a", "b");
    seen.remove(new NodeName("m3"));
    assertThat(steps()).isEmpty();
    assertThat(problems())
        .singleElement()
        .extracting(Problem::what)
        .asString()
        .contains("sa.key differs between m1 and m2");
    assertThatThrownBy(SharedKeys.compare(SPEC, seen)::refuseJoin)
        .hasMessageContaining("no master can join");
  }

  @Test
  void aLostKeyIsNotCopiedFromOneSideOfATie() {
    keys("a", "b");
    set(
        "m3",
        Map.of(),
        Set.of(),
        new Damage(Map.of(PKI + "sa.key", Damage.Kind.MISSING), Set.of()));
    assertThat(steps()).isEmpty();
  }

  @Test
  void mastersMayDifferDuringARotation() {
    keys("a", "a", "b");
    set("m1", Map.of(PKI + "sa.key", "a", PKI + "sa.pub", KeyState.EXEMPT), Set.of(), Damage.NONE);
    assertThat(steps()).isEmpty();
    assertThat(problems()).isEmpty();
  }

  @Test
  void whatAnotherCaHasSignedIsIssuedAgain() {
    otherCa("m3");
    assertThat(steps().getFirst().what())
        .contains(
            "restore " + PKI + "ca.crt from m1", "reissue apiserver,", "admin.conf", "kubelet.conf")
        .doesNotContain("etcd-peer");
  }

  @Test
  void aMajorityDoesNotReplaceTheCaThatTheWorkersTrust() {
    seen.compute(
        new NodeName("w1"),
        (_, host) ->
            FakeCertificates.with(
                host,
                PKI + "ca.crt",
                Objects.requireNonNull(
                    Objects.requireNonNull(seen.get(new NodeName("m1")))
                        .onDisk()
                        .get(PKI + "ca.crt"))));
    otherCa("m2");
    otherCa("m3");
    assertThat(steps()).isEmpty();
    assertThat(problems())
        .extracting(Problem::code)
        .containsExactly(CertificateError.MASTER_KEYS_DIFFER);
    keys("a", "b", "b");
    assertThat(steps()).as("the same majority has another service account key").isEmpty();
  }

  @Test
  void staleMastersRestartOneAtATime() {
    set("m2", Map.of(), Set.of("etcd"), Damage.NONE);
    set("m3", Map.of(), Set.of("etcd"), Damage.NONE);
    assertThat(steps())
        .extracting(Step::id)
        .containsExactly("certificates/restart/m2", "certificates/restart/m3");
    assertThat(steps().getLast().after()).contains("certificates/restart/m2");
  }

  @Test
  void aRestartFollowsTheRepairOfTheKubelet() {
    set(
        "m2",
        Map.of(),
        Set.of("etcd"),
        new Damage(Map.of(HostCertificates.KUBELET_CLIENT, Damage.Kind.EMPTY), Set.of()));
    assertThat(steps())
        .extracting(Step::id)
        .containsExactly("certificates/kubelet/m2", "certificates/restart/m2");
    assertThat(steps().getLast().after()).containsExactly("certificates/kubelet/m2");
  }

  /**
   * The argument with which m1 restarts its etcd while only the masters in {@code healthy} serve;
   * empty if it waits.
   */
  private static List<String> restartWhile(String healthy, String... otherVoters)
      throws InterruptedException {
    FakeHosts hosts = new FakeHosts();
    hosts.answer(
        "nodes/join/is-voter",
        ran -> new Output((healthy + List.of(otherVoters)).contains(ran.node()) ? 0 : 1, "", ""));
    hosts.answer(
        "certificates/master-serves",
        ran -> new Output(healthy.contains(ran.node()) ? 0 : 75, "", ""));
    StopSignal stop = new StopSignal();
    stop.request();
    try {
      new CertificateAction.Restart(
              SPEC.masters().getFirst(), List.of("etcd"), SPEC.masters().subList(1, 3), 3)
          .run(SPEC, new RemoteScripts(hosts, stop), _ -> {});
    } catch (Failure waiting) {
      assertThat(waiting.code()).isEqualTo(GeneralError.INTERRUPTED);
    }
    return hosts.ran.stream()
        .filter(ran -> ran.script().equals("certificates/restart"))
        .map(ran -> ran.arguments().getFirst())
        .toList();
  }

  @Test
  void aMasterThatTheQuorumNeedsIsNotRestarted() throws Exception {
    assertThat(restartWhile("m1 m2 m3")).containsExactly("serve");
    assertThat(restartWhile("m1 m2")).isEmpty();
    assertThat(restartWhile("m2")).containsExactly("serve");
    assertThat(restartWhile("m2", "m1")).isEmpty();
    assertThat(restartWhile("m2", "m1", "m3")).containsExactly("serve");
    assertThat(restartWhile("")).containsExactly("alone");
  }

  @Test
  void anExternalCaIsNotReplaced() {
    seen.replaceAll((_, host) -> FakeCertificates.withoutKeys(host));
    otherCa("m3");
    assertThat(steps()).isEmpty();
    assertThat(problems()).isEmpty();
  }

  @Test
  void aMasterThatCouldNotStartAgainIsNotRestarted() {
    Damage lost = new Damage(Map.of(PKI + "sa.key", Damage.Kind.MISSING), Set.of());
    SPEC.masters()
        .forEach(master -> set(master.name().value(), Map.of(), Set.of("kube-apiserver"), lost));
    assertThat(steps()).isEmpty();
  }

  @Test
  void aCaThatWasExtendedWithItsOwnKeyIsTheSameCa() {
    List<String> versions =
        Scripts.resource("certificates/original-extended-other-ca.txt").lines().toList();
    seen.clear();
    for (int i = 0; i < 3; i++) {
      seen.put(
          SPEC.masters().get(i).name(),
          HostCertificates.parse(
              "certificate %1$sca.crt %2$s\nkey %1$sca.key\nend".formatted(PKI, versions.get(i))));
    }
    assertThat(problems()).isEmpty();
    assertThat(steps()).isNotEmpty().extracting(Step::node).containsOnly("m3");
  }
}
