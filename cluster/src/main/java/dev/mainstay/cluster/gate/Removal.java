package dev.mainstay.cluster.gate;

import dev.mainstay.model.NodeName;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A node that is to leave the cluster, or a server that is to be deleted.
 *
 * @param isServing whether it is a running node, so that it can wait for its successors
 * @param data what is lost with it
 * @param moves the size in bytes of each volume that moves to another node first, by its claim
 */
public record Removal(
    NodeName node, Cause cause, boolean isServing, List<Loss> data, Map<String, Long> moves) {
  /** Why it is to leave. */
  public enum Cause {
    /** The cluster file no longer lists the node. Its machine is not deleted. */
    UNLISTED,
    /** Its group has a smaller count, or is no longer in the cluster file. */
    SURPLUS,
    /** It gets a successor, because of {@code machine} or {@code --replace}. */
    REPLACED,
    /** An interrupted run has drained it and marked its server. */
    BEGUN,
    /** The server belongs to the cluster, but is not a node. */
    STRAY,
    /** The provider confirms that its server no longer exists. */
    LOST,
    /** Autopilot has found that its scaled group does not need it. */
    IDLE,
    /** Autopilot replaces it, and keeps its server. */
    DEAD
  }

  public Removal {
    data = List.copyOf(data);
    moves = Collections.unmodifiableMap(new TreeMap<>(moves));
  }

  public Removal(NodeName node, Cause cause, boolean isServing, List<Loss> data) {
    this(node, cause, isServing, data, Map.of());
  }

  /** Whether any of its data needs consent. */
  public boolean hasData() {
    return data.stream().anyMatch(Loss::needsConsent);
  }
}
