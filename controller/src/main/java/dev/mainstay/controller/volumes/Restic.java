package dev.mainstay.controller.volumes;

import dev.mainstay.controller.api.Json;
import dev.mainstay.controller.linux.Programs;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The repository of one claim. Its methods throw {@link IllegalStateException} if restic fails.
 *
 * @param command starts restic with the repository and the credentials
 */
record Restic(List<String> command) {
  /** The name of a dump in its snapshot. */
  static final String DUMP = "dump";

  private static final int NO_REPOSITORY = 10;
  private static final Duration MAINTENANCE = Duration.ofHours(1);

  /**
   * Creates the repository if it is missing. Removes only the locks of processes that no longer
   * run.
   */
  void open() {
    Programs.Result result = tryRun(MAINTENANCE, List.of("unlock"));
    require(result.status() == NO_REPOSITORY ? tryRun(MAINTENANCE, List.of("init")) : result);
  }

  /** Returns the ID of a snapshot that is not marked as complete yet. */
  String save(String directory, List<String> tags, Duration timeout) {
    return snapshotId(require(tryRun(timeout, backup(tags, directory))));
  }

  /** The same for the data that {@code dump} writes. */
  String save(Programs.Input dump, List<String> tags, Duration timeout) {
    return snapshotId(
        require(
            Programs.run(timeout, dump, line(backup(tags, "--stdin", "--stdin-filename", DUMP)))));
  }

  /** The fixed host name keeps the backups incremental after a move. */
  private static List<String> backup(List<String> tags, String... source) {
    return Stream.concat(
            Stream.of(
                "backup",
                "--json",
                "--quiet",
                "--host",
                "mainstay",
                "--group-by",
                "host",
                "--tag",
                String.join(",", tags)),
            Stream.of(source))
        .toList();
  }

  private static String snapshotId(String output) {
    return output
        .lines()
        .filter(line -> line.startsWith("{"))
        .map(line ->
            Json.read(line.getBytes(StandardCharsets.UTF_8), JsonNode.class)
                .path("snapshot_id")
                .asString(""))
        .filter(id -> !id.isEmpty())
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("restic reported no snapshot"));
  }

  /** This changes the ID of the snapshot. */
  void markComplete(String id, Backup.Kind kind) {
    require(tryRun(MAINTENANCE, List.of("tag", "--add", Snapshot.KIND + "=" + kind.word(), id)));
  }

  List<Snapshot> snapshots() {
    return Snapshot.parse(
        require(tryRun(MAINTENANCE, List.of("snapshots", "--json", "--no-lock"))));
  }

  void delete(List<Snapshot> snapshots) {
    if (!snapshots.isEmpty()) {
      require(
          tryRun(
              MAINTENANCE,
              Stream.concat(Stream.of("forget", "--prune"), snapshots.stream().map(Snapshot::id))
                  .toList()));
    }
  }

  private Programs.Result tryRun(Duration timeout, List<String> arguments) {
    return Programs.run(timeout, "", line(arguments));
  }

  private String[] line(List<String> arguments) {
    return Stream.concat(command.stream(), arguments.stream()).toArray(String[]::new);
  }

  private static String require(Programs.Result result) {
    if (result.status() != 0) {
      throw new IllegalStateException(ResticErrors.describe(result.status(), result.errors()));
    }
    return result.output();
  }
}
