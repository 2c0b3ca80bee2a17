package dev.mainstay.server.autopilot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.model.Cidr;
import dev.mainstay.server.RunningServer;
import dev.mainstay.server.storage.DataDirectory;
import dev.mainstay.server.storage.Database;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AutopilotIT {
  private static final String PATH = "/clusters/demo/autopilot";

  @Test
  void anAlertIsAnnouncedOnceAcrossRestarts(@TempDir Path directory) throws IOException {
    // A port that is bound without listening refuses connections.
    try (Socket host = new Socket()) {
      host.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      String file =
          "{name: demo, kubernetes: 1.36.3, ssh: {port: %s}, masters: {m1: 127.0.0.1}, autopilot: {addresses: {}}}"
              .formatted(host.getLocalPort());
      try (RunningServer running = new RunningServer(directory)) {
        running.api.post(
            "/clusters",
            "files",
            Map.of("cluster.yaml", file),
            "sshKey",
            RunningServer.newSshKey());
        running.api.fails(
            "invalid-request", "PUT", PATH + "/ranges", "ranges", List.of("127.0.0.1/8"));
        assertThat(
                running
                    .browser
                    .submit(PATH + "/ranges", "ranges", "127.0.0.0/30, ::1/128")
                    .statusCode())
            .isEqualTo(303);
        running.api.fails("request-conflict", "POST", PATH + "/pause");
      }
      for (int start = 0; start < 2; start++) {
        try (Database database =
            Database.sqlite(DataDirectory.create(directory.resolve("data")).sqliteFile())) {
          AutopilotStore store = new AutopilotStore(database);
          assertThat(
                  Stream.of("127.0.0.0/29", "127.0.0.2/31", "127.0.0.4/31")
                      .filter(range -> store.allows("demo", Cidr.parse(range).orElseThrow())))
              .containsExactly("127.0.0.2/31");
          store.setReport(
              "demo", new AutopilotReport("watching", store.report("demo").alerts(), List.of()));
        }
        try (RunningServer running = new RunningServer(directory)) {
          await()
              .atMost(Duration.ofMinutes(1))
              .until(() -> running.api.get(PATH).at("/report/state").asString().equals("unknown"));
          assertThat(running.api.get("/audit").findValuesAsString("action"))
              .containsOnlyOnce("autopilot.alert", "autopilot.allow");
          assertThat(running.browser.get("/clusters/demo").body())
              .contains("Autopilot: unknown", "127.0.0.0/30, ::1/128");
        }
      }
    }
  }
}
