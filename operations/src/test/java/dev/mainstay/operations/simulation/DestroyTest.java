package dev.mainstay.operations.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.Failure;
import dev.mainstay.operations.run.Approval;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.RunObserver;
import dev.mainstay.operations.servers.DestroyOperation;
import dev.mainstay.operations.servers.DestroyRequest;
import dev.mainstay.operations.servers.Destructions;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DestroyTest {
  private static final ClusterText FILE = ClusterText.of(1, 2);

  private final Installation cluster;
  private final World world;

  DestroyTest(@TempDir Path directory) throws Exception {
    cluster = Installation.of(directory, FILE);
    world = cluster.world();
    world.rules.areSuspended = true;
  }

  private DestroyOperation destruction(DestroyRequest.LastBackups backups, String... accepted) {
    return Destructions.of(
        cluster.checkout().cluster(FILE),
        new SimulatedProvider(world),
        new DestroyRequest(backups, Set.of(accepted), false, Optional.empty()));
  }

  private DestroyOperation destruction(String... accepted) {
    return destruction(DestroyRequest.LastBackups.IF_CONFIGURED, accepted);
  }

  private static int run(DestroyOperation operation, Approval approval)
      throws InterruptedException {
    return operation.run(approval, RunObserver.NONE, new StopSignal()).exitCode();
  }

  private void isRefused(DestroyOperation operation, String... texts) {
    assertThatThrownBy(() -> run(operation, Approval.AUTOMATIC))
        .isInstanceOfSatisfying(
            Failure.Refused.class, refused -> assertThat(refused.text()).contains(texts));
    assertThat(world.machines.values()).hasSize(3).noneMatch(World.Machine::isMarked);
  }

  @Test
  void yesDeletesNothingUnlessEachLossIsNamed() throws Exception {
    world.addVolume("db", "w1");
    world.addVolume("queue", "w2");

    isRefused(
        destruction(),
        "the local volume app/db on w1",
        "destroy --accept-loss app/db --accept-loss app/queue --yes");
    isRefused(destruction("app/db"), "app/queue on w2");
    assertThat(run(destruction("app/db", "app/queue"), Approval.AUTOMATIC)).isZero();
    assertThat(world.machines).isEmpty();
  }

  @Test
  void aRequestedBackupMustBeAbleToRebuildTheCluster() {
    isRefused(
        destruction(DestroyRequest.LastBackups.REQUIRED), "the CA keys", "etcd.backup.recipient");
  }

  @Test
  void anApprovalCoversOnlyTheDataThatItsPlanNamed() throws Exception {
    world.addVolume("db", "w1");
    Proposal shown = destruction().plan();
    assertThat(shown.danger().orElseThrow()).contains("app/db");

    world.addVolume("queue", "w2");
    assertThatThrownBy(() -> run(destruction(), new Approval.Given(shown.digest())))
        .hasMessageContaining("the plan has changed");
    assertThat(run(destruction(), new Approval.Given(destruction().plan().digest()))).isZero();
  }

  @Test
  void theDataOfAClusterThatIsDownIsUnknown() throws Exception {
    world.machine("m1").isRunning = false;

    isRefused(destruction(), "--accept-loss unknown-data --yes");
    assertThat(run(destruction("unknown-data"), Approval.AUTOMATIC)).isZero();
  }

  /** This API server does not list StorageClasses. */
  @Test
  void aFailedQueryDoesNotSkipTheLastBackup() {
    ClusterText file =
        FILE.with(
            """
              id: ours
            addons: {local-storage: {}}
            volumes: {backup: {password: a, s3: {url: 'https://s3.example.com/b', accessKey: b, secretKey: c}}}\
            """);
    DestroyOperation operation =
        Destructions.of(
            cluster.checkout().cluster(file),
            new SimulatedProvider(world),
            new DestroyRequest(
                DestroyRequest.LastBackups.IF_CONFIGURED, Set.of(), true, Optional.empty()));

    assertThatThrownBy(() -> run(operation, Approval.AUTOMATIC))
        .isInstanceOfSatisfying(
            Failure.Failed.class,
            failed -> assertThat(failed.text()).contains("cannot be backed up", "--no-backup"));
    assertThat(world.machines).hasSize(3);
  }

  @Test
  void theSameCommandFinishesAfterTheMastersAreGone() throws Exception {
    world.addVolume("db", "w1");
    world.machine("w1").isProtected = true;
    assertThat(run(destruction("app/db"), Approval.AUTOMATIC)).isNotZero();
    assertThat(world.machines).containsOnlyKeys("w1");

    world.machine("w1").isProtected = false;
    assertThat(run(destruction("app/db"), Approval.AUTOMATIC)).isZero();
    assertThat(world.machines).isEmpty();
  }

  @Test
  void anApplyChangesNothingOnceTheServersAreMarked() throws Exception {
    world.machines.values().forEach(machine -> machine.isProtected = true);
    assertThat(run(destruction(), Approval.AUTOMATIC)).isNotZero();
    world.machines.values().forEach(machine -> machine.isProtected = false);

    assertThat(cluster.checkout().run(Command.of(FILE, Consent.Level.YES)).code())
        .isEqualTo("destroy-unfinished");
    assertThat(world.machines).containsOnlyKeys("m1", "w1", "w2");
    assertThat(run(destruction(), Approval.AUTOMATIC)).isZero();
  }

  @Test
  void anApplyKeepsTheLastMasterWhateverHasMarkedIt() throws Exception {
    World.Machine master = world.machine("m1");
    master.labels = new TreeMap<>(master.labels);
    master.labels.put("mainstay-leaving", "true");

    assertThat(cluster.checkout().run(Command.of(FILE, Consent.Level.YES)).code())
        .isEqualTo("master-servers-lost");
    assertThat(world.machines).containsOnlyKeys("m1", "w1", "w2");
  }
}
