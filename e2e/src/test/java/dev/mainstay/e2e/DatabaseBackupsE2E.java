package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Backups of busy databases whose claims have no annotations. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class DatabaseBackupsE2E {
  private static final Cluster CLUSTER = new Cluster("busy", Program.here());
  private static final Path SOURCES =
      Path.of("src/test/resources/dev/mainstay/e2e").toAbsolutePath();
  private static final CachedImage SQLITE_IMAGE =
      new CachedImage("example.test/sqlite:3", SOURCES.resolve("sqlite-image.sh"));

  /** Each check prints "ok" and a number that changes with the load. */
  private static final Database SQLITE =
      new Database(
          "sqlite",
          SQLITE_IMAGE,
          """
          sqlite3 /data/bank.db "select (select * from pragma_integrity_check), sum(abs(balance)) from accounts having sum(balance) = 0"
          """);

  private static final Database POSTGRES =
      new Database(
          "postgres",
          Postgres.IMAGE,
          """
          rm /data/data/postmaster.pid; chmod 700 /data/data
          pg_ctl -D /data/data -o '-c fsync=off' -l /tmp/log -s start || cat /tmp/log
          pg_amcheck --all --install-missing --heapallindexed
          psql -XqAt -c "select 'ok', count(*) from pgbench_history having sum(delta) = all (array[(select sum(abalance) from pgbench_accounts), (select sum(tbalance) from pgbench_tellers), (select sum(bbalance) from pgbench_branches)])"
          """);

  @TempDir private static Path directory;
  private static BackupBucket bucket;
  private static String addons;

  private record Database(String name, CachedImage image, String check) {
    String claim() {
      return "default/data-" + name + "-0";
    }

    /** Restores a backup into a new claim, and starts a pod that checks it. */
    void startCheck(String id) {
      CLUSTER.succeeds(
          "volumes",
          "restore",
          claim(),
          "--backup",
          id,
          "--as",
          "default/check-" + id,
          "--to",
          "w1",
          "--yes");
      CLUSTER.kubectl(
          """
          apply -f - <<'EOF'
          apiVersion: v1
          kind: Pod
          metadata: {name: check-%1$s}
          spec:
            restartPolicy: Never
            volumes: [{name: data, persistentVolumeClaim: {claimName: check-%1$s}}]
            containers:
            - name: check
              image: %2$s
              volumeMounts: [{name: data, mountPath: /data}]
              command:
              - sh
              - -ec
              - |
          %3$sEOF
          """
              .formatted(id, image.name(), check.indent(6)));
    }

    /** Each backup must restore, pass its check, and have other data than the rest. */
    void restores(List<String> ids) {
      ids.forEach(this::startCheck);
      assertThat(ids.stream().map(DatabaseBackupsE2E::resultOfCheck))
          .allMatch(result -> result.matches("ok\\|\\d+"))
          .doesNotHaveDuplicates();
    }
  }

  private static String resultOfCheck(String id) {
    await()
        .atMost(Duration.ofMinutes(3))
        .until(() ->
            CLUSTER
                .kubectl("get pod check-" + id + " -o jsonpath='{.status.phase}'")
                .matches("Succeeded|Failed"));
    String result = CLUSTER.kubectl("logs check-" + id).strip();
    CLUSTER.kubectl("delete pod/check-%1$s pvc/check-%1$s --wait=false".formatted(id));
    return result;
  }

  @BeforeAll
  static void create() throws IOException, InterruptedException {
    CLUSTER.down();
    CLUSTER.succeeds("playground", "up", "--masters", "1", "--workers", "3", "--hosts-only");
    bucket = new BackupBucket(CLUSTER, directory);
    addons =
        "local-storage: {}, %s, sqlite: {manifests: %s, images: [%s]}"
            .formatted(Postgres.addon(), SOURCES.resolve("sqlite.yaml"), SQLITE_IMAGE.archive());
    CLUSTER.set("addons", "{" + addons + "}");
    CLUSTER.set("volumes", volumes());
    CLUSTER.applyTwice();
    CLUSTER.kubectl("exec postgres-0 -- pgbench -q -i -s 2");
  }

  private static String volumes() {
    return bucket.volumes("never").replace("keep: 2", "keep: 20");
  }

  @AfterAll
  static void delete() {
    if (bucket != null) {
      bucket.close();
    }
    CLUSTER.down();
  }

  /** Takes {@code count} backups of each claim, which must be consistent. */
  private static List<JsonNode> backUp(int count, List<String> claims) {
    String[] command =
        Stream.concat(Stream.of("volumes", "backup", "-o", "json"), claims.stream())
            .toArray(String[]::new);
    List<JsonNode> backups = new ArrayList<>();
    for (int round = 0; round < count; round++) {
      CLUSTER.succeeds(command).json().path("backups").forEach(backups::add);
    }
    assertThat(backups)
        .hasSize(count * claims.size())
        .allMatch(backup -> backup.path("kind").asString().equals("consistent"));
    return backups;
  }

  private static List<String> ids(List<JsonNode> backups, Database database) {
    return backups.stream()
        .filter(backup -> backup.path("claim").asString().equals(database.claim()))
        .map(backup -> backup.path("id").asString())
        .toList();
  }

  private static void load(boolean isOn) {
    CLUSTER.kubectl("scale statefulset/sqlite --replicas " + (isOn ? 1 : 0));
    if (isOn) {
      CLUSTER.kubectl("rollout status statefulset/sqlite");
      CLUSTER.kubectl(
          "exec postgres-0 -- sh -c 'pgbench -n -c 2 -R 200 -T 3600 > /dev/null 2>&1 & echo $! >"
              + " /tmp/pgbench'");
    } else {
      CLUSTER.kubectl("exec postgres-0 -- sh -c 'kill $(cat /tmp/pgbench)'");
    }
  }

  private static void allRestore(int count) {
    load(true);
    List<JsonNode> backups = backUp(count, List.of(SQLITE.claim(), POSTGRES.claim()));
    assertThat(CLUSTER.kubectl("get pod sqlite-0 postgres-0 -o jsonpath='{..restartCount}'"))
        .isEqualTo("0 0");
    load(false);
    SQLITE.restores(ids(backups, SQLITE));
    POSTGRES.restores(ids(backups, POSTGRES));
  }

  @Test
  @Order(1)
  void aDamagedByteInTheBucketIsRepaired() throws IOException {
    backUp(1, List.of(SQLITE.claim()));
    try (Stream<Path> objects =
        Files.walk(directory.resolve("s3/backups/volumes/" + SQLITE.claim()))) {
      Path pack =
          objects.max(Comparator.comparingLong(file -> file.toFile().length())).orElseThrow();
      byte[] bytes = Files.readAllBytes(pack);
      bytes[bytes.length / 2] ^= 1;
      Files.write(pack, bytes);
    }

    List<JsonNode> backups = backUp(2, List.of(SQLITE.claim()));

    assertThat(CLUSTER.status().findValuesAsString("code")).contains("volume-backup-repaired");
    List<String> listed =
        CLUSTER
            .succeeds("volumes", "backups", SQLITE.claim(), "-o", "json")
            .json()
            .findValuesAsString("id");
    assertThat(listed).containsAll(ids(backups, SQLITE));
    SQLITE.restores(listed);
  }

  @Test
  @Order(2)
  void aWrongPasswordIsRefused() throws IOException {
    CLUSTER.set("volumes", volumes().replace("$ecret", "typo"));
    Program.Result result = CLUSTER.mainstay("apply", "--yes");
    CLUSTER.set("volumes", volumes());

    assertThat(result.exit()).as(result.toString()).isEqualTo(6);
    assertThat(result.toString()).contains("volume-backup-password-wrong");
    CLUSTER.applyChangesNothing();
  }

  @Test
  @Order(2)
  void aNodeGetsTheIdentityOfItsClusterBack() {
    String file = "/etc/mainstay/backup-identity";
    String identity = CLUSTER.on("w1", "cat %1$s; rm %1$s".formatted(file));
    assertThat(CLUSTER.status().toString()).contains(file + " is missing");

    CLUSTER.applyTwice();

    assertThat(CLUSTER.on("w1", "cat " + file)).isEqualTo(identity);
  }

  @Test
  @Order(3)
  void threeBackupsOfEachDatabaseRestore() {
    allRestore(3);
  }

  @Test
  @Order(4)
  @Tag("long")
  void twentyBackupsOfEachDatabaseRestore() {
    allRestore(20);
  }

  @Test
  @Order(5)
  @Tag("long")
  void twentyBackupsOfCloudNativePgCauseNoFailover() throws IOException {
    CloudNativePg database = new CloudNativePg(CLUSTER);
    CLUSTER.kubectl("scale statefulset/sqlite --replicas 0");
    CLUSTER.set(
        "addons",
        "{%s, %s, %s}"
            .formatted(addons, database.operatorAddon(), database.clusterAddon(Map.of())));
    CLUSTER.succeeds("apply", "--yes");
    database.awaitReadyInstances(3);
    String state =
        "get pods -l 'cnpg.io/podRole=instance' -o jsonpath='{..uid} {..restartCount}"
            + " {..conditions[?(@.type==\"Ready\")].lastTransitionTime}'";
    String primary =
        "get clusters.postgresql.cnpg.io pg -o jsonpath='{.status.targetPrimary}"
            + " {.status.targetPrimaryTimestamp} {.status.currentPrimaryTimestamp}'";
    List<String> before = List.of(CLUSTER.kubectl(state), CLUSTER.kubectl(primary));

    try (PostgresWriter writer = database.primary().startWriter()) {
      backUp(
          20,
          Stream.of("1", "2", "3", "1-wal", "2-wal", "3-wal").map("default/pg-"::concat).toList());
      PostgresWriter.Report report = writer.report();
      System.out.println("e2e: twenty backups of CloudNativePG: " + report);
      assertThat(report.missing()).isEmpty();
    }

    assertThat(List.of(CLUSTER.kubectl(state), CLUSTER.kubectl(primary))).isEqualTo(before);
    assertThat(database.readyInstances()).isEqualTo(3);
  }
}
