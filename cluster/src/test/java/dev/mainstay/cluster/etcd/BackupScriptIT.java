package dev.mainstay.cluster.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.etcd.restore.RestoreScriptsIT;
import dev.mainstay.cluster.fixture.Samples;
import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.remote.Scripts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The script with which a master backs up its own etcd member. */
final class BackupScriptIT extends ScriptSandbox {
  /** A master with the backup script whose etcd does not answer. */
  private String ownBackup(Duration every, int keep) throws IOException {
    String text =
        EtcdBackupFiles.of(Samples.etcdBackupSpec(Optional.of(every), keep)).stream()
            .filter(file -> file.path().equals(EtcdBackupFiles.SCRIPT))
            .findFirst()
            .orElseThrow()
            .content();
    Files.writeString(folder.resolve("etcd-backup.sh"), text);
    return RestoreScriptsIT.STOPPED_ETCD
        + "echo provisioned > /etc/mainstay/stage\n"
        + "echo '{\"cluster\":\"demo\",\"node\":\"m1\"}' > /etc/mainstay/node.json\n"
        + "cp %s /etc/mainstay/\n".formatted(folder.resolve("etcd-backup.sh"));
  }

  /** Creates a backup of {@code day} with {@code record}, which may be damaged. */
  private static String left(String day, String record) {
    return """
    printf '%%s' '%2$s' > /var/lib/mainstay/etcd-backups/demo-m1-%1$s.db.json
    echo db > /var/lib/mainstay/etcd-backups/demo-m1-%1$s.db
    """
        .formatted(day, record);
  }

  private static String record(String at) {
    return "{\"format\":1,\"at\":\"%s\",\"revision\":4,\"keys\":2,\"size\":3,\"sha256\":\"%s\"}\n"
        .formatted(at, sha256("db\n"));
  }

  /** The same, but taking a snapshot succeeds without an etcd. */
  private String ownBackupOfNothing(int keep) throws IOException {
    Path script = folder.resolve("etcd-backup.sh");
    String setUp = ownBackup(Duration.ofDays(1), keep);
    Files.writeString(
        script,
        Files.readString(script)
            .replace(
                "# not a master yet, or no longer\n",
                """
                take_snapshot() { echo db > "$scratch/snapshot.db"; revision=4 compacted=1 hash=5 keys=2 members=1; }
                """));
    return setUp;
  }

  @Test
  void doesNotWriteMetricsThroughASymbolicLink() throws Exception {
    Result result =
        sandbox(
            ownBackup(Duration.ofDays(1), 3)
                + """
                umask 022
                debian=/var/lib/prometheus/node-exporter upstream=/var/lib/node_exporter/textfile_collector
                mkdir -p $debian $upstream /etc/theirs
                (umask 077; echo secret > /etc/theirs/key)
                ln -s /etc/theirs/key $debian/.mainstay-etcd-backup.new
                ln -s /etc/theirs $debian/mainstay-etcd-backup.prom
                mkdir $upstream/.mainstay-etcd-backup.new
                bash /etc/mainstay/etcd-backup.sh; echo "exit $?"
                cat /etc/theirs/key; stat -c %a /etc/theirs/key; ls -A /etc/theirs $debian $upstream
                stat -c '%F %a' $debian/mainstay-etcd-backup.prom /var/lib/mainstay/metrics/mainstay-etcd-backup.prom
                grep last_try_ok{ $debian/mainstay-etcd-backup.prom
                """);
    assertThat(result.out())
        .isEqualTo(
            """
            exit 75
            secret
            600
            /etc/theirs:
            key

            /var/lib/node_exporter/textfile_collector:
            .mainstay-etcd-backup.new

            /var/lib/prometheus/node-exporter:
            mainstay-etcd-backup.prom
            regular file 644
            regular file 644
            mainstay_etcd_backup_last_try_ok{cluster="demo",node="m1"} 0
            """);
    assertThat(result.err())
        .contains("cannot write the metrics to /var/lib/node_exporter/textfile_collector\n");
  }

  @Test
  void theInspectionOfAMasterReadsTheResultOfItsBackups() throws Exception {
    String report = installed(Scripts.assemble("# Needs: checks/hosts/health\nreport_backups\n"));
    Result result =
        sandbox(
            ownBackupOfNothing(2)
                + """
                backup() { bash /etc/mainstay/etcd-backup.sh > /dev/null; %s; }
                mkdir -p /var/lib/mainstay; touch /var/lib/mainstay/etcd-backups; backup
                rm /var/lib/mainstay/etcd-backups; backup
                """
                    .formatted(report));
    assertThat(result.out()).as(result.err()).matches("backup 0 -\nbackup 1 \\d{1,3}\n");
  }

  @Test
  void aBackupWithATruncatedOrFutureRecordIsNotFresh() throws Exception {
    String folders = "mkdir -p /var/lib/mainstay/etcd-backups\n";
    String due = "bash /etc/mainstay/etcd-backup.sh --due; echo \"exit $?\"\n";
    String old = left("20200101T000000Z", record("2020-01-01T00:00:00Z"));
    String future = left("29990101T000000Z", record("2999-01-01T00:00:00Z"));
    for (String torn : List.of("", record("2999-01-01T00:00:00Z").substring(0, 60))) {
      Result result =
          sandbox(
              ownBackup(Duration.ofDays(365), 3)
                  + folders
                  + old
                  + left("29990101T000000Z", torn)
                  + due
                  + "grep -E '(kept|success_seconds){' /var/lib/mainstay/metrics/*.prom\n");
      assertThat(result.out())
          .isEqualTo(
              """
              exit 75
              mainstay_etcd_backup_last_success_seconds{cluster="demo",node="m1"} 1577836800
              mainstay_etcd_backup_kept{cluster="demo",node="m1"} 1
              """);
    }
    // nor is one from the future: the clock was ahead when it was taken
    assertThat(sandbox(ownBackup(Duration.ofDays(365), 3) + folders + old + future + due).out())
        .isEqualTo("exit 75\n");
    assertThat(sandbox(ownBackup(Duration.ofDays(365), 3) + folders + future + due).out())
        .isEqualTo("exit 75\n");
    Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    String fresh = left(now.toString().replaceAll("[:-]", ""), record(now.toString()));
    assertThat(sandbox(ownBackup(Duration.ofDays(365), 3) + folders + future + fresh + due).out())
        .startsWith(
            "no backup is due, because the last one is recent:"
                + " /var/lib/mainstay/etcd-backups/demo-m1-2")
        .endsWith("exit 0\n");
  }

  @Test
  void backupsOfOtherMastersOrWithFutureDatesDoNotDisplaceTheNewOne() throws Exception {
    String others = "";
    for (String day : List.of("29980101", "29980102", "29980103")) {
      others +=
          left(day + "T000000Z", record("2998-01-01T00:00:00Z")).replace("demo-m1-", "demo-m2-");
    }
    Result result =
        sandbox(
            ownBackupOfNothing(3)
                + "mkdir -p /var/lib/mainstay/etcd-backups\n"
                + others
                + left("20200101T000000Z", record("2020-01-01T00:00:00Z"))
                + left("20200103T000000Z", record("2020-01-03T00:00:00Z"))
                + left("29990101T000000Z", record("2999-01-01T00:00:00Z"))
                + left("29990102T000000Z", record("2999-01-02T00:00:00Z"))
                + """
                bash /etc/mainstay/etcd-backup.sh --due > /dev/null; echo "exit $?"
                ls /var/lib/mainstay/etcd-backups | grep -v json | sed -E 's/m1-20(2[1-9]|[3-9].)[^.]*/m1-NOW/'
                grep -E '(kept|ok){' /var/lib/mainstay/metrics/*.prom
                """);
    assertThat(result.out())
        .describedAs(result.err())
        .isEqualTo(
            """
            exit 0
            demo-m1-20200101T000000Z.db
            demo-m1-20200103T000000Z.db
            demo-m1-NOW.db
            demo-m2-29980101T000000Z.db
            demo-m2-29980102T000000Z.db
            demo-m2-29980103T000000Z.db
            mainstay_etcd_backup_kept{cluster="demo",node="m1"} 3
            mainstay_etcd_backup_last_try_ok{cluster="demo",node="m1"} 1
            """);
  }

  @Test
  void syncsABackupBeforeItCountsAndDeletesTheOldest() throws Exception {
    Result result =
        sandbox(
            ownBackupOfNothing(2)
                + "mkdir -p /var/lib/mainstay/etcd-backups\n"
                + left("20200101T000000Z", record("2020-01-01T00:00:00Z"))
                + left("20200102T000000Z", "")
                + left("20200103T000000Z", record("2020-01-03T00:00:00Z"))
                + left("20200104T000000Z", "")
                + """
                rm /var/lib/mainstay/etcd-backups/demo-m1-20200102T000000Z.db.json
                echo mine > /var/lib/mainstay/etcd-backups/before-upgrade.db
                cat > /usr/local/bin/sync <<'EOF'
                #!/bin/bash
                [ "$1" != -d ] || [ ! -s "$2" ] || echo "sync ${2##*/}" | sed 's/-m1-[^.]*/-m1-NOW/' >> /run/calls
                EOF
                chmod 755 /usr/local/bin/sync
                bash /etc/mainstay/etcd-backup.sh > /dev/null; echo "exit $?"
                ls /var/lib/mainstay/etcd-backups | sed -E 's/m1-20(2[1-9]|[3-9].)[^.]*/m1-NOW/'
                grep '^sync demo' /run/calls
                """);
    assertThat(result.out())
        .isEqualTo(
            """
            exit 0
            before-upgrade.db
            demo-m1-20200103T000000Z.db
            demo-m1-20200103T000000Z.db.json
            demo-m1-20200104T000000Z.db
            demo-m1-20200104T000000Z.db.json
            demo-m1-NOW.db
            demo-m1-NOW.db.json
            sync demo-m1-NOW.db.part
            sync demo-m1-NOW.db.json.part
            """);
  }
}
