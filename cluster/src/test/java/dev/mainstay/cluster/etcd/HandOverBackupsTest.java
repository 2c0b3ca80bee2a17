package dev.mainstay.cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.ssh.Output;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class HandOverBackupsTest {
  private static final ClusterSpec SPEC = Fixture.spec(2, 0);

  private final FakeHosts hosts = new FakeHosts();
  private final List<String> reports = new ArrayList<>();

  private static String line(String path, String digest) {
    BackupRecord record =
        new BackupRecord(
            "demo",
            "id",
            "1",
            "m1",
            "alone",
            Instant.EPOCH,
            "3.6.8",
            1,
            -1,
            1,
            1,
            1,
            1,
            digest,
            Optional.empty(),
            Optional.empty());
    return path + "\t" + record.text().replace("\n", "") + "\n";
  }

  HandOverBackupsTest() {
    String copied = line("/backups/a.db", "aa");
    hosts.answer(
        "etcd/backups",
        ran ->
            new Output(
                0,
                ran.node().equals("m2") ? copied : copied + line("/backup/etcd-1/before.db", "bb"),
                ""));
  }

  private void handOver() throws InterruptedException {
    new HandOverBackups(
            new RemoteScripts(hosts), Fixture.node(SPEC, "m1"), Fixture.node(SPEC, "m2"))
        .run(reports::add);
  }

  private Stream<String> received() {
    return hosts.ran.stream()
        .filter(ran -> ran.script().equals("etcd/receive-backup"))
        .map(ran -> ran.arguments().getFirst());
  }

  @Test
  void copiesWhatIsMissingWithItsKeysAndItsMetadataLast() throws InterruptedException {
    handOver();
    assertThat(received())
        .containsExactly(
            "m1-etcd-1-before.db", "m1-etcd-1-before.db.pki", "m1-etcd-1-before.db.json");
  }

  @Test
  void aDamagedBackupIsLeftOutButAFailedReadStopsTheRemoval() throws InterruptedException {
    hosts.answer("etcd/receive-backup", new Output(0, "damaged\n", ""));
    handOver();
    assertThat(reports.getLast()).startsWith("warning").contains("is damaged");
    hosts.answer("etcd/read-backup", new Output(1, "", "Input/output error"));
    assertThatThrownBy(this::handOver).hasMessageContaining("Input/output error");
    assertThat(received()).noneMatch(name -> name.endsWith(".json"));
  }
}
