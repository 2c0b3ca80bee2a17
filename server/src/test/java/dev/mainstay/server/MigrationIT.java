package dev.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Route;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A server starts on the rows that the first released server wrote. The comments of that dump have
 * its key, its tokens and its time.
 */
final class MigrationIT {
  private final List<String> dump =
      Files.readAllLines(Path.of("src/test/resources/database-v1.sql"));

  MigrationIT() throws IOException {}

  private String value(String name) {
    return dump.stream()
        .filter(line -> line.startsWith("-- " + name + ": "))
        .findFirst()
        .orElseThrow()
        .split(": ", 2)[1];
  }

  private void restore(ServerStorage storage) throws IOException, SQLException {
    Files.writeString(storage.key(), value("key"));
    String url =
        "jdbc:"
            + storage
                .databaseUrl()
                .map(its -> its.replace("mainstay@", ""))
                .orElse("sqlite:" + storage.directory().sqliteFile());
    Flyway.configure()
        .dataSource(url, "mainstay", "")
        .locations("classpath:dev/mainstay/server/storage/migrations")
        .target("1")
        .load()
        .migrate();
    try (var connection = DriverManager.getConnection(url, "mainstay", "");
        var statement = connection.createStatement()) {
      statement.executeUpdate(String.join("\n", dump));
    }
  }

  @ParameterizedTest
  @EnumSource(Engine.class)
  @Tag("postgres")
  void tokensAndHistoryKeepWorking(Engine engine, @TempDir Path directory)
      throws IOException, SQLException {
    ServerStorage storage = RunningServer.storage(directory, engine.newUrl());
    restore(storage);
    MovableClock clock = new MovableClock();
    clock.advance(Duration.between(clock.instant(), Instant.parse(value("time"))));
    try (RunningServer running = new RunningServer(storage, Optional.empty(), clock)) {
      ApiClient admin = new ApiClient(running.server.url(), value("admin"));
      ApiClient operator = new ApiClient(running.server.url(), value("operator"));
      ApiClient viewer = new ApiClient(running.server.url(), value("viewer"));
      for (Route route : running.server.routes()) {
        String path =
            route
                .path()
                .replace("{cluster}", "demo")
                .replace("{number}", "2")
                .replace("{node}", "m1")
                .replaceFirst("/volumes/\\w+$", "$0?claim=shop/db");
        // The dump has no backup and no guided setup to fill in.
        if (route.method().equals("GET")
            && route.access() != Access.PUBLIC
            && !path.contains("{")) {
          assertThat(
                  (route.contract().isPresent()
                          ? admin.send("GET", path, "")
                          : running.browser.get(path))
                      .statusCode())
              .as(path)
              .isIn(200, 204);
        }
      }
      assertThat(viewer.get("/clusters/demo/runs/2").path("run").toString())
          .contains("\"authors\":[\"admin\",\"olga\"]", "Upgrade to Kubernetes");
      assertThat(viewer.get("/clusters/demo/runs/3").path("log")).isNotEmpty();
      assertThat(viewer.get("/clusters/demo/schedules").path("schedules")).hasSize(1);
      viewer.fails("permission-denied", "GET", "/clusters/demo/revisions/1");
      operator.fails("permission-denied", "GET", "/clusters/demo/secrets");
      operator.fails("request-conflict", "POST", "/clusters/demo/runs/1/approve", "digest", "any");
      operator.settled(
          operator.post("/clusters/demo/changes/upgrade", "version", "1.37.3"), "plan-failed");

      Path removed =
          Files.writeString(
              directory.resolve("gone.yaml"), RunningServer.unreachableCluster("gone"));
      assertThat(running.server.importCluster(removed, directory).revision()).isEmpty();
      oldHistoryIsDeletedAndARevisionIsPurged(running);
    }
  }

  private static void oldHistoryIsDeletedAndARevisionIsPurged(RunningServer running) {
    ApiClient api = running.api;
    running.clock.advance(Duration.ofDays(3));
    api.call("PUT", "/retention", "historyDays", 4);
    assertThat(api.get("/clusters/demo/runs").path("runs")).hasSize(4);
    api.fails("invalid-request", "PUT", "/retention", "historyDays", 0);
    api.call("PUT", "/retention", "historyDays", 2);
    assertThat(api.get("/clusters/demo/runs").findValuesAsString("number")).containsExactly("4");
    assertThat(api.get("/clusters/demo/revisions").findValuesAsString("number"))
        .containsExactly("3", "1");
    assertThat(api.get("/clusters/demo/revisions/3/diff").path("from").asInt()).isEqualTo(1);

    api.fails("request-conflict", "DELETE", "/clusters/demo/revisions/1?confirm=demo");
    api.call("DELETE", "/clusters/demo/revisions/3?confirm=demo");
    api.fails("resource-not-found", "GET", "/clusters/demo/revisions/3");
    api.fails("resource-not-found", "GET", "/clusters/demo/revisions/3/diff");
    assertThat(
            FormClient.of(running.storage.signInLink("admin", running.clock))
                .get("/clusters/demo/runs/4")
                .body())
        .contains("were purged")
        .doesNotContain("+kubernetes");
  }
}
