package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.autopilot.ClusterFileEdits;
import dev.mainstay.server.ApiClient;
import dev.mainstay.server.FormClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The server follows a worker of the shared cluster to a new address. */
@Order(SharedCluster.ORDER + 5)
@ExtendWith(SharedCluster.class)
final class ServerAutopilotE2E {
  private static final Cluster CLUSTER = SharedCluster.CLUSTER;
  private static final String PATH = "/clusters/" + SharedCluster.NAME;
  private static final NodeName WORKER = new NodeName("w1");

  private final List<String> messages = new CopyOnWriteArrayList<>();

  @Test
  void aMovedWorkerIsFoundOnceAnAdminAllowsTheRange(@TempDir Path data) throws IOException {
    Path file = CLUSTER.playground.clusterFile();
    String original = Files.readString(file);
    Address from =
        CLUSTER.playground.hosts().stream()
            .filter(host -> host.name().equals(WORKER))
            .findFirst()
            .orElseThrow()
            .address();
    Cidr range = Cidr.around(from + "/24").orElseThrow();
    Address to = range.address(29);
    List<Change> move =
        List.of(new Change(Change.Kind.MOVE, WORKER.value(), from.value(), to.value()));
    String enabled = original + "\nautopilot: {addresses: {search: [" + range + "]}}\n";
    Files.writeString(file, enabled);
    CLUSTER.succeeds("apply", "--yes");
    CLUSTER.playground.move(Map.of(WORKER, to), false);
    HttpServer webhook = webhook();
    try (ServerProcess server =
        ServerProcess.start(CLUSTER.program, data, "--playground", SharedCluster.NAME)) {
      FormClient pages = FormClient.of(server.link());
      ApiClient api = pages.api();
      api.post(
          "/webhooks",
          "url",
          "http://127.0.0.1:" + webhook.getAddress().getPort(),
          "events",
          List.of("autopilot"));
      eventually(() ->
          assertThat(api.get(PATH + "/autopilot").toString())
              .contains("autopilot-range-not-allowed"));
      assertThat(api.get(PATH + "/runs").path("runs")).isEmpty();
      assertThat(CLUSTER.succeeds("autopilot", "status").out())
          .contains("An instance is running: the server");

      api.call("PUT", PATH + "/autopilot/ranges", "ranges", List.of(range.toString()));

      eventually(() ->
          assertThat(api.get(PATH + "/runs").path("runs"))
              .as(api.get(PATH + "/autopilot").toString())
              .isNotEmpty());
      assertThat(
              api.settled(api.get(PATH + "/runs/1").path("run"), "succeeded")
                  .path("steps")
                  .toString())
          .contains("workers/move/w1");
      assertThat(pages.get(PATH + "/runs/1").body()).contains(Change.describe(move));
      assertThat(api.get(PATH).path("revision").asInt()).isEqualTo(2);
      assertThat(api.get(PATH + "/revisions/2").at("/files/cluster.yaml").asString())
          .isEqualTo(ClusterFileEdits.apply(enabled, move).text());
      eventually(() ->
          assertThat(messages)
              .anyMatch(text -> text.contains("succeeded: " + Change.describe(move))));
      api.post(PATH + "/autopilot/pause");
      eventually(() ->
          assertThat(pages.get(PATH).body()).contains("Autopilot: paused", Change.describe(move)));
      api.post(PATH + "/autopilot/resume");
      assertThat(api.get("/audit").findValuesAsString("action"))
          .contains("autopilot.run", "revision.create", "autopilot.pause");
    } finally {
      webhook.stop(0);
      Files.writeString(file, ClusterFileEdits.apply(original, move).text());
    }
    CLUSTER.succeeds("apply", "--yes");
    CLUSTER.isHealthy(Duration.ofMinutes(2));
  }

  private static void eventually(Runnable assertion) {
    await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(assertion::run);
  }

  private HttpServer webhook() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          messages.add(
              new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    server.start();
    return server;
  }
}
