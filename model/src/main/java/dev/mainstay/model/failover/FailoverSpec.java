package dev.mainstay.model.failover;

import dev.mainstay.model.SecretSource;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What the cluster does when a node fails.
 *
 * @param fast empty if the cluster file leaves it to the cluster's default
 * @param deadAfter how long a node must send no packet; empty for the shortest time that is safe
 * @param evictAfter how long a node must be unreachable before it is fenced and its pods are
 *     evicted
 */
public record FailoverSpec(
    Optional<Boolean> fast,
    Optional<Duration> deadAfter,
    Duration evictAfter,
    Optional<Fence> fence) {
  public static final FailoverSpec DEFAULT =
      new FailoverSpec(
          Optional.empty(), Optional.empty(), Duration.ofSeconds(30), Optional.empty());

  /**
   * The user's script that powers a machine off, and its environment variables.
   *
   * @param maxNodes how many nodes may be fenced before one returns or a person acknowledges one
   */
  public record Fence(Path script, Map<String, SecretSource> env, int maxNodes) {
    public static final int DEFAULT_MAX_NODES = 1;

    public Fence {
      env = Collections.unmodifiableMap(new TreeMap<>(env));
    }
  }

  public boolean isFast() {
    return fast.orElse(false);
  }

  /** Whether the masters power a dead node off. */
  public boolean fences() {
    return isFast() && fence.isPresent();
  }

  /** The same for a cluster whose default is {@code fast: true}. */
  public FailoverSpec fastByDefault() {
    return new FailoverSpec(Optional.of(fast.orElse(true)), deadAfter, evictAfter, fence);
  }
}
