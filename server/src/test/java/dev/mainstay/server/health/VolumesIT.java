package dev.mainstay.server.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.mainstay.cluster.etcd.bucket.BucketAccess;
import dev.mainstay.features.volumes.backup.BackupInfo;
import dev.mainstay.features.volumes.status.VolumeList;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.VolumeBackupSpec;
import dev.mainstay.model.file.VolumeBackupKeys;
import dev.mainstay.server.ApiClient;
import dev.mainstay.server.FormClient;
import dev.mainstay.server.RunningServer;
import dev.mainstay.server.clusters.Allowances;
import dev.mainstay.server.clusters.Clusters;
import dev.mainstay.server.clusters.FileSet;
import dev.mainstay.server.clusters.Secrets;
import dev.mainstay.server.clusters.StateFiles;
import dev.mainstay.server.clusters.Workspace;
import dev.mainstay.server.clusters.Workspaces;
import dev.mainstay.server.storage.DataDirectory;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.Vault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Volumes in a cluster whose only host refuses connections. */
final class VolumesIT {
  private static final String CLUSTER = "/clusters/demo";
  private static final String RUNS = CLUSTER + "/runs";
  private static final String PEM = "-----BEGIN CERTIFICATE-----\n";
  private static final Instant NOW = Instant.ofEpochSecond(1_000_000);

  private final Path directory;
  private final RunningServer running;
  private final ApiClient api;
  private final Database database;
  private final Workspaces workspaces;

  VolumesIT(@TempDir Path directory) {
    this.directory = directory;
    running = new RunningServer(directory);
    api = running.api;
    database = Database.sqlite(new DataDirectory(directory.resolve("data")).sqliteFile());
    Vault vault = Vault.open(directory.resolve("key"), database);
    Clusters clusters = new Clusters(database, vault, running.clock);
    workspaces =
        new Workspaces(
            clusters,
            new Secrets(database, vault, running.clock),
            new StateFiles(database, clusters),
            DataDirectory.create(directory.resolve("drafts")),
            new Allowances(List.of(), Optional.empty()),
            Map.of("HOME", directory.toString()),
            running.clock);
  }

  @AfterEach
  void stop() {
    database.close();
    running.close();
  }

  private static String file(String password, String key, String ca) {
    return RunningServer.unreachableCluster("demo")
        + """
        addons: {local-storage: {}}
        volumes:
          backup:
            every: 1h
            password: %s
            s3: {url: "https://127.0.0.1:1/volumes", accessKey: %s, secretKey: %s, ca: "%s"}
        """
            .formatted(password, key, key, ca);
  }

  private void addCluster() {
    api.post(
        "/clusters",
        "files",
        Map.of("cluster.yaml", file("{env: PASSWORD}", "{file: key}", "ca.pem"), "ca.pem", PEM),
        "sshKey",
        RunningServer.newSshKey());
    await().atMost(Duration.ofSeconds(30)).until(() -> api.get(CLUSTER + "/status").has("check"));
  }

  private String metrics() {
    return api.send("GET", "/metrics", "").body();
  }

  private static VolumeList.Entry volume(String claim, String state, int hoursAgo) {
    return new VolumeList.Entry(
        claim,
        "w1",
        "/data",
        "1Gi",
        Optional.empty(),
        "restore",
        state,
        hoursAgo > 2,
        Optional.of(
            new BackupInfo(
                claim, "0123abcd", NOW.minusSeconds(3600L * hoursAgo), 1, "live", false)),
        "move",
        List.of(copy("5c1e09d7", "kept", "replaced by a restore")));
  }

  private static VolumeList.CopyInfo copy(String id, String kind, String origin) {
    return new VolumeList.CopyInfo(id, "w2", "/<b>copy</b>", kind, origin, NOW, Optional.of(4096L));
  }

  private static VolumeList.Entry withoutBackup(
      String claim, String node, VolumeList.CopyInfo... copies) {
    return new VolumeList.Entry(
        claim,
        node,
        "",
        "",
        Optional.empty(),
        "wait",
        node.isEmpty() ? "off" : "none",
        false,
        Optional.empty(),
        "",
        List.of(copies));
  }

  private void store(VolumeList.Entry... volumes) {
    ClusterSpec spec =
        workspaces.validate(workspaces.clusters().files("demo", 1)).spec().orElseThrow();
    new Observations(database, Optional.empty())
        .store(
            "demo",
            new Check(
                NOW,
                Health.HEALTHY,
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                Optional.of(
                    VolumeCheck.of(spec, new VolumeList(List.of(volumes), List.of()), NOW))),
            Optional.empty(),
            new Observations.Reported(Health.HEALTHY, false, Instant.EPOCH));
  }

  @Test
  void pagesAndMetricsShowTheLastCheckAndNeverHideAFailedQuery() {
    addCluster();
    assertThat(metrics()).contains("volumes_listed{cluster=\"demo\"} 0.0");
    assertThat(running.browser.get(CLUSTER + "/volumes").body())
        .contains("could not list the volumes")
        .doesNotContain("has no volumes");
    assertThat(api.get(CLUSTER + "/volumes/backups?claim=a/ok").path("problems")).hasSize(1);
    assertThat(running.browser.get(CLUSTER + "/volumes/backups?claim=a/ok").body())
        .contains("class=\"problems\"")
        .doesNotContain("has no backup");

    store(
        volume("a/ok", "ok", 0),
        volume("a/old", "old", 3),
        volume("a/failing", "failing", 1),
        volume("a/both", "failing", 3),
        volume("a/off", "off", 9));
    assertThat(metrics().replace(",cluster=\"demo\"", ""))
        .contains(
            "volumes_listed{cluster=\"demo\"} 1.0",
            "volume_backup_timestamp_seconds{claim=\"a/ok\"} 1000000.0",
            "failing{claim=\"a/ok\"} 0.0",
            "overdue{claim=\"a/ok\"} 0.0",
            "overdue{claim=\"a/old\"} 1.0",
            "failing{claim=\"a/failing\"} 1.0",
            "overdue{claim=\"a/failing\"} 0.0",
            "overdue{claim=\"a/both\"} 1.0")
        .doesNotContain("a/off");
    String page = CLUSTER + "/volumes/claim?claim=a/ok";
    assertThat(running.browser.get(page).body())
        .contains("1Gi", "Unfinished move", "Plan the undo", "Plan to discard")
        .doesNotContain("<b>");
    FormClient viewer = running.user("vera", "viewer", "demo");
    assertThat(viewer.get(page).body())
        .contains("a/ok")
        .doesNotContain("Plan ", "Back up now", "name=\"copy\"");

    api.post(CLUSTER + "/check");
    await().atMost(Duration.ofSeconds(30)).until(() -> api.get(CLUSTER + "/volumes").has("error"));
    assertThat(metrics()).contains("volumes_listed{cluster=\"demo\"} 0.0").doesNotContain("a/ok");
    assertThat(viewer.get(CLUSTER + "/volumes").body()).contains("may be out of date", "a/ok");

    running.addCluster("other");
    assertThat(running.browser.get(RUNS).body()).contains("/volumes\"", "name=\"volumes\"");
    assertThat(running.browser.get("/clusters/other/runs").body()).doesNotContain("volumes");
    assertThat(api.get("/clusters/other/volumes").path("error").asString())
        .contains("local-storage");
  }

  @Test
  void copiesAreListedWithTheirOriginEvenWithoutAVolume() {
    addCluster();
    store(
        withoutBackup(
            "a/gone",
            "",
            copy("00000001", "deleted", "deleted with its claim"),
            copy("00000002", "unnamed", "without a PersistentVolume, first used")));
    String[] facts = {
      "00000001",
      "Deleted with its claim",
      "00000002",
      "Without a PersistentVolume",
      "5 kB",
      "<td>w2</td>",
      NOW.toString(),
      "This claim has no volume."
    };
    assertThat(running.browser.get(CLUSTER + "/volumes").body()).contains(facts);
    assertThat(running.browser.get(CLUSTER + "/volumes/claim?claim=a/gone").body())
        .contains(facts)
        .contains("name=\"copy\" value=\"00000001\"", "name=\"copy\" value=\"00000002\"")
        .doesNotContain("Plan the undo", "Plan the move");
    assertThat(running.browser.get(CLUSTER + "/volumes/sizes?claim=a/gone").body())
        .contains(facts)
        .contains("may be out of date");
  }

  @Test
  void aVolumeWithoutABackupIsAWarningAlsoInTheOverview() {
    addCluster();
    store(volume("a/ok", "ok", 0), volume("a/off", "off", 9), withoutBackup("a/new", "w1"));
    assertThat(running.browser.get(CLUSTER + "/volumes/claim?claim=a/new").body())
        .contains("badge warn\">no backup")
        .doesNotContain("badge good");
    assertThat(running.browser.get(CLUSTER).body())
        .contains("Last etcd backup", "badge warn\">1 of 2 current");
  }

  @Test
  void aListFromBeforeARunIsNotShown() {
    addCluster();
    store(volume("a/ok", "ok", 0));
    String page = CLUSTER + "/volumes/claim?claim=a/ok";
    api.settled(api.post(RUNS, "kind", "volume-undo", "claim", "a/ok"), "plan-failed");
    assertThat(running.browser.get(page).body()).contains("5c1e09d7");

    database.update("UPDATE runs SET state = 'succeeded', started_at = ?", NOW);
    assertThat(running.browser.get(page).body())
        .contains("Listing the volumes again")
        .doesNotContain("5c1e09d7");
  }

  @Test
  void aCheckOfTheLastReleaseStillOpens() {
    addCluster();
    store(withoutBackup("a/db", "w1"));
    assertThat(
            database.update(
                "UPDATE checks SET document = REPLACE(document, ?, '') WHERE document LIKE"
                    + " '%copyDetails%'",
                ",\"copyDetails\":[]"))
        .isTrue();
    assertThat(running.browser.get(CLUSTER + "/volumes").body()).contains("a/db");
  }

  @Test
  void theAlertRulesUseOnlyExportedMetrics() throws IOException {
    addCluster();
    store(volume("a/ok", "ok", 0));
    assertThat(metrics())
        .contains(
            Pattern.compile("mainstay_\\w+")
                .matcher(Files.readString(Path.of("../docs/examples/server-alerts.yaml")))
                .results()
                .map(match -> match.group() + "{")
                .toList());
  }

  @Test
  void requestsNeedTheirRoleAndValidFields() {
    addCluster();
    ApiClient planner = running.user("pat", "planner", "demo").api();
    ApiClient operator = running.user("olga", "operator", "demo").api();
    planner.fails("permission-denied", "POST", RUNS, "kind", "volume-backup");
    api.settled(operator.post(RUNS, "kind", "volume-backup"), "failed");
    JsonNode move = planner.post(RUNS, "kind", "volume-move", "claim", "a/db", "target", "w9");
    assertThat(api.settled(move, "plan-failed").at("/run/message").asString())
        .contains("no node named w9");
    for (String kind : List.of("volume-restore", "volume-undo", "volume-discard")) {
      operator.fails("permission-denied", "POST", RUNS, "kind", kind, "claim", "a/db");
      api.fails("invalid-request", "POST", RUNS, "kind", kind);
      api.fails("usage", "POST", RUNS, "kind", kind, "claim", "../db");
    }
    api.fails("invalid-request", "POST", RUNS, "kind", "volume-move", "claim", "a/db");
    api.fails("usage", "POST", RUNS, "kind", "volume-restore", "claim", "a/db", "backup", "x");
    api.fails("invalid-request", "POST", RUNS, "kind", "undo", "claim", "a/db");
    api.fails(
        "invalid-request",
        "POST",
        RUNS,
        "kind",
        "volume-undo",
        "claim",
        "a/db",
        "copy",
        "5c1e09d7");
    api.fails(
        "invalid-request", "POST", RUNS, "kind", "volume-discard", "claim", "a/db", "copy", "");
    api.fails(
        "usage",
        "POST",
        RUNS,
        "kind",
        "volume-restore",
        "claim",
        "a/db",
        "copy",
        "5c1e09d7",
        "target",
        "m1");
    api.post(RUNS, "kind", "volume-discard", "claim", "a/db", "copy", "5c1e09d7");
    api.fails("invalid-request", "POST", RUNS, "kind", "reset", "volumes", "move");
    api.post(
        RUNS,
        "kind",
        "volume-restore",
        "claim",
        "a/db",
        "backup",
        "0123abcd",
        "target",
        "m1",
        "newClaim",
        "a/new");
    JsonNode apply =
        api.post(CLUSTER + "/changes/replace-node", "name", "m1", "volumes", "abandon");
    api.settled(apply, "plan-failed");
    assertThat(running.browser.get(ApiClient.pathOf(apply)).body())
        .contains("value=\"abandon\" selected");
    assertThat(api.get(CLUSTER + "/audit").toString())
        .contains(
            "a/db, to w9",
            "a/db, 0123abcd, as a/new, to m1",
            "a/db, copy 5c1e09d7",
            "replace m1, abandon volumes");
  }

  @Test
  void theKeyUsesOnlyTheSecretsAndFilesOfItsCluster() throws IOException {
    Path own = Files.writeString(directory.resolve("own"), PEM);
    Map<String, String> environment = Map.of("PASSWORD", "of-the-server");
    FileSet files =
        FileSet.EMPTY.withClusterFile(
            file("{env: PASSWORD}", "{file: \"" + own + "\"}", own.toString()));
    try (Workspace workspace =
        workspaces.openDraft(
            files.with(own.toString(), PEM + "revision"),
            Map.of("env:PASSWORD", "sesame", "file:" + own, "key"))) {
      VolumeBackupSpec backup = VolumeBackupKeys.of(workspace.cluster().spec()).orElseThrow();
      BucketAccess access = new BucketAccess(backup.bucket());
      assertThat(backup.password().reveal("password", environment)).isEqualTo("sesame");
      assertThat(access.secretKey()).isEqualTo("key");
      assertThat(access.ca()).contains(PEM + "revision");
    }
    try (Workspace workspace = workspaces.openDraft(files.with(own.toString(), PEM), Map.of())) {
      VolumeBackupSpec backup = VolumeBackupKeys.of(workspace.cluster().spec()).orElseThrow();
      assertThatThrownBy(() -> backup.password().reveal("password", environment))
          .hasMessageContaining("the console has no secret named");
      assertThatThrownBy(() -> new BucketAccess(backup.bucket()))
          .hasMessageContaining("the console has no secret named");
    }
    try (Workspace workspace = workspaces.openDraft(files, Map.of("file:" + own, "key"))) {
      assertThatThrownBy(() ->
              new BucketAccess(
                  VolumeBackupKeys.of(workspace.cluster().spec()).orElseThrow().bucket()))
          .satisfies(failure ->
              assertThat(workspace.describe((RuntimeException) failure)).contains(own.toString()));
    }
  }
}
