package dev.mainstay.cluster.changes;

import dev.mainstay.cluster.encryption.PlanEncryption;
import dev.mainstay.cluster.network.wireguard.StopEncrypting;
import dev.mainstay.cluster.nodes.join.JoinAction;
import dev.mainstay.cluster.nodes.lifecycle.NodeLifecycle;
import dev.mainstay.cluster.nodes.reconfigure.PlanReconfiguration;
import dev.mainstay.cluster.nodes.remove.PlanRemovals;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.steps.VerifyCluster;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Selects the steps that are safe if the API could not be queried. They follow from the state of
 * the hosts alone, and may be what brings the API back.
 */
final class StepsWithoutApi {
  private static final List<String> PHASES =
      List.of(
          "hosts",
          "certificates",
          "nodes/firewall",
          StopEncrypting.ID,
          NodeLifecycle.FOLLOW,
          PlanReconfiguration.MASTERS,
          PlanReconfiguration.WORKERS,
          PlanEncryption.KEYS,
          PlanRemovals.RETURN,
          VerifyCluster.ID);

  private StepsWithoutApi() {}

  /** Those steps of {@code plan}, except for any that wait for another kind of step. */
  static Plan<Action> of(Plan<Action> plan) {
    Map<String, Step<Action>> safe = new HashMap<>();
    for (Phase<Action> phase : plan.phases()) {
      for (Step<Action> step : phase.steps()) {
        if ((PHASES.stream().anyMatch(phase::isIn)
                || step.action() instanceof JoinAction.FinishMaster)
            && safe.keySet().containsAll(step.after())) {
          safe.put(step.id(), step);
        }
      }
    }
    return plan.only(Set.copyOf(safe.values()));
  }
}
