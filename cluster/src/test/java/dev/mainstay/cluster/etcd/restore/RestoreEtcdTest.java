package dev.mainstay.cluster.etcd.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.bundle.Digests;
import dev.mainstay.cluster.etcd.AgeEncryption;
import dev.mainstay.cluster.etcd.AgeEncryptionTest;
import dev.mainstay.cluster.etcd.BackupFile;
import dev.mainstay.cluster.etcd.BackupFileTest;
import dev.mainstay.cluster.etcd.ChooseBackup;
import dev.mainstay.cluster.etcd.ListBackups;
import dev.mainstay.cluster.facts.ClusterIds;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.ssh.Output;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a restore validates and describes its backup file. */
final class RestoreEtcdTest {
  private static final byte[] SNAPSHOT = BackupFileTest.snapshot(1000);
  private static final String SHA = HexFormat.of().formatHex(Digests.sha256().digest(SNAPSHOT));

  @TempDir Path folder = Path.of("");
  private final ClusterSpec spec = Fixture.spec(3, 0);
  private final FakeHosts hosts = new FakeHosts();
  private final RestoreEtcd restore = new RestoreEtcd(hosts, Clock.systemUTC());

  /** Every master says this of itself. */
  private void masters(String said) {
    hosts.answer(
        "etcd/members/look",
        new Output(
            0,
            "stage provisioned\ncluster-id " + Fixture.ID + "\ndata 1\n" + said + "end ok\n",
            ""));
  }

  private Path file() throws IOException {
    return Files.write(folder.resolve("a.db"), SNAPSHOT);
  }

  private RestoreEtcd.Restore plan(Path file) throws InterruptedException {
    return restore.plan(spec, file, Optional.empty(), "restore-new");
  }

  @Test
  void aFileWithoutRecordIsVerifiedOnceAndNotAgainWhenTheMastersAreStopped() throws Exception {
    hosts.answer("etcd/verify", new Output(75, "", "etcd does not run on this host\n"));
    masters("restore restore-old " + SHA + " stopped\n");
    RestoreEtcd.Restore planned = plan(file());
    assertThat(planned.goesOn()).isTrue();
    assertThat(planned.id()).isEqualTo("restore-old");
    assertThat(hosts.scripts()).doesNotContain("m1 etcd/verify");
    // another file was not
    masters("restore restore-old " + "5".repeat(64) + " stopped\n");
    assertThatThrownBy(() -> plan(file()))
        .isInstanceOf(Failure.Refused.class)
        .hasMessageContaining("etcd does not run on this host");
    // nor is one verified that was restored long ago
    masters("restore restore-old " + SHA + " done\n");
    assertThatThrownBy(() -> plan(file())).isInstanceOf(Failure.Refused.class);
  }

  @Test
  void aFileWithoutRecordNeedsItWhereNoEtcdRunsThatCouldVerifyIt() throws Exception {
    hosts.answer("etcd/verify", new Output(75, "", "etcd does not run on this host\n"));
    masters("");
    Path file = file();
    assertThatThrownBy(() -> plan(file))
        .isInstanceOfSatisfying(
            Failure.Refused.class,
            refused ->
                assertThat(refused.advice())
                    .contains(
                        "Copy the metadata file from the backup's original directory to "
                            + file
                            + ".json"));
    Files.writeString(BackupFile.recordOf(file), BackupFileTest.record(SNAPSHOT).text());
    assertThat(plan(file).goesOn()).isFalse();
  }

  @Test
  void whoseHealthyEtcdCannotBeKeptAsAVerifiedSnapshotIsWarnedAndNotHeldUp() throws Exception {
    masters(
        "healthy yes\nstatus "
            + Base64.getEncoder()
                .encodeToString(
                    """
                    [{"Status":{"header":{"cluster_id":7,"member_id":1,"revision":21},"leader":9}}]
                    """
                        .getBytes(StandardCharsets.UTF_8))
            + "\n");
    hosts.answer(
        "steps/keep-snapshot",
        new Output(65, "", "the etcd members have different data at revision 21\n"));
    // here it ends, before anything is stopped
    hosts.answer("etcd/prepare", new Output(1, "", "no room\n"));
    Path file = file();
    Files.writeString(BackupFile.recordOf(file), BackupFileTest.record(SNAPSHOT).text());
    List<String> told = new ArrayList<>();
    restore.run(plan(file), List.of(), new StopSignal(), line -> told.add(line.toString()));
    assertThat(hosts.scripts()).contains("m1 etcd/prepare").doesNotContain("m1 etcd/restore/stop");
    assertThat(told.getFirst())
        .startsWith("warning: could not take a verified snapshot before the restore")
        .contains("the etcd members have different data at revision 21");
  }

  @Test
  void whoPassesAWrongIdentityIsToldToPassAnother() throws Exception {
    Path file = folder.resolve("a.db.age");
    try (OutputStream out =
        AgeEncryption.encrypting(
            Files.newOutputStream(file), List.of(AgeEncryptionTest.RECIPIENT))) {
      out.write(SNAPSHOT);
    }
    Path wrong =
        Files.writeString(
            folder.resolve("wrong"),
            "AGE-SECRET-KEY-1GFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPQ4EGAEX\n");
    assertThatThrownBy(() -> restore.plan(spec, file, Optional.of(wrong), "restore-new"))
        .isInstanceOfSatisfying(
            Failure.Refused.class,
            refused ->
                assertThat(refused.advice())
                    .contains("a different key file with `--identity`")
                    .doesNotContain("another backup"))
        .hasMessageContaining("cannot be decrypted with this identity");
    // what is torn is another matter
    Path torn = Files.write(folder.resolve("a.db"), new byte[100]);
    assertThatThrownBy(() -> plan(torn))
        .isInstanceOfSatisfying(
            Failure.Refused.class,
            refused -> assertThat(refused.advice()).contains("Use another backup"));
  }

  @Test
  void theSnapshotFromBeforeAnAdoptionIsListedAndRestored() throws Exception {
    String id = ClusterIds.ofAdopted("ca");
    String record =
        BackupFileTest.record(SNAPSHOT).text().replace(Fixture.ID, "").replace("\n", "");
    hosts.answer(
        "etcd/members/look",
        new Output(0, "stage provisioned\ncluster-id " + id + "\nend ok\n", ""));
    hosts.answer(
        "etcd/backups",
        new Output(0, id + "\n/backup/etcd-before-adoption-1/before.db\t" + record, ""));
    List<ListBackups.Backup> listed =
        new ListBackups(hosts, Clock.systemUTC()).list(spec, List.of()).backups();
    assertThat(ChooseBackup.named(listed, "etcd-before-adoption-1/before.db")).isPresent();
    assertThat(ChooseBackup.latest(listed, Set.of(), Instant.EPOCH)).isEmpty();
    Files.writeString(BackupFile.recordOf(file()), record);
    hosts.answer("steps/register", new Output(1, "", "the test ends here"));
    restore.run(plan(file()), List.of(), new StopSignal(), _ -> {});
    assertThat(hosts.scripts())
        .containsSubsequence("m1 etcd/restore/start", "m1 etcd/restore/keep-endpoint");
    assertThat(hosts.ran)
        .filteredOn(ran -> ran.script().equals("etcd/prepare"))
        .extracting(ran -> ran.arguments().getLast())
        .containsOnly("-");
  }
}
