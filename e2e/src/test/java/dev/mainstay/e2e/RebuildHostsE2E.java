package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import dev.mainstay.playground.HostOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A rebuild on listed hosts. The first master and one worker are lost, and one worker survives. */
final class RebuildHostsE2E {
  private final Cluster cluster = new Cluster("lost", Program.here());

  @AfterEach
  void delete() {
    cluster.down();
  }

  @Test
  void eachClaimGetsItsOwnDataOrWaits(@TempDir Path directory) throws Exception {
    cluster.down();
    cluster.succeeds("playground", "up", "--masters", "1", "--workers", "2", "--hosts-only");
    try (BackupBucket bucket = new BackupBucket(cluster, directory)) {
      Files.writeString(
          cluster.playground.clusterFile(), bucket.settings(), StandardOpenOption.APPEND);
      cluster.set("addons", "{local-storage: {}}");
      cluster.set("volumes", bucket.volumes("never"));
      cluster.succeeds("apply", "--yes");
      FilesApp survivor = createOn("w2", "survivor");
      FilesApp saved = createOn("w1", "saved");
      FilesApp unsaved = createOn("w1", "unsaved");
      unsaved.annotate("mainstay.dev/backup=off");
      cluster.on("m1", "/etc/mainstay/etcd-backup.sh");
      FilesApp later = createOn("w1", "later");
      String savedFiles = saved.fingerprint();
      String laterFiles = later.fingerprint();
      cluster.succeeds("volumes", "backup");
      Instant good = Instant.now();
      saved.run("echo mistake > static/random");
      survivor.run("echo newer > after-the-backup");
      await().until(() -> Instant.now().isAfter(good.plusSeconds(1)));
      cluster.succeeds("volumes", "backup", saved.claim());

      List<String> rebuild =
          List.of(
              "rebuild",
              "--identity",
              bucket.identity.toString(),
              "--at",
              good.toString(),
              "--yes",
              "--accept-new-host-keys");
      Program.Result checked = run(rebuild, "--check", "-o", "json");
      assertThat(checked.exit()).as(checked.toString()).isEqualTo(11);
      assertThat(checked.json().path("problems").findValuesAsString("where"))
          .containsExactly(unsaved.claim());

      reinstall("m1", Role.MASTER);
      reinstall("w1", Role.WORKER);
      Program.Result unknown = run(rebuild);
      assertThat(unknown.exit()).as(unknown.toString()).isEqualTo(6);
      assertThat(unknown.err()).contains("--replace m1 --replace w1");

      Program.Result waiting = run(rebuild, "--replace", "m1", "--replace", "w1");
      System.out.println(waiting);
      assertThat(waiting.exit()).as(waiting.toString()).isEqualTo(6);
      assertThat(waiting.err()).contains("rebuild-claim-waits", "--accept-loss " + unsaved.claim());
      saved.awaitReady();
      assertThat(saved.fingerprint()).isEqualTo(savedFiles);
      assertThat(survivor.run("cat after-the-backup")).contains("newer");
      later.deploy();
      assertThat(later.fingerprint()).isEqualTo(laterFiles);
      assertThat(cluster.kubectl("get pod unsaved-0 -o jsonpath={.status.phase}"))
          .isEqualTo("Pending");
      assertThat(cluster.status().path("problems").toString()).contains("rebuild-claim-waits");
      for (String node : List.of("w1", "w2")) {
        assertThat(cluster.on(node, "ls /var/log/files-app 2> /dev/null || true"))
            .doesNotContain("-starts");
      }

      Program.Result decided = run(rebuild, "--accept-loss", unsaved.claim());
      assertThat(decided.exit()).as(decided.toString()).isZero();
      unsaved.awaitReady();
      assertThat(unsaved.run("ls")).doesNotContain("static");
      cluster.isHealthy();
      cluster.applyChangesNothing();

      // The rebuilt cluster loses its master again, and an admin uses the console.
      cluster.on("m1", "/etc/mainstay/etcd-backup.sh");
      reinstall("m1", Role.MASTER);
      ConsoleRebuild console =
          ConsoleRebuild.run(
              cluster,
              Files.createDirectory(directory.resolve("console")),
              bucket.identity,
              List.of("m1"));
      assertThat(console.state()).as(console.log()).isEqualTo("succeeded");
      assertThat(console.review()).contains(saved.claim() + " keeps its current data");
      assertThat(saved.fingerprint()).isEqualTo(savedFiles);
    }
  }

  private Program.Result run(List<String> command, String... options) {
    return cluster.mainstay(
        Stream.concat(command.stream(), Stream.of(options)).toArray(String[]::new));
  }

  private FilesApp createOn(String node, String name) {
    String other = (node.equals("w1") ? "w2" : "w1") + ".lost.internal";
    cluster.kubectl("cordon " + other);
    FilesApp app = new FilesApp(cluster, name).create();
    cluster.kubectl("uncordon " + other);
    return app;
  }

  /** Another empty machine gets the address. */
  private void reinstall(String host, Role role) {
    cluster.playground.remove(new NodeName(host));
    cluster.playground.add(role, new NodeName(host), HostOptions.DEFAULT);
  }
}
