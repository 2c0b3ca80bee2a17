package dev.mainstay.controller.volumes.restic;

import dev.mainstay.controller.api.Json;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Explains why restic has failed. */
public final class ResticErrors {
  static final int INCOMPLETE = 3;
  static final int LOCKED = 11;
  static final String WRONG_PASSWORD = "the existing backups have another password";

  /** A request that restic will repeat. The groups are the request and the cause. */
  static final Pattern RETRY = Pattern.compile("(.*?) returned error, retrying after \\S+: (.*)");

  static final Pattern RECOVERY = Pattern.compile("(.*?) operation successful after \\d+ retries");

  private static final Pattern VANISHED =
      Pattern.compile(
          ".*(no such file or directory|not a directory|too many levels of symbolic links|changed"
              + " type, refusing to archive)");

  private ResticErrors() {}

  /** A clause for the exit {@code status} and the error output. */
  public static String describe(int status, String errors) {
    return switch (status) {
      case LOCKED ->
          "another process has locked the repository; the lock of a dead process expires after 30"
              + " minutes";
      case 12 -> WRONG_PASSWORD;
      case 124 ->
          errors
              .lines()
              .map(RETRY::matcher)
              .filter(Matcher::matches)
              .map(retry -> ofBucket(retry.group(2)))
              .findFirst()
              .orElse("the bucket does not respond");
      default -> {
        List<String> messages = messages(errors).toList();
        yield "restic exited with status "
            + status
            + Stream.concat(
                    messages.stream().filter(VANISHED.asMatchPredicate().negate()),
                    messages.stream())
                .findFirst()
                .map(": "::concat)
                .orElse("");
      }
    };
  }

  static String ofBucket(String cause) {
    return cause.matches("(?i).*(timeout|context canceled).*")
        ? "the bucket does not respond: " + cause
        : "requests to the bucket keep failing: " + cause;
  }

  /** Whether a backup is incomplete only because files were deleted or replaced meanwhile. */
  static boolean hasOnlyVanishedFiles(String errors) {
    List<String> failures =
        errors
            .lines()
            .map(ResticErrors::json)
            .map(line -> line.at("/error/message").asString(""))
            .filter(message -> !message.isEmpty())
            .toList();
    return !failures.isEmpty() && failures.stream().allMatch(VANISHED.asMatchPredicate());
  }

  private static Stream<String> messages(String errors) {
    return errors
        .lines()
        .filter(line -> !RETRY.matcher(line).matches() && !RECOVERY.matcher(line).matches())
        .map(line -> {
          JsonNode json = json(line);
          return json.at("/error/message").asString(json.path("message").asString(line));
        })
        .filter(message -> !message.isBlank());
  }

  /** A missing node for any other line. */
  static JsonNode json(String line) {
    try {
      return line.startsWith("{") ? Json.read(line, JsonNode.class) : MissingNode.getInstance();
    } catch (IllegalArgumentException notJson) {
      return MissingNode.getInstance();
    }
  }
}
