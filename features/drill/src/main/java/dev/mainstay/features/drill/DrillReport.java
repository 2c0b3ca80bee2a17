package dev.mainstay.features.drill;

import dev.mainstay.model.Address;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The result of a drill.
 *
 * @param rounds one for each target that received the fault, in order
 * @param broken why the drill stopped early, the root cause first; empty if it finished
 */
public record DrillReport(Drill drill, Instant began, List<Round> rounds, List<Failure> broken) {
  public DrillReport {
    rounds = List.copyOf(rounds);
    broken = List.copyOf(broken);
  }

  /**
   * The result for one target.
   *
   * @param recovery the time from reverting the fault until the cluster was healthy; empty if it
   *     never was
   * @param notReady the full names of the other nodes that the API reported as not Ready
   * @param broken the failures after the fault was injected, the root cause first
   * @param virtualIp empty if the cluster has none, or the control machine cannot reach it
   */
  public record Round(
      NodeSpec target,
      NodeFigures.Moments moments,
      Optional<Duration> recovery,
      Set<String> notReady,
      List<NodeReport> nodes,
      List<Failure> broken,
      Optional<VirtualIpReport> virtualIp) {

    public Round {
      notReady = Set.copyOf(notReady);
      nodes = List.copyOf(nodes);
      broken = List.copyOf(broken);
    }
  }

  /**
   * The measurements of a client on the control machine that used the virtual IP.
   *
   * @param holder the master that held the address before the fault
   */
  public record VirtualIpReport(Address address, String holder, NodeFigures figures) {}

  /** The measurements from one node. */
  public record NodeReport(NodeSpec node, NodeFigures figures, List<Sample> samples) {
    public NodeReport {
      samples = List.copyOf(samples);
    }
  }
}
