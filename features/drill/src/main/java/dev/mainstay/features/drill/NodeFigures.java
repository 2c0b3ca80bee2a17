package dev.mainstay.features.drill;

import dev.mainstay.features.drill.Sample.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The impact of a fault on one node, from one second before the fault until the cluster was healthy
 * or the measurement stopped.
 *
 * @param sent the number of requests, on persistent and new connections
 * @param failed the number of failed requests
 * @param slowest the longest request, including failed ones
 * @param slowestNew the longest request on a new connection
 * @param silence the longest time without a response on persistent connections, or on new ones if
 *     the client has no others
 * @param watchSilence the longest time without a watch event
 * @param watchesEnded how often an established watch was closed
 * @param down the time until the local proxy marked the master as down or draining; empty if it
 *     never did or does not forward to that master
 * @param back the time from reverting the fault until the proxy marked the master as up; empty if
 *     it never did or the fault was not reverted
 */
public record NodeFigures(
    int sent,
    int failed,
    Duration slowest,
    Duration slowestNew,
    Duration silence,
    Duration watchSilence,
    int watchesEnded,
    Optional<Duration> down,
    Optional<Duration> back) {
  private static final Duration BEFORE = Duration.ofSeconds(1);

  /**
   * The times of a turn's events, since the start of the drill.
   *
   * @param target the short name of the master that received the fault
   * @param healed when the fault was reverted; empty if that was not observed
   * @param end when the cluster was healthy again, or when the drill stopped waiting
   */
  public record Moments(String target, Duration struck, Optional<Duration> healed, Duration end) {}

  /** Adds up; samples and changes in the order of their moments. */
  public static NodeFigures of(List<Sample> samples, List<ProxyChange> changes, Moments moments) {
    Duration from = moments.struck().minus(BEFORE);
    List<Sample> within =
        samples.stream()
            .filter(one ->
                one.at().compareTo(from) >= 0
                    // what began before the end and was answered after it belongs to it
                    && one.at().minus(one.took()).compareTo(moments.end()) <= 0)
            .toList();
    List<Sample> requests = within.stream().filter(one -> one.kind() != Kind.EVENT).toList();
    boolean hasKept = samples.stream().anyMatch(one -> one.kind() == Kind.KEPT);
    return new NodeFigures(
        requests.size(),
        (int) requests.stream().filter(one -> !one.isWell()).count(),
        longest(requests),
        longest(requests.stream().filter(one -> one.kind() == Kind.NEW).toList()),
        silence(within, hasKept ? Kind.KEPT : Kind.NEW, from, moments.end()),
        silence(within, Kind.EVENT, from, moments.end()),
        (int) within.stream().filter(one -> one.kind() == Kind.EVENT && !one.isWell()).count(),
        first(changes, moments, moments.struck(), false),
        moments.healed().flatMap(healed -> first(changes, moments, healed, true)));
  }

  private static Duration longest(List<Sample> samples) {
    return samples.stream().map(Sample::took).max(Duration::compareTo).orElse(Duration.ZERO);
  }

  private static Duration silence(List<Sample> samples, Kind kind, Duration from, Duration until) {
    Duration longest = Duration.ZERO;
    Duration last = from;
    for (Sample one : samples) {
      if (one.kind() == kind && one.isWell()) {
        longest = max(longest, one.at().minus(last));
        last = one.at();
      }
    }
    return max(longest, until.minus(last));
  }

  private static Duration max(Duration a, Duration b) {
    return a.compareTo(b) >= 0 ? a : b;
  }

  private static Optional<Duration> first(
      List<ProxyChange> changes, Moments moments, Duration from, boolean up) {
    return changes.stream()
        .filter(change -> change.master().equals(moments.target()))
        .filter(change -> (change.state() == ProxyChange.State.UP) == up)
        .map(ProxyChange::at)
        .filter(at -> at.compareTo(from) >= 0)
        .findFirst()
        .map(at -> at.minus(from));
  }
}
