package dev.mainstay.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks, schedules and webhooks, and several instances on one database. */
final class BackgroundIT {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @TempDir private Path directory = Path.of("");

  @ParameterizedTest
  @EnumSource(Engine.class)
  @Tag("postgres")
  void anUnreachableClusterAndAFailedScheduledBackupAreReported(Engine engine) throws IOException {
    List<String> received = new CopyOnWriteArrayList<>();
    AtomicBoolean isAvailable = new AtomicBoolean();
    HttpServer slack =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    slack.createContext(
        "/hook",
        exchange -> {
          boolean accepts = isAvailable.get();
          String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
          if (accepts) {
            received.add(body);
          }
          exchange.sendResponseHeaders(accepts ? 200 : 503, -1);
          exchange.close();
        });
    slack.start();
    try (RunningServer running =
        new RunningServer(RunningServer.storage(directory, engine.newUrl()), Optional.empty())) {
      ApiClient api = running.api;
      api.post(
          "/webhooks",
          "url",
          "http://127.0.0.1:" + slack.getAddress().getPort() + "/hook",
          "events",
          List.of("degraded", "run-failed"));
      running.addCluster("demo");
      await()
          .atMost(LIMIT)
          .until(() -> {
            api.post("/clusters/demo/check");
            return api.get("/webhooks").toString().contains("failed: HTTP 503");
          });
      isAvailable.set(true);
      assertThat(api.get("/webhooks").toString()).doesNotContain("/hook");
      assertThat(api.send("GET", "/metrics", "").body())
          .contains(
              "mainstay_cluster_health{cluster=\"demo\",health=\"unreachable\"} 1.0",
              "mainstay_cluster_problems{cluster=\"demo\",code=\"ssh-connection-refused\",severity=\"error\"}");
      assertThat(running.browser.get("/clusters/demo").body())
          .contains("Unreachable", "ssh-connection-refused");

      api.fails(
          "invalid-request",
          "POST",
          "/clusters/demo/schedules",
          "task",
          "backup",
          "cron",
          "often",
          "timeZone",
          "UTC");
      api.fails(
          "invalid-request",
          "POST",
          "/clusters/demo/schedules",
          "task",
          "backup",
          "cron",
          "* * * * *",
          "timeZone",
          "Mars");
      api.fails(
          "confirmation-required",
          "POST",
          "/clusters/demo/schedules",
          "task",
          "drill",
          "fault",
          "etcd-leader",
          "cron",
          "0 1 * * *",
          "timeZone",
          "UTC");
      api.post(
          "/clusters/demo/schedules",
          "task",
          "backup",
          "cron",
          "0 * * * *",
          "timeZone",
          "Asia/Kolkata");
      running.clock.advance(Duration.ofHours(5));
      await().atMost(LIMIT).untilAsserted(() -> assertThat(received).hasSize(2));
      assertThat(received)
          .anyMatch(body -> body.startsWith("{\"text\":\"Cluster demo is unreachable."))
          .anyMatch(body ->
              body.contains("Run 1 (backup) of cluster demo failed")
                  && body.contains(running.server.url() + "/clusters/demo/runs/1"));
      assertThat(api.get("/clusters/demo/runs").path("runs"))
          .as("five missed times fire once")
          .hasSize(1);
    } finally {
      slack.stop(0);
    }
  }

  @Test
  @Tag("postgres")
  void dataMovesToPostgresWhereTwoInstancesFireAScheduleOnce() {
    ServerStorage sqlite = RunningServer.storage(directory, Optional.empty());
    String url = Postgres.newDatabase();
    String token;
    try (RunningServer running = new RunningServer(sqlite, Optional.empty())) {
      running.addCluster("demo");
      running.api.post(
          "/clusters/demo/schedules", "task", "backup", "cron", "0 0 1 1 *", "timeZone", "UTC");
      running.api.settled(running.api.post("/clusters/demo/runs", "kind", "backup"), "failed");
      token = running.api.token();
      assertThatThrownBy(() -> sqlite.copyTo(url))
          .hasMessageContaining("a running server is using");
    }
    assertThat(sqlite.copyTo(url)).isPositive();
    assertThatThrownBy(() -> sqlite.copyTo(url)).hasMessageContaining("already contains");
    ServerStorage withoutKey =
        new ServerStorage(
            directory.resolve("second"), Optional.of(url), Optional.empty(), Map.of());
    assertThatThrownBy(() -> new RunningServer(withoutKey, Optional.empty()))
        .hasMessageContaining("cannot use the encryption key");

    ServerStorage withKey =
        new ServerStorage(withoutKey.dataDirectory(), Optional.of(url), sqlite.keyFile(), Map.of());
    try (RunningServer first =
            new RunningServer(
                RunningServer.storage(directory, Optional.of(url)), Optional.empty());
        RunningServer second = new RunningServer(withKey, Optional.empty())) {
      ApiClient old = new ApiClient(second.server.url(), token);
      assertThat(old.get("/clusters/demo/revisions/1").at("/files/cluster.yaml").asString())
          .isEqualTo(RunningServer.unreachableCluster("demo"));
      assertThat(old.get("/clusters/demo/runs/1").path("log")).isNotEmpty();
      ApiClient api = first.browser.api("days", "365");
      Duration untilDue =
          Duration.between(
              Instant.now(),
              Instant.parse(
                  api.get("/clusters/demo/schedules").at("/schedules/0/nextAt").asString()));
      first.clock.advance(untilDue);
      second.clock.advance(untilDue);
      ApiClient later = FormClient.of(withKey.signInLink("admin", second.clock)).api();
      await().atMost(LIMIT).until(() -> later.get("/clusters/demo/runs").path("runs").size() > 1);
      await()
          .during(Duration.ofSeconds(4))
          .atMost(LIMIT)
          .until(() -> later.get("/clusters/demo/runs").path("runs").size() == 2);
    }
  }
}
