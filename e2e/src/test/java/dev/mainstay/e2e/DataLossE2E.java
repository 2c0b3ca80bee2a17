package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.model.NodeName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** What keeps an apply and a destruction from losing data that nobody has named. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class DataLossE2E {
  private static final Cluster CLUSTER = new Cluster("consent", Program.here());
  private static final FilesApp OWNED = new FilesApp(CLUSTER, "owned");
  private static final FilesApp APP = new FilesApp(CLUSTER, "files");
  private static final String DEFINITION =
      """
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata: {name: databases.example.test}
      spec:
        group: example.test
        scope: Namespaced
        names: {kind: Database, plural: databases}
        versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
      ---
      {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}}
      """;

  @TempDir private static Path directory;
  private static Path manifests;
  private static BackupBucket bucket;

  @BeforeAll
  static void create() throws IOException, InterruptedException {
    // An only worker would be rebooted without a drain.
    CLUSTER.upWithProvider(1, 2);
    manifests =
        Files.writeString(
            directory.resolve("shop.yaml"),
            DEFINITION
                + "---\n{apiVersion: example.test/v1, kind: Database, metadata: {name: db}}\n");
    CLUSTER.set("addons", "{local-storage: {}, shop: {manifests: " + manifests + "}}");
    CLUSTER.succeeds("apply", "--yes");
    bucket = new BackupBucket(CLUSTER, directory);
    OWNED.deploy();
    APP.deploy();
  }

  @AfterAll
  static void delete() {
    if (bucket != null) {
      bucket.close();
    }
    CLUSTER.down();
  }

  private static String fails(int exit, String... arguments) {
    Program.Result result = CLUSTER.mainstay(arguments);
    assertThat(result.exit()).as(result.toString()).isEqualTo(exit);
    return result.toString();
  }

  @Test
  @Order(1)
  void statusReportsWhatAPlanWouldRepair() {
    assertThat(Cluster.problems(CLUSTER.isHealthy())).isEmpty();
    CLUSTER.kubectl("delete configmap settings");
    CLUSTER.kubectl(
        "annotate --overwrite storageclass local-path"
            + " storageclass.kubernetes.io/is-default-class=false");
    assertThat(CLUSTER.succeeds("status").toString())
        .contains("ConfigMap default/settings")
        .doesNotContain("StorageClass");

    CLUSTER.kubectl("delete clusterrolebinding mainstay:local-storage");
    assertThat(fails(11, "status"))
        .contains("ClusterRoleBinding mainstay:local-storage", "addon-unhealthy");

    CLUSTER.succeeds("apply", "--yes");
    assertThat(Cluster.problems(CLUSTER.isHealthy())).isEmpty();
    assertThat(CLUSTER.kubectl("get storageclass")).doesNotContain("(default)");
  }

  @Test
  @Order(2)
  void aDroppedObjectThatOwnsAClaimNeedsTheNameOfThatClaim() throws IOException {
    String uid = CLUSTER.kubectl("get database db -o jsonpath='{.metadata.uid}'");
    CLUSTER.kubectl(
        "patch pvc data-owned-0 -p '{\"metadata\": {\"ownerReferences\": [{\"apiVersion\": \"example.test/v1\", \"kind\": \"Database\", \"name\": \"db\", \"uid\": \"%s\"}]}}'"
            .formatted(uid));
    String loss = "the claim " + OWNED.claim() + ", which is deleted with Database default/db";
    CLUSTER.set("addons", "{local-storage: {}}");
    assertThat(fails(6, "apply", "--yes", "--remove", "shop")).contains(loss);

    CLUSTER.set("addons", "{local-storage: {}, shop: {manifests: " + manifests + "}}");
    Files.writeString(manifests, DEFINITION);
    assertThat(fails(6, "apply"))
        .contains(loss, "--accept-loss " + OWNED.claim())
        .doesNotContain(APP.claim());
    assertThat(CLUSTER.kubectl("get database/db pvc/data-owned-0")).contains("Bound");

    CLUSTER.succeeds("apply", "--accept-loss", OWNED.claim());
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> CLUSTER.kubectl("get pvc data-owned-0").contains("Terminating"));
  }

  @Test
  @Order(3)
  void aDrainDoesNotCompleteTheDeletionOfAClaim() {
    assertThat(CLUSTER.status().findValuesAsString("code")).contains("claim-terminating");

    assertThat(fails(6, "apply", "--yes", "--reboot", OWNED.node()))
        .contains("the deleted claim " + OWNED.claim());
    OWNED.run("test -s log");

    CLUSTER.kubectl("delete statefulset owned");
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> !CLUSTER.kubectl("get pv").contains("data-owned"));
  }

  @Test
  @Order(4)
  void destroyDeletesNothingThatIsNotSaved() {
    assertThat(fails(6, "destroy", "--yes", "--backup"))
        .contains("the local volume " + APP.claim(), "the CA keys");
    assertThat(CLUSTER.playground.hosts()).hasSize(3);
  }

  @Test
  @Order(5)
  void endingTheBackupsNeedsConsent() throws IOException {
    CLUSTER.set("volumes", bucket.volumes("never"));
    CLUSTER.succeeds("apply", "--yes");

    CLUSTER.set("volumes", "");
    assertThat(fails(6, "apply", "--yes"))
        .contains("all future backups of " + APP.claim(), "--accept-loss volumes.backup");
    CLUSTER.set("volumes", bucket.volumes("never"));
  }

  @Test
  @Order(6)
  void theVolumeOfAServerThatIsOffNeedsMoreThanItsName() {
    String node = APP.node();
    CLUSTER.playground.stop(new NodeName(node));
    try {
      assertThat(fails(6, "apply", "--yes", "--replace", node))
          .contains("the local volume " + APP.claim(), "loss-not-accepted");
      assertThat(CLUSTER.playground.hosts()).hasSize(3);
    } finally {
      CLUSTER.playground.start(new NodeName(node));
    }
    APP.awaitReady();
  }

  @Test
  @Order(7)
  void aFailedLastBackupKeepsTheClusterAndRestartsItsPods() {
    assertThat(fails(6, "destroy", "--yes", "--no-backup"))
        .contains("the local volume " + APP.claim());
    String node = APP.node();
    CLUSTER.on(node, "mv /etc/mainstay/volume-backup.sh /root");
    try {
      assertThat(fails(1, "destroy", "--yes")).contains("no server was deleted", APP.claim());
    } finally {
      CLUSTER.on(node, "mv /root/volume-backup.sh /etc/mainstay");
    }
    assertThat(CLUSTER.playground.hosts()).hasSize(3);
    APP.awaitReady();
  }

  @Test
  @Order(8)
  void theLastBackupHasWhatAPodWritesWhileItStops() {
    CLUSTER.kubectl(
        """
        patch statefulset files -p '{"spec": {"template": {"spec": {"containers": [{"name": "app", "lifecycle": {"preStop": {"exec": {"command": ["sh", "-c", "sleep 3; echo last > /data/stopped"]}}}}]}}}}'\
        """);
    CLUSTER.kubectl("rollout status statefulset/files --timeout 90s");
    APP.run("test ! -e stopped");

    assertThat(CLUSTER.succeeds("destroy", "--yes").err()).contains("Saved ");
    assertThat(CLUSTER.playground.hosts()).isEmpty();

    CLUSTER.succeeds("apply", "--yes");
    CLUSTER.succeeds("volumes", "restore", APP.claim(), "--yes");
    APP.deploy();
    assertThat(APP.run("cat stopped")).contains("last");
  }
}
