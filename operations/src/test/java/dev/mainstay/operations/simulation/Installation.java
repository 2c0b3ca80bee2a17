package dev.mainstay.operations.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.etcd.BackupRecord;
import dev.mainstay.cluster.etcd.EtcdBackupFiles;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.gate.Consent.Level;
import dev.mainstay.cluster.remote.HostFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/** A cluster that the real apply has created in a new {@link World}. */
record Installation(World world, Checkout checkout, ClusterText file) {
  static Installation of(Path directory, ClusterText file)
      throws IOException, InterruptedException {
    World world = new World();
    Checkout checkout = new Checkout(directory, world, Fixture.filledBundle(directory));
    Checkout.Ending ending = checkout.run(Command.of(file, Level.NONE));
    assertThat(ending.exit()).as(ending.text()).isZero();
    Installation cluster = new Installation(world, checkout, file);
    cluster.backUp();
    return cluster;
  }

  /** Each master takes a backup. */
  void backUp() {
    for (String master : world.readyNodes("m")) {
      String name = "demo-" + master + "-" + ++world.lastId + ".db";
      BackupRecord record =
          new BackupRecord(
              "demo",
              "id",
              "1",
              master,
              "alone",
              Instant.EPOCH,
              "3.6.8",
              1,
              -1,
              1,
              1,
              1,
              1,
              HostFile.sha256(name),
              Optional.empty(),
              Optional.empty());
      world.machine(master).backups.put("/backups/" + name, record.text().replace("\n", ""));
    }
  }

  Checkout newCheckout() throws IOException {
    return new Checkout(
        Files.createTempDirectory(checkout.directory(), ""), world, checkout.bundle());
  }

  /** Deletes a file that an apply restores. */
  void damage(String node) {
    Objects.requireNonNull(world.machine(node).host).files.remove(EtcdBackupFiles.TIMER);
  }

  boolean isRepaired(String node) {
    return Objects.requireNonNull(world.machine(node).host)
        .files
        .containsKey(EtcdBackupFiles.TIMER);
  }
}
