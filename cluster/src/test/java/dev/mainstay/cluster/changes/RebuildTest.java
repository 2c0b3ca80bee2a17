package dev.mainstay.cluster.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.etcd.ClusterBackup;
import dev.mainstay.cluster.etcd.ClusterBackups;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.gate.VolumeHandling;
import dev.mainstay.cluster.kubeadm.StaticPod;
import dev.mainstay.cluster.nodes.join.JoinAction;
import dev.mainstay.cluster.nodes.join.Rebuild;
import dev.mainstay.cluster.nodes.lifecycle.NodeRequests;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rebuilding a cluster from a backup after all masters are lost. */
final class RebuildTest extends PlannerCase {
  private final ClusterBackup backup;

  RebuildTest(@TempDir Path folder) throws IOException {
    super(folder);
    backup = ClusterBackups.in(folder, "10.96.0.0/12");
  }

  private static ClusterFacts seen(FakeHost... hosts) {
    return Fixture.facts(Arrays.stream(hosts).map(FakeHost::facts).toList(), Optional.empty());
  }

  private void refuses(String message, ClusterSpec spec, ClusterBackup from, FakeHost... hosts) {
    assertThatThrownBy(() -> Rebuild.of(spec, seen(hosts), from))
        .isInstanceOf(Failure.Refused.class)
        .hasMessageContaining(message);
  }

  @Test
  void theFirstMasterBeginsItWhileWorkersLive() {
    ClusterFacts seen =
        seen(host("m1"), host("m2"), host("m3"), host("w1", Stage.PROVISIONED), host("w2"));
    Rebuild rebuild = Rebuild.of(SPEC, seen, backup);
    assertThat(rebuild.gone())
        .containsExactly("m2.demo.internal", "m3.demo.internal", "w2.demo.internal");
    Plan<Action> plan =
        Planner.plan(
            Plans.input(SPEC, Rebuild.newHosts(SPEC, seen), bundle)
                .with(
                    new NodeRequests(
                        Duration.ZERO,
                        Set.of(),
                        Set.of(),
                        Optional.of(rebuild),
                        VolumeHandling.DEFAULT,
                        List.of())));
    assertThat(changes(plan).only(List.of("hosts", "masters/init")).plan().steps())
        .extracting(step -> step.id())
        .contains(
            "hosts/images/m1",
            "hosts/images/m3",
            "hosts/images/w2",
            "masters/init/m1",
            "masters/init/m1/finish")
        .noneMatch(id -> id.endsWith("/w1") || id.contains("join"));
    assertThat(Plans.step(plan, "masters/init/m1").action())
        .isEqualTo(new JoinAction.Initialise(SPEC.masters().getFirst(), Optional.of(rebuild)));
  }

  @Test
  void survivingWorkersMustTrustTheCaOfTheBackup() {
    FakeHost worker = host("w1", Stage.PROVISIONED);
    FakeHost[] hosts = {host("m1"), host("m2"), host("m3"), worker};
    worker.fingerprints.put("/etc/kubernetes/pki/ca.crt", HostFile.sha256("the CA\n"));
    assertThat(Rebuild.of(SPEC, seen(hosts), backup).backup()).isSameAs(backup);
    worker.fingerprints.put("/etc/kubernetes/pki/ca.crt", HostFile.sha256("a rotated CA\n"));
    refuses("w1 trusts a different CA", SPEC, backup, hosts);
  }

  @Test
  void theDomainMustBeThatOfTheBackup(@TempDir Path directory) throws IOException {
    String fromEarlierRelease =
        new HostFile(
                StaticPod.path("etcd"),
                "600",
                "spec: {containers: [{command: [etcd, --name=m1.old.example]}]}")
            .line();
    for (String line : List.of("domain old.example\n", fromEarlierRelease)) {
      refuses(
          "domain: demo.internal instead of old.example",
          SPEC,
          ClusterBackups.in(directory, "10.96.0.0/12", line),
          host("m1"),
          host("m2"),
          host("m3"));
    }
  }

  @Test
  void thereAreNeverTwoOfItNorAnotherOne(@TempDir Path other) throws IOException {
    FakeHost[] empty = {host("m1"), host("m2"), host("m3")};
    refuses(
        "m2: the cluster cannot be rebuilt on this host, because it is unreachable or is already a"
            + " master",
        SPEC,
        backup,
        host("m1"),
        host("m2", Stage.PROVISIONED),
        host("m3"));
    refuses("m3: the cluster cannot be rebuilt on this host", SPEC, backup, host("m1"), host("m2"));
    refuses(
        "the cluster demo, but the cluster file is for other",
        Fixture.named("other", SPEC),
        backup,
        empty);
    refuses("network.services", SPEC, ClusterBackups.in(other, "10.200.0.0/16"), empty);
    FakeHost worker = host("w1", Stage.PROVISIONED);
    worker.identity =
        worker.identity.map(its ->
            new dev.mainstay.cluster.facts.NodeIdentity(
                Fixture.FRESH_ID, its.cluster(), its.node(), its.role(), its.machineId()));
    refuses(
        "w1 belongs to a different cluster",
        SPEC,
        backup,
        host("m1"),
        host("m2"),
        host("m3"),
        worker);
  }
}
