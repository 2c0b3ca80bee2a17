package dev.mainstay.server.runs;

import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.operations.json.PlanJson;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The run that does what an approval does not cover. An apply can take several plans: a partial
 * plan is followed by the rest, and an upgrade has one plan for each minor version. Nobody has seen
 * those later plans, so each becomes a new run that needs its own approval.
 */
final class FollowUp {
  private FollowUp() {}

  /** {@code request} without the replacements and reboots that the approved plan has done. */
  static RunRequest rest(RunRequest request, Review approved) {
    return request.withNodes(
        left(
            left(request.replace(), approved, StepReason.REPLACEMENT_ASKED),
            approved,
            StepReason.ROLE_CHANGED),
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
