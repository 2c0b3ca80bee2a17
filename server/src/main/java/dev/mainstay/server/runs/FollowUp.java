package dev.mainstay.server.runs;

import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.operations.json.PlanJson;
import dev.mainstay.operations.run.Proposal;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides which plans an approval covers. An apply can take several plans: a partial plan is
 * followed by the rest, and an upgrade has one plan for each minor version. Nobody has seen those
 * later plans, so each becomes a new run that needs its own approval.
 */
final class FollowUp {
  private FollowUp() {}

  /**
   * Whether the approval covers {@code next}, which is not the first plan of its run. It does if
   * {@code next} only finishes the approved work, as after a crash.
   */
  static boolean isCovered(Review approved, Proposal next) {
    return next.plan().isEmpty()
        || (!approved.isPartial()
            && next.spec().kubernetes().toString().equals(approved.kubernetes()));
  }

  /** {@code request} without the replacements and reboots that the approved plan has done. */
  static RunRequest rest(RunRequest request, Review approved) {
    return request.withNodes(
        left(request.replace(), approved, StepReason.REPLACEMENT_ASKED),
        left(request.reboot(), approved, StepReason.REBOOT_ASKED));
  }

  private static List<String> left(List<String> nodes, Review approved, StepReason reason) {
    Set<String> done =
        approved.plan().phases().stream()
            .flatMap(phase -> phase.steps().stream())
            .filter(step -> step.reason().equals(reason.name()))
            .map(PlanJson.StepJson::node)
            .collect(Collectors.toSet());
    return nodes.stream().filter(node -> !done.contains(node)).toList();
  }
}
