package dev.mainstay.endpoint;

import java.util.Comparator;
import java.util.List;

/** Determines the order in which a new connection tries the masters. */
final class Choice {
  private Choice() {}

  /**
   * The properties of a master that determine its rank.
   *
   * @param sessions its number of connections, including those that are being opened
   * @param lastChosen the sequence number of the last choice that selected it; 0 if there was none
   */
  record Candidate<T>(T master, MasterState state, int sessions, long lastChosen) {}

  /**
   * All of them, the best first: ready ones, then draining ones, then those that are down, since
   * health checks may be wrong. Among equals the one with the fewest connections, then the one that
   * was chosen the longest ago, then as given.
   */
  static <T> List<T> order(List<Candidate<T>> candidates) {
    return candidates.stream()
        .sorted(
            Comparator.<Candidate<T>, MasterState>comparing(Candidate::state)
                .thenComparingInt(Candidate::sessions)
                .thenComparingLong(Candidate::lastChosen))
        .map(Candidate::master)
        .toList();
  }
}
