package dev.mainstay.cluster.checks.pods;

import dev.mainstay.cluster.logs.LogLine;
import dev.mainstay.cluster.logs.SecretPatterns;
import dev.mainstay.cluster.remote.Excerpt;

/** Quotes the messages of pods, events and the API server in problems. */
public final class ClusterMessages {
  private ClusterMessages() {}

  /**
   * A message of the cluster, without secrets and without backticks, which mark our own commands.
   */
  public static String quote(String message) {
    // An ID differs with every attempt, and would make each status differ from the previous one.
    return Excerpt.of(
        SecretPatterns.mask(
                LogLine.printable(message.strip().replace('`', '\'').replaceAll("\\s+", " ")))
            .replaceAll(" ?\"?\\b[0-9a-f]{64}\\b\"?", ""),
        400);
  }
}
