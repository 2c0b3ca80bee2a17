package dev.mainstay.operations.run;

import dev.mainstay.cluster.gate.Consent;
import dev.mainstay.model.NodeName;
import dev.mainstay.ssh.Hosts;
import java.util.Optional;
import java.util.Set;

/** One pass of the {@link ApplyLoop}. It observes, plans, and chooses the round that follows. */
public interface Round {
  ManagedCluster cluster();

  /** The nodes that may present a new host key. */
  default Set<NodeName> replaced() {
    return Set.of();
  }

  /**
   * Observes and plans. It is called again after a person has answered.
   *
   * @param level how the plan is confirmed
   */
  LockedPlan open(Hosts hosts, Consent.Level level) throws InterruptedException;

  /** The round that follows {@code result}; empty if nothing is left, or if the run must stop. */
  Optional<Round> next(PlanResult result) throws InterruptedException;

  /** What its plan was for. Each kind has a limit at each version of Kubernetes. */
  default Work work() {
    return Work.SERVERS;
  }

  /** Work that a run repeats until it has had its effect. */
  enum Work {
    REPAIRS(6),
    /** One plan may stay at a version, to finish an upgrade that an earlier run has started. */
    UPGRADE(3),
    SERVERS(10);

    final int maxRounds;

    Work(int maxRounds) {
      this.maxRounds = maxRounds;
    }
  }
}
