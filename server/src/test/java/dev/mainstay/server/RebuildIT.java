package dev.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Plans the real rebuild of a cluster that is down. */
final class RebuildIT {
  private static final String PATH = "/clusters/demo";
  private static final String RECIPIENT =
      "age1ctsqh3r2x5cetkk4qkgxnnlhukn5hdz7pknau2f4q569qlrh2qgsd6wtyq";
  private static final String IDENTITY =
      "AGE-SECRET-KEY-1AFJDPUYM8NRDHL79JJS7WA7K7JXGHG923ZY9N8GYMJCXHTE782WSDTSN7J";

  /** The port of the host and of the bucket. It never responds. */
  private final ServerSocket down = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

  private final RunningServer server;

  RebuildIT(@TempDir Path directory) throws IOException {
    server = new RunningServer(directory);
  }

  @AfterEach
  void stop() throws IOException {
    down.close();
    server.close();
  }

  private void addCluster(String settings) {
    String file =
        "name: demo\nkubernetes: 1.36.3\nssh: {port: %d}\nmasters: {m1: 127.0.0.1}\n"
            .formatted(down.getLocalPort());
    server.api.post("/clusters", "files", Map.of("cluster.yaml", file + settings));
  }

  private void setIdentity() {
    server.api.call("PUT", PATH + "/secrets", "name", "age-identity", "value", IDENTITY);
  }

  private String failureOf(JsonNode run) {
    return server.api.settled(run, "plan-failed").at("/run/message").asString();
  }

  @Test
  void theFormPlansARebuildThatNeedsTheIdentityAndABackup() {
    addCluster("");
    assertThat(server.browser.get(PATH + "/backups").body()).contains("Plan the rebuild");
    assertThat(
            server
                .browser
                .submit(
                    PATH + "/runs",
                    "kind",
                    "rebuild",
                    "at",
                    "2027-01-31T12:00Z",
                    "replace",
                    "m1",
                    "acceptLoss",
                    "",
                    "revision",
                    "")
                .statusCode())
        .isEqualTo(303);
    JsonNode run = server.api.get(PATH + "/runs").at("/runs/0");
    assertThat(failureOf(run)).contains("no secret named age-identity");

    setIdentity();
    JsonNode again = server.api.post(ApiClient.pathOf(run) + "/resume");
    assertThat(failureOf(again)).contains("no encrypted etcd backup", "until 2027-01-31T12:00:00Z");
    assertThat(server.browser.get(ApiClient.pathOf(again)).body())
        .contains("Rebuild the cluster", "replace m1");
  }

  @Test
  void anOperatorCannotRequestIt() {
    addCluster("");
    FormClient operator = server.user("olga", "operator", "demo");
    assertThat(operator.get(PATH + "/backups").body()).doesNotContain("Plan the rebuild");
    assertThat(operator.submit(PATH + "/runs", "kind", "rebuild").statusCode()).isEqualTo(403);
  }

  @Test
  void theBucketGetsNoVariableOfTheConsole() {
    addCluster(
        """
        etcd:
          backup:
            recipient: %s
            s3: {url: "http://127.0.0.1:%d/backups", accessKey: {env: PATH}, secretKey: {env: PATH}}
        """
            .formatted(RECIPIENT, down.getLocalPort()));
    setIdentity();
    assertThat(failureOf(server.api.post(PATH + "/runs", "kind", "rebuild")))
        .contains("no secret named env:PATH");
  }
}
