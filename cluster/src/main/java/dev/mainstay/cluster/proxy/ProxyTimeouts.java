package dev.mainstay.cluster.proxy;

import dev.mainstay.cluster.facts.RoundTrips;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;

/**
 * The timeouts of a local proxy, chosen by the round trip to the farthest master. They are a pure
 * function of the measurement and of the current timeouts, so measuring again changes nothing. The
 * values for a local network work up to 50 ms. Above that, with T as the longest round trip of the
 * class:
 *
 * <pre>
 * connect, check   2.5 T: one round trip plus 1.5 T for jitter. A health check may take as long
 *                  to connect, so inter is never shorter
 * tcp-ut           4 T + 300 ms: a lost segment is retransmitted after T + 200 ms and
 *                  acknowledged after another T; the rest allows for jitter
 * </pre>
 *
 * <p>A master that loses its network is detected after {@code inter + 3 connect + 2 fastinter}.
 */
public enum ProxyTimeouts {
  NEAR(50, 250, 200, 500),
  FAR(150, 375, 400, 900),
  REMOTE(400, 1000, 1000, 1900);

  private final Duration limit;
  private final Duration connect;
  private final Duration interval;
  private final Duration unacknowledged;

  /** All in milliseconds. */
  ProxyTimeouts(int limit, int connect, int interval, int unacknowledged) {
    this.limit = Duration.ofMillis(limit);
    this.connect = Duration.ofMillis(connect);
    this.interval = Duration.ofMillis(interval);
    this.unacknowledged = Duration.ofMillis(unacknowledged);
  }

  /** The longest round trip that these are made for. */
  public Duration limit() {
    return limit;
  }

  /** What a connection to a master may take, and a probe's answer on it. */
  Duration connect() {
    return connect;
  }

  /** The least time between two probes of a living master. */
  Duration interval() {
    return interval;
  }

  /** How long what was sent to a master may go unacknowledged. */
  Duration unacknowledged() {
    return unacknowledged;
  }

  /** Those that the host's proxy has now; {@code NEAR} where its configuration names none. */
  public static ProxyTimeouts inForce(RoundTrips seen) {
    for (ProxyTimeouts each : values()) {
      if (seen.assumed().filter(each.limit::equals).isPresent()) {
        return each;
      }
    }
    return NEAR;
  }

  /**
   * Those that the host's proxy should have. They grow as soon as a master is too far for those in
   * force. They shrink only once all masters answer within a quarter of what the next smaller are
   * made for: a line that is slower at noon than at night reloads no proxy twice a day.
   */
  public static ProxyTimeouts of(RoundTrips seen) {
    ProxyTimeouts now = inForce(seen);
    if (seen.farthest().isEmpty()) {
      return now;
    }
    Duration farthest = seen.farthest().get();
    boolean tooFar = farthest.compareTo(now.limit) > 0;
    boolean muchNearer = seen.isWhole() && farthest.multipliedBy(4).compareTo(now.lower()) < 0;
    return tooFar || muchNearer ? smallest(farthest) : now;
  }

  /** The limit of the next smaller ones; zero where there are none. */
  private Duration lower() {
    return switch (this) {
      case NEAR -> Duration.ZERO;
      case FAR -> NEAR.limit;
      case REMOTE -> FAR.limit;
    };
  }

  private static ProxyTimeouts smallest(Duration roundTrip) {
    for (ProxyTimeouts each : values()) {
      if (roundTrip.compareTo(each.limit) <= 0) {
        return each;
      }
    }
    return REMOTE;
  }

  /** Those that the proxy of {@code node} should have; {@code NEAR} if it was not observed. */
  public static ProxyTimeouts forNode(ClusterFacts facts, NodeSpec node) {
    return facts.host(node.name()).map(host -> of(host.network().roundTrips())).orElse(NEAR);
  }
}
