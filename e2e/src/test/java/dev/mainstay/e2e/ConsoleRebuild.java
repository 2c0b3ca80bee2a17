package dev.mainstay.e2e;

import static org.awaitility.Awaitility.await;

import dev.mainstay.server.ApiClient;
import dev.mainstay.server.FormClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * The result of a rebuild through the console.
 *
 * @param review the text of the run's page before the approval, without markup
 * @param state the final state, such as {@code succeeded}
 * @param log the lines of the run's log, and then its message
 */
record ConsoleRebuild(String review, String state, String log) {
  /**
   * Starts a console, imports {@code cluster}, rebuilds it, and stops the console. Only the console
   * learns the new host keys.
   *
   * @param data an empty directory for the console
   * @param replaced the nodes that have a new machine at their address
   */
  static ConsoleRebuild run(Cluster cluster, Path data, Path identity, List<String> replaced)
      throws IOException {
    try (ServerProcess server = ServerProcess.start(cluster.program, data, cluster.with())) {
      FormClient pages = FormClient.of(server.link());
      ApiClient api = pages.api();
      String name = api.get("/clusters").at("/clusters/0/name").asString();
      String path = "/clusters/" + name;
      api.call(
          "PUT", path + "/secrets", "name", "age-identity", "value", Files.readString(identity));

      JsonNode run = api.post(path + "/runs", "kind", "rebuild", "replace", replaced);
      JsonNode keys = settled(api, run).at("/review/unknownHostKeys");
      if (!keys.isEmpty()) {
        run = api.post(ApiClient.pathOf(run) + "/resume", "trust", keys);
      }
      String digest = api.settled(run, "awaiting-approval").at("/review/digest").asString();
      String review = pages.get(ApiClient.pathOf(run)).body().replaceAll("<[^>]*>", "");
      api.post(ApiClient.pathOf(run) + "/approve", "digest", digest, "confirm", name);

      JsonNode end = settled(api, run);
      String log =
          end.path("log")
              .valueStream()
              .map(line -> line.path("line").asString() + "\n")
              .collect(Collectors.joining("", "", end.at("/run/message").asString()));
      return new ConsoleRebuild(review, end.at("/run/state").asString(), log);
    }
  }

  /** As {@link ApiClient#settled}, for any state. */
  private static JsonNode settled(ApiClient api, JsonNode run) {
    return await()
        .atMost(Duration.ofMinutes(15))
        .pollInSameThread()
        .pollInterval(Duration.ofSeconds(1))
        .until(
            () -> api.get(ApiClient.pathOf(run)),
            now -> !now.at("/run/state").asString().matches("planning|queued|running"));
  }
}
