package dev.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.etcd.BackupRecord;
import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Gate;
import dev.mainstay.server.http.Listener;
import dev.mainstay.server.http.Reply;
import dev.mainstay.server.http.Routes;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.RandomText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DownloadsIT {
  @Test
  void downloadsAreCompleteAndAudited(@TempDir Path directory)
      throws IOException, InterruptedException {
    try (RunningServer running = new RunningServer(directory);
        Database database = Database.sqlite(directory.resolve("data/mainstay.db"))) {
      String text = RunningServer.unreachableCluster("demo");
      running.api.post(
          "/clusters",
          "files",
          Map.of("cluster.yaml", text, "../shared/ca.pem", "a", "/etc/motd", "b"));
      Map<String, byte[]> revision = running.browser.archive("/clusters/demo/revisions/1/download");
      assertThat(revision)
          .containsOnlyKeys("files/cluster.yaml", "up1/shared/ca.pem", "root/etc/motd");
      assertThat(revision.get("files/cluster.yaml")).asString().isEqualTo(text);

      byte[] snapshot = RandomText.bytes(300_000);
      Path backups = Files.createDirectories(directory.resolve("data/backups/demo"));
      Files.write(backups.resolve("one.db"), snapshot);
      Files.writeString(backups.resolve("one.db.pki"), "keys");
      Files.writeString(
          backups.resolve("one.db.json"),
          new BackupRecord(
                  "demo",
                  "id",
                  "1",
                  "m1",
                  "leader",
                  Instant.EPOCH,
                  "3.6.0",
                  1,
                  -1,
                  1,
                  1,
                  1,
                  snapshot.length,
                  "digest",
                  Optional.empty(),
                  Optional.empty())
              .text());
      Map<String, byte[]> backup =
          running.browser.archive("/clusters/demo/backups/one.db/download");
      assertThat(backup).containsOnlyKeys("one.db", "one.db.json", "one.db.pki");
      assertThat(backup.get("one.db")).isEqualTo(snapshot);
      assertThat(running.browser.get("/clusters/demo/backups/one.db.pki/download").statusCode())
          .isEqualTo(404);

      // Seven entries share each time, so the limit of a batch falls inside a group.
      database.update(
          "WITH RECURSIVE n(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i < 2099) INSERT"
              + " INTO audit SELECT 1 + i / 7, 'ann', '', 'demo', 'filler', i, '' FROM n");
      String log = running.browser.get("/clusters/demo/audit/download").body();
      assertThat(log.lines().filter(line -> line.contains("filler")))
          .hasSize(2100)
          .doesNotHaveDuplicates();
      assertThat(log)
          .containsSubsequence("revision.download", "backup.download", "audit.download")
          .doesNotContain("sign-in");
      assertThat(running.browser.get("/audit/download").body())
          .contains("sign-in", "backup.download");
    }
  }

  @Test
  void aDownloadThatFailsHalfwayAlsoFailsForTheClient() {
    Routes routes = new Routes();
    routes.page(
        "/file",
        Access.PUBLIC,
        _ ->
            Reply.download(
                "file",
                out -> {
                  for (int i = 0; i < 3; i++) {
                    out.write(new byte[100_000]);
                  }
                  throw new IOException("the disk failed");
                }));
    Gate.Identities nobody =
        new Gate.Identities() {
          @Override
          public Optional<Gate.Identity> ofSession(String secret) {
            return Optional.empty();
          }

          @Override
          public Optional<Gate.Identity> ofToken(String secret) {
            return Optional.empty();
          }
        };
    Gate gate = new Gate(RunningServer.LOOPBACK, nobody, _ -> false, (_, _, _, _) -> {});
    List<String> log = new CopyOnWriteArrayList<>();
    try (Listener listener =
        new Listener(RunningServer.LOOPBACK, routes.all(), gate, (_, _) -> "", log::add)) {
      FormClient client = new FormClient(RunningServer.LOOPBACK.url(listener.port()));
      assertThatThrownBy(() -> client.get("/file")).isInstanceOf(UncheckedIOException.class);
      assertThat(log).singleElement().asString().contains("the disk failed");
    }
  }
}
