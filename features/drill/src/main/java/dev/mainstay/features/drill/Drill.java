package dev.mainstay.features.drill;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.List;

/**
 * A drill as the user confirmed it.
 *
 * @param targets the nodes to inject the fault into, in order; for the etcd leader, the leader at
 *     the time of confirmation
 * @param lasts how long each fault lasts; zero for an instantaneous fault
 */
public record Drill(ClusterSpec spec, Fault fault, List<NodeSpec> targets, Duration lasts) {
  /** What {@link Fault#MASTER_DOWN} is called where it goes from master to master. */
  public static final String ALL_MASTERS_IN_TURN = "all-masters-in-turn";

  public Drill {
    targets = List.copyOf(targets);
    lasts = fault.lasts() ? lasts : Duration.ZERO;
  }

  /** As on the command line and in the JSON. */
  public String word() {
    return fault == Fault.MASTER_DOWN && targets.size() > 1 ? ALL_MASTERS_IN_TURN : fault.word();
  }
}
