package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.endpoint.S3Server;
import dev.mainstay.model.NodeName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Backups of volumes, and a database that outlives its servers and then its cluster. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class VolumeBackupsE2E {
  private static final Cluster CLUSTER = new Cluster("saved", Program.here());
  private static final FilesApp APP = new FilesApp(CLUSTER, "files");
  private static final Postgres DATABASE = new Postgres(CLUSTER);
  private static final String DATABASE_CLAIM = "default/" + Postgres.CLAIM;

  @TempDir private static Path directory;
  private static BackupBucket bucket;

  @BeforeAll
  static void create() throws IOException, InterruptedException {
    CLUSTER.upWithProvider(1, 2);
    CLUSTER.succeeds("apply", "--yes", "--only", "servers/create");
    bucket = new BackupBucket(CLUSTER, directory);
    Files.writeString(
        CLUSTER.playground.clusterFile(), bucket.settings(), StandardOpenOption.APPEND);
    CLUSTER.set("addons", "{local-storage: {}}");
    CLUSTER.set("volumes", bucket.volumes("never"));
    CLUSTER.applyTwice();
    APP.create();
  }

  @AfterAll
  static void delete() {
    if (bucket != null) {
      bucket.close();
    }
    CLUSTER.down();
  }

  private static List<String> workers() {
    return CLUSTER.playground.hosts().stream()
        .map(host -> host.name().value())
        .filter(name -> name.startsWith("w"))
        .toList();
  }

  private static JsonNode backUp(String claim) {
    return CLUSTER.succeeds("volumes", "backup", claim, "-o", "json").json().at("/backups/0");
  }

  private static List<String> ids(String claim) {
    return CLUSTER
        .succeeds("volumes", "backups", claim, "-o", "json")
        .json()
        .path("backups")
        .findValuesAsString("id");
  }

  private static String fails(int exit, String... arguments) {
    Program.Result result = CLUSTER.mainstay(arguments);
    assertThat(result.exit()).as(result.toString()).isEqualTo(exit);
    return result.toString();
  }

  /** The server would not accept the large image of the database as a file. */
  @Test
  @Order(1)
  void theServerMovesAndRestoresAVolume(@TempDir Path data) throws Exception {
    String source = APP.node();
    ServerVolumes.moveAndRestore(
        CLUSTER,
        data,
        APP.claim(),
        workers().stream().filter(node -> !node.equals(source)).findFirst().orElseThrow());
    assertThat(APP.node()).isNotEqualTo(source);
  }

  @Test
  @Order(2)
  void nodesBackUpByThemselvesWithoutTheCredentialsOfEtcd() throws IOException {
    CLUSTER.set("addons", "{local-storage: {}, " + Postgres.addon() + "}");
    CLUSTER.set("volumes", bucket.volumes("5m"));
    CLUSTER.succeeds("apply", "--yes");
    await()
        .atMost(Duration.ofMinutes(4))
        .pollInterval(Duration.ofSeconds(5))
        .until(() -> !ids(DATABASE_CLAIM).isEmpty());

    assertThat(
            CLUSTER.on(
                workers().getFirst(),
                "cat /etc/mainstay/*.env; grep -rl "
                    + S3Server.ACCESS_KEY
                    + " /etc/mainstay || true"))
        .contains(S3Server.OTHER_ACCESS_KEY)
        .doesNotContain(S3Server.ACCESS_KEY, "/etc/mainstay/");
    CLUSTER.set(
        "volumes", bucket.volumes("never").replace(S3Server.OTHER_ACCESS_KEY, S3Server.ACCESS_KEY));
    assertThat(fails(3, "plan")).contains("volume-backup-settings-invalid");
    CLUSTER.set("volumes", bucket.volumes("never"));
    CLUSTER.succeeds("apply", "--yes", "--accept-loss", "volumes.backup");
  }

  /** restic 3219: the lock of a killed process blocked a repository for weeks. */
  @Test
  @Order(3)
  void aRestoreKeepsWhatItReplacesAndAStaleLockBlocksNothing() {
    APP.annotate("mainstay.dev/backup=files");
    assertThat(backUp(APP.claim()).path("kind").asString()).isEqualTo("live");
    String source = APP.node();
    String restic = "bash /etc/mainstay/volume-backup.sh restic " + APP.claim();
    CLUSTER.on(
        source,
        "%s backup --stdin-from-command sleep 20 > /dev/null 2>&1 & until [ -n \"$(%1$s list locks --no-lock -q)\" ]; do :; done; kill -9 $!"
            .formatted(restic));
    APP.annotate("mainstay.dev/backup-");
    backUp(APP.claim());
    JsonNode last = backUp(APP.claim());
    assertThat(last.path("kind").asString()).isEqualTo("consistent");
    assertThat(ids(APP.claim())).hasSize(2).startsWith(last.path("id").asString());
    String fingerprint = APP.fingerprint();
    APP.run("touch later");
    String target =
        workers().stream().filter(node -> !node.equals(source)).findFirst().orElseThrow();

    assertThat(fails(2, "volumes", "restore", APP.claim())).contains("--yes");
    CLUSTER.succeeds("volumes", "restore", APP.claim(), "--to", target, "--yes");

    assertThat(APP.node()).isEqualTo(target);
    assertThat(APP.fingerprint()).isEqualTo(fingerprint);
    assertThat(APP.run("ls")).doesNotContain("later");
    assertThat(CLUSTER.succeeds("volumes", "list").out())
        .containsPattern(APP.claim() + ":\n.* " + source + " .*replaced by a restore");
    CLUSTER.succeeds("volumes", "undo", APP.claim(), "--yes");
    assertThat(APP.run("ls")).contains("later");
    assertThat(APP.copies(workers())).hasSize(2);
    CLUSTER.succeeds("volumes", "discard", APP.claim(), "--yes");
    assertThat(APP.copies(workers())).singleElement().asString().startsWith(source);
  }

  /** K8up 910 counted a failed dump as a success, and 1109 truncated a large one. */
  @Test
  @Order(4)
  void onlyACompleteDumpIsABackup() {
    String annotate = "annotate --overwrite pvc " + Postgres.CLAIM + " mainstay.dev/backup-command";
    List<String> before = ids(DATABASE_CLAIM);
    for (String command : List.of("(pg_dump missing) | cat", "echo half; pg_dump missing")) {
      CLUSTER.kubectl(annotate + "='" + command + "'");
      assertThat(fails(1, "volumes", "backup", DATABASE_CLAIM))
          .contains("the backup command failed");
    }
    assertThat(CLUSTER.status().findValuesAsString("code")).contains("volume-backup-failed");
    assertThat(ids(DATABASE_CLAIM)).isEqualTo(before);
    assertThat(
            workers().stream()
                .map(node -> CLUSTER.tryOn(node, "cat /run/mainstay/dump-errors/*/*").stdout()))
        .anyMatch(errors -> errors.contains("pg_dump"));

    CLUSTER.kubectl(annotate + "='pg_dump postgres; head -c 300000000 /dev/zero; echo the end'");
    assertThat(backUp(DATABASE_CLAIM).path("kind").asString()).isEqualTo("dump");
    assertThat(fails(6, "volumes", "restore", DATABASE_CLAIM, "--yes")).contains("is a dump");
    String node = workers().getFirst();
    CLUSTER.succeeds(
        "volumes", "restore", DATABASE_CLAIM, "--as", "default/import", "--to", node, "--yes");

    assertThat(CLUSTER.kubectl("get pvc import")).contains("Bound");
    assertThat(
            CLUSTER.on(
                node,
                "cd "
                    + FilesApp.PARENT
                    + "/*_import.*; head -n 2 dump; tail -c 8 dump; find dump -size +300000000c"))
        .contains("PostgreSQL database dump")
        .endsWith("the end\ndump\n");
    CLUSTER.kubectl("delete pvc import");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> !CLUSTER.kubectl("get pv").contains("default/import"));
    assertThat(CLUSTER.on(node, "find " + FilesApp.PARENT + " -type d -name '*_import.*'"))
        .startsWith(FilesApp.PARENT + "/.deleted/")
        .hasLineCount(1);
    CLUSTER.kubectl(annotate + "-");
  }

  @Test
  @Order(5)
  void aDatabaseLosesNoWriteWhileAllWorkersAreReplaced() throws IOException {
    List<String> before = workers();
    CLUSTER.set("pools", "{big: {machine: {type: large}}}");
    CLUSTER.set("workers", "{w: {count: 2, pool: big}}");
    assertThat(CLUSTER.mainstay("plan").toString())
        .contains(DATABASE_CLAIM + " has ", "with a pause of its pods")
        .doesNotContain("also deletes");

    try (PostgresWriter writer = DATABASE.startWriter()) {
      CLUSTER.applyTwice();
      PostgresWriter.Report report = writer.report();
      System.out.println("e2e: all workers replaced: " + report);
      assertThat(report.missing()).isEmpty();
    }

    assertThat(workers()).hasSize(2).doesNotContainAnyElementsOf(before);
    DATABASE.amcheck();
  }

  @Test
  @Order(6)
  void aReplacementRestoresTheVolumesOfAServerThatIsOff() {
    String dead = APP.node();
    CLUSTER.succeeds("volumes", "move", DATABASE_CLAIM, "--to", dead);
    CLUSTER.kubectl(
        "annotate storageclass local-path mainstay.dev/on-node-loss=restore"
            + " mainstay.dev/max-backup-age=1s");
    CLUSTER.succeeds("volumes", "backup");
    String fingerprint = APP.fingerprint();
    String rows = DATABASE.sql("select count(*) from writes");
    CLUSTER.playground.stop(new NodeName(dead));
    CLUSTER.kubectl(
        "wait --for condition=Ready=Unknown --timeout 90s node/" + dead + ".saved.internal");

    assertThat(fails(6, "apply", "--yes", "--replace", dead)).contains("older than 1s");
    CLUSTER.kubectl("annotate --overwrite storageclass local-path mainstay.dev/max-backup-age=1h");
    CLUSTER.succeeds("apply", "--yes", "--replace", dead);

    assertThat(workers()).hasSize(2).doesNotContain(dead);
    APP.awaitReady();
    assertThat(APP.fingerprint()).isEqualTo(fingerprint);
    hasRows(rows);
    assertThat(CLUSTER.on("m1", "cat /var/lib/mainstay/runs"))
        .contains("Restored " + DATABASE_CLAIM, "after the loss of " + dead, " old.");
    CLUSTER.applyChangesNothing();
  }

  private static void hasRows(String rows) {
    await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(
            () -> assertThat(DATABASE.sql("select count(*) from writes")).isEqualTo(rows));
    DATABASE.amcheck();
  }

  @Test
  @Order(7)
  void aNewClusterGetsItsObjectsAndVolumesBackFromTheBucket() {
    DATABASE.sql("create table last as select 1");
    String rows = DATABASE.sql("select count(*) from writes");
    String fingerprint = APP.fingerprint();
    CLUSTER.on("m1", "bash /etc/mainstay/etcd-backup.sh");
    String backup =
        CLUSTER
            .succeeds("etcd", "backups", "-o", "json")
            .json()
            .path("backups")
            .valueStream()
            .filter(one -> one.path("location").asString().equals("bucket"))
            .findFirst()
            .orElseThrow()
            .path("file")
            .asString()
            .replaceFirst(".*/", "");
    assertThat(CLUSTER.succeeds("destroy", "--yes", "--abandon-volumes", "-v").toString())
        .contains("stop the pods, and back up", DATABASE_CLAIM, APP.claim());
    assertThat(CLUSTER.playground.hosts()).isEmpty();

    CLUSTER.succeeds("apply", "--yes", "--only", "servers/create");
    String identity = bucket.identity.toString();
    assertThat(
            CLUSTER.succeeds("etcd", "restore", backup, "--identity", identity, "--yes").toString())
        .doesNotContain("server-stray");
    CLUSTER.succeeds("apply", "--yes");
    CLUSTER.succeeds("volumes", "restore", "--all", "--yes");

    APP.awaitReady();
    assertThat(APP.fingerprint()).isEqualTo(fingerprint);
    hasRows(rows);
    assertThat(DATABASE.sql("table last")).isEqualTo("1");
    CLUSTER.applyChangesNothing();
  }

  @Test
  @Order(8)
  void aClaimThatDoesNotExistYetBindsToItsRestoredVolume() throws IOException {
    String fingerprint = APP.fingerprint();
    CLUSTER.kubectl("delete statefulset/files pvc/data-files-0");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> !CLUSTER.kubectl("get pv").contains("data-files-0"));

    assertThat(CLUSTER.succeeds("volumes", "restore", APP.claim(), "--yes").toString())
        .contains("when your application creates it");
    APP.deploy();

    assertThat(APP.fingerprint()).isEqualTo(fingerprint);
    CLUSTER.set("volumes", "");
    CLUSTER.succeeds("apply", "--yes", "--accept-loss", "volumes.backup");
    CLUSTER.applyChangesNothing();
    assertThat(CLUSTER.on(APP.node(), "ls /etc/mainstay /usr/local/lib/mainstay"))
        .doesNotContain("volume-backup", "restic", "java");
  }
}
