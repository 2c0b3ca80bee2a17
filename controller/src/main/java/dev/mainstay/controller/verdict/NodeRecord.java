package dev.mainstay.controller.verdict;

import dev.mainstay.controller.api.Lease;
import dev.mainstay.controller.api.NodeApi;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The masters' record on the Lease of one node. A vote and a verdict name the renewal that they
 * follow, so the next renewal invalidates them without any clock. Earlier releases use the same
 * labels and annotations. The node itself can write to its Lease, so no value is trusted.
 */
public record NodeRecord(Lease lease) {
  public static final String PREFIX = "failover.mainstay.dev/";
  public static final String STATE = PREFIX + "state";
  public static final String VERDICT = PREFIX + "verdict";
  public static final String RETURNS = PREFIX + "returns";
  public static final String MOVED = PREFIX + "moved";
  public static final String MOVED_AT = PREFIX + "moved-at";
  public static final String NO_FENCE_UNTIL = PREFIX + "no-fence-until";

  private static final Pattern EPOCH_SECONDS = Pattern.compile("[1-9][0-9]{9}");
  private static final long RECENT_SECONDS = 600;

  public static Optional<NodeRecord> read(NodeApi api, String nodeName) {
    return api.lease(nodeName).map(NodeRecord::new);
  }

  /** The annotation with the vote of {@code master}. */
  public static String vote(String master) {
    return "vote." + PREFIX + master;
  }

  public String nodeName() {
    return lease.metadata().name();
  }

  public String renewal() {
    return lease.spec().renewTime();
  }

  public State state() {
    return State.of(lease.metadata().label(STATE));
  }

  /** The renewal that the last verdict followed. */
  public String verdict() {
    return lease.metadata().annotation(VERDICT);
  }

  /** Whether there is a verdict, and the node has not renewed its Lease since. */
  public boolean hasCurrentVerdict() {
    return state().isVerdict() && isCurrent(VERDICT);
  }

  public boolean hasVoteOf(String master) {
    return isCurrent(vote(master));
  }

  /** Whether the node has reported a new address since its last renewal. */
  public boolean hasMoved() {
    return isCurrent(MOVED);
  }

  /** Changes whenever the node renews its Lease or reports a new address. */
  public String signOfLife() {
    String moved = lease.metadata().annotation(MOVED_AT);
    return moved.isEmpty() ? renewal() : renewal() + " " + moved;
  }

  /** For how many seconds a drill or a reboot still forbids fencing. */
  public long heldSeconds(Instant now) {
    return times(NO_FENCE_UNTIL).stream()
        .mapToLong(until -> Math.max(0, until - now.getEpochSecond()))
        .max()
        .orElse(0);
  }

  /**
   * When the node has returned in the last ten minutes, in seconds since the epoch; newest first.
   */
  public List<Long> recentReturns(Instant now) {
    return times(RETURNS).stream()
        .filter(time -> Math.abs(now.getEpochSecond() - time) <= RECENT_SECONDS)
        .toList();
  }

  /** Fails with a conflict if the Lease has changed. An empty value removes its annotation. */
  public NodeRecord change(NodeApi api, State state, Map<String, String> annotations) {
    return new NodeRecord(api.change(lease, Map.of(STATE, state.word()), annotations));
  }

  private boolean isCurrent(String annotation) {
    return !renewal().isEmpty() && renewal().equals(lease.metadata().annotation(annotation));
  }

  private List<Long> times(String annotation) {
    String text = lease.metadata().annotation(annotation);
    return text.isEmpty()
        ? List.of()
        : Stream.of(text.split(" ", -1))
            .filter(EPOCH_SECONDS.asMatchPredicate())
            .map(Long::valueOf)
            .toList();
  }
}
