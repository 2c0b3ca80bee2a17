package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.server.ApiClient;
import dev.mainstay.server.FormClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import tools.jackson.databind.JsonNode;

/** Shows, backs up, moves and restores one volume through the server. */
final class ServerVolumes {
  private final FormClient pages;
  private final ApiClient api;
  private final String name;
  private final String path;
  private final String claim;

  private ServerVolumes(ServerProcess server, String claim) {
    this.pages = FormClient.of(server.link());
    this.api = pages.api();
    this.name = api.get("/clusters").at("/clusters/0/name").asString();
    this.path = "/clusters/" + name;
    this.claim = claim;
  }

  /**
   * Afterwards, {@code claim} is on {@code target} with the data that it had at the start, and has
   * no unused copy.
   *
   * @param cluster has {@code volumes.backup}, and matches its cluster file
   * @param data an empty directory for the server
   * @param claim as {@code NAMESPACE/NAME}; its files are backed up, and it is not on {@code
   *     target}
   */
  static void moveAndRestore(Cluster cluster, Path data, String claim, String target)
      throws IOException {
    try (ServerProcess server = ServerProcess.start(cluster.program, data, cluster.with())) {
      ServerVolumes volumes = new ServerVolumes(server, claim);
      String backup = volumes.backUp();
      volumes.move(target);
      volumes.restore(backup);
    }
  }

  /** Returns the ID of the new backup. */
  private String backUp() {
    eventually(() -> assertThat(api.get(path + "/status").has("check")).isTrue());
    api.settled(api.post(path + "/runs", "kind", "volume-backup", "claim", claim), "succeeded");
    JsonNode listed = api.get(path + "/volumes/backups?claim=" + claim);
    assertThat(listed.path("problems")).isEmpty();
    String id = listed.at("/backups/0/id").asString();
    assertThat(pages.get(path + "/volumes/backups?claim=" + claim).body()).contains(id);

    String labels = "{claim=\"%s\",cluster=\"%s\"}".formatted(claim, name);
    eventually(() ->
        assertThat(api.send("GET", "/metrics", "").body())
            .contains(
                "mainstay_cluster_volume_backup_timestamp_seconds" + labels,
                "mainstay_cluster_volume_backup_failing" + labels + " 0.0",
                "mainstay_cluster_volume_backup_overdue" + labels + " 0.0"));
    assertThat(volume("?measure=true").has("bytes")).isTrue();
    assertThat(pages.get(path + "/volumes").body()).contains(claim);

    return id;
  }

  private void move(String target) {
    approve(
        api.post(path + "/runs", "kind", "volume-move", "claim", claim, "target", target), false);
    eventually(() -> assertThat(volume("").path("node").asString()).isEqualTo(target));
  }

  private void restore(String backup) {
    approve(
        api.post(path + "/runs", "kind", "volume-restore", "claim", claim, "backup", backup), true);
    eventually(() -> assertThat(volume("").path("copies")).isNotEmpty());
    approve(api.post(path + "/runs", "kind", "volume-discard", "claim", claim), true);
    eventually(() -> assertThat(volume("").path("copies")).isEmpty());
  }

  private void approve(JsonNode run, boolean isDangerous) {
    JsonNode review = api.settled(run, "awaiting-approval").path("review");
    assertThat(review.has("danger")).as(review.toString()).isEqualTo(isDangerous);
    api.post(
        ApiClient.pathOf(run) + "/approve",
        "digest",
        review.path("digest").asString(),
        "confirm",
        isDangerous ? name : "");
    api.settled(run, "succeeded");
  }

  private JsonNode volume(String query) {
    JsonNode list = api.get(path + "/volumes" + query);
    return list.path("volumes")
        .valueStream()
        .filter(one -> one.path("claim").asString().equals(claim))
        .findFirst()
        .orElseThrow(() -> new AssertionError(claim + " is missing in " + list));
  }

  private static void eventually(Runnable assertion) {
    await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(assertion::run);
  }
}
