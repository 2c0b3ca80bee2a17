package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** What happens when the API and the disks disagree about a volume. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class VolumeDisksE2E {
  private static final Cluster CLUSTER = new Cluster("disks", Program.here());
  private static final FilesApp APP = new FilesApp(CLUSTER, "files");
  private static final FilesApp OTHER = new FilesApp(CLUSTER, "other");
  private static final FilesApp NEWER = new FilesApp(CLUSTER, "newer");

  @TempDir private static Path directory;
  private static BackupBucket bucket;

  @BeforeAll
  static void create() throws IOException, InterruptedException {
    CLUSTER.upWithProvider(1, 2);
    CLUSTER.set("addons", "{local-storage: {}}");
    CLUSTER.succeeds("apply", "--yes");
    bucket = new BackupBucket(CLUSTER, directory);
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

  private static String fails(int exit, String... arguments) {
    Program.Result result = CLUSTER.mainstay(arguments);
    assertThat(result.exit()).as(result.toString()).isEqualTo(exit);
    return result.toString();
  }

  private static void awaitOutput(String kubectl, String text) {
    await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(() -> assertThat(CLUSTER.kubectl(kubectl)).contains(text));
  }

  /** Takes the directory away, as an unmounted disk does. */
  private static void waitsForItsDirectory(FilesApp app) {
    String node = app.node();
    String path = app.directory();
    String pod = app.name() + "-0";
    CLUSTER.on(node, "mv " + path + " /opt/away");
    CLUSTER.kubectl("delete pod " + pod);
    awaitOutput("get events --field-selector reason=FailedMount,involvedObject.name=" + pod, path);

    assertThat(fails(11, "status")).contains(app.claim(), "volume-directory-missing");

    CLUSTER.on(node, "test ! -e %1$s && mv /opt/away %1$s".formatted(path));
    app.isCompleteOn(node, workers());
  }

  @Test
  @Order(1)
  void aPodWaitsForAMissingDirectory() {
    assertThat(Cluster.problems(CLUSTER.isHealthy())).isEmpty();
    waitsForItsDirectory(APP);
  }

  @Test
  @Order(2)
  void applyProtectsAVolumeOfTheEarlierKindWithoutRestartingItsPod() {
    CLUSTER.kubectl("annotate storageclass local-path defaultVolumeType-");
    OTHER.create();
    assertThat(OTHER.volume(".spec.hostPath.type")).isEqualTo("DirectoryOrCreate");
    String pod = "get pod other-0 -o jsonpath='{.metadata.uid} {..restartCount}'";
    String before = CLUSTER.kubectl(pod);
    assertThat(CLUSTER.mainstay("status").toString())
        .contains(OTHER.claim(), "volume-needs-repair");

    CLUSTER.applyTwice();

    assertThat(CLUSTER.kubectl(pod)).isEqualTo(before);
    waitsForItsDirectory(OTHER);
  }

  @Test
  @Order(3)
  void aDeletedClaimReturnsWithoutABucket() {
    String node = APP.node();
    String fingerprint = APP.fingerprint();
    deleteClaim(APP);
    awaitNoVolume(APP);
    assertThat(CLUSTER.succeeds("volumes", "list").out())
        .containsPattern(APP.claim() + ":\n.* " + node + " .*deleted with its claim");
    assertThat(Cluster.problems(CLUSTER.isHealthy())).isEmpty();

    CLUSTER.succeeds("volumes", "restore", APP.claim(), "--yes");
    APP.deploy();

    APP.isCompleteOn(node, workers());
    assertThat(APP.fingerprint()).isEqualTo(fingerprint);
  }

  private static void deleteClaim(FilesApp app) {
    CLUSTER.kubectl("delete statefulset/%1$s pvc/data-%1$s-0".formatted(app.name()));
  }

  private static void awaitNoVolume(FilesApp app) {
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> !CLUSTER.kubectl("get pv").contains(app.claim()));
  }

  @Test
  @Order(4)
  void applyRepairsAProvisionerThatMayNotDeleteVolumes() {
    FilesApp app = new FilesApp(CLUSTER, "blocked").create();
    CLUSTER.kubectl(
        "label --overwrite namespace local-path-storage"
            + " pod-security.kubernetes.io/enforce=baseline");
    deleteClaim(app);
    awaitOutput("get pv", "Released");
    assertThat(fails(11, "status")).contains("Pod Security");

    CLUSTER.succeeds("apply", "--yes");

    awaitNoVolume(app);
    assertThat(app.copies(workers())).hasSize(1);
    CLUSTER.succeeds("volumes", "discard", app.claim(), "--yes");
    assertThat(app.copies(workers())).isEmpty();
  }

  @Test
  @Order(5)
  void aDiskThatRunsShortLosesItsDeletedDirectoriesAndIsReported() throws IOException {
    String mount = "/mnt/volumes";
    workers()
        .forEach(node ->
            CLUSTER.on(
                node, "mkdir -p %1$s; mount -t tmpfs -o size=300m tmpfs %1$s".formatted(mount)));
    CLUSTER.set("addons", "{local-storage: {values: {path: " + mount + "}}}");
    CLUSTER.succeeds("apply", "--yes");

    FilesApp app = new FilesApp(CLUSTER, "large").create();
    assertThat(app.directory()).startsWith(mount);
    String node = app.node();

    app.run("fallocate -l 275M first");
    assertThat(CLUSTER.succeeds("status").toString()).contains("volume-disk-low", app.claim());
    app.run("cat /dev/zero > rest 2> /dev/null || true");
    assertThat(fails(11, "status")).contains("volume-disk-full", app.claim());

    deleteClaim(app);
    awaitNoVolume(app);
    CLUSTER.on(node, "systemctl start mainstay-volume-cleanup");
    awaitOutput("get events --field-selector reason=DeletedVolumeEvicted", "data-large-0");
    assertThat(CLUSTER.on(node, "find " + mount + " -name 'pvc-*'")).isEmpty();

    CLUSTER.set("addons", "{local-storage: {}}");
    CLUSTER.set("volumes", bucket.volumes("never"));
    CLUSTER.succeeds("apply", "--yes");
    workers().forEach(worker -> CLUSTER.on(worker, "umount " + mount));
  }

  @Test
  @Order(6)
  void undoAndDiscardChangeOnlyTheNamedClaim() {
    CLUSTER.succeeds("volumes", "backup");
    CLUSTER.kubectl("create quota claims --hard persistentvolumeclaims=2");
    awaitOutput("get quota claims", "2/2");
    assertThat(fails(6, "volumes", "restore", APP.claim(), "--as", "default/copy", "--yes"))
        .contains("quota");
    CLUSTER.kubectl("delete quota claims");
    assertThat(fails(6, "volumes", "restore", APP.claim(), "--as", OTHER.claim(), "--yes"))
        .contains("--accept-loss " + OTHER.claim());

    CLUSTER.succeeds("volumes", "restore", APP.claim(), OTHER.claim(), "--yes");
    OTHER.run("echo new > after-restore");
    CLUSTER.succeeds("volumes", "undo", APP.claim(), "--yes");
    CLUSTER.succeeds("volumes", "discard", APP.claim(), "--yes");

    assertThat(OTHER.run("cat after-restore")).contains("new");
    assertThat(OTHER.copies(workers())).hasSize(2);
    assertThat(APP.copies(workers())).hasSize(1);
    CLUSTER.succeeds("volumes", "discard", OTHER.claim(), "--yes");
  }

  @Test
  @Order(7)
  void aRestoreOfEtcdKeepsEachVolumeWhereItsNewestDataIs() {
    String backup =
        CLUSTER
            .succeeds("etcd", "backup", "--to", directory.resolve("etcd").toString(), "-o", "json")
            .json()
            .path("file")
            .asString();
    String source = APP.node();
    String target = workers().stream().filter(node -> !node.equals(source)).findAny().orElseThrow();
    CLUSTER.on(
        "m1",
        "systemd-run --unit phases sh -c 'kubectl --kubeconfig /etc/kubernetes/admin.conf get pvc"
            + " data-files-0 --watch > /run/phases'");
    CLUSTER.succeeds("volumes", "move", APP.claim(), "--to", target);
    assertThat(CLUSTER.on("m1", "systemctl stop phases; cat /run/phases"))
        .contains("Bound")
        .doesNotContain("Lost");
    APP.run("echo moved > marker");
    NEWER.create().run("echo newer > marker");
    OTHER.run("echo deleted > marker");
    deleteClaim(OTHER);
    awaitNoVolume(OTHER);

    Program.Result restored = CLUSTER.succeeds("etcd", "restore", backup, "--yes");

    System.out.println(restored);
    assertThat(restored.toString()).contains(APP.claim(), OTHER.claim(), NEWER.claim());
    NEWER.deploy();
    assertThat(APP.node()).isEqualTo(target);
    eachClaimHasItsMarker();
    CLUSTER.isHealthy(Duration.ofMinutes(2));
    CLUSTER.applyChangesNothing();
  }

  private static void eachClaimHasItsMarker() {
    Map.of(APP, "moved", NEWER, "newer", OTHER, "deleted")
        .forEach((app, marker) -> {
          app.awaitReady();
          assertThat(CLUSTER.kubectl("exec " + app.name() + "-0 -- cat /data/marker"))
              .contains(marker);
        });
    for (String node : workers()) {
      assertThat(CLUSTER.on(node, "cat /var/log/files-app/*-starts 2> /dev/null || true"))
          .isEmpty();
    }
  }

  @Test
  @Order(8)
  void aDirectoryWithoutAVolumeKeepsItsServer() throws IOException {
    List<String> before = workers();
    String node = NEWER.node();
    String volume = NEWER.volume(".metadata.name");
    CLUSTER.kubectl(
        "patch pv " + volume + " -p '{\"spec\": {\"persistentVolumeReclaimPolicy\": \"Retain\"}}'");
    deleteClaim(NEWER);
    CLUSTER.kubectl("delete pv " + volume);
    assertThat(CLUSTER.mainstay("status").toString())
        .contains("volume-directory-unnamed", NEWER.claim());
    CLUSTER.set("pools", "{big: {machine: {type: large}}}");
    CLUSTER.set("workers", "{w: {count: 2, pool: big}}");

    assertThat(fails(6, "apply", "--yes")).contains("--accept-loss " + NEWER.claim());
    assertThat(workers()).contains(node);

    CLUSTER.succeeds("volumes", "restore", NEWER.claim(), "--yes");
    NEWER.deploy();
    CLUSTER.succeeds("apply", "--yes");
    assertThat(workers()).hasSize(2).doesNotContainAnyElementsOf(before);
    eachClaimHasItsMarker();
  }
}
