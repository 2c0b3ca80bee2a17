package dev.mainstay.operations.run;

import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.engine.Step;
import dev.mainstay.model.file.ClusterFileText;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import tools.jackson.databind.json.JsonMapper;

/** Computes {@link Proposal#digest}. */
final class PlanDigest {
  private PlanDigest() {}

  static String of(Proposal proposal) {
    List<Object> parts = new ArrayList<>();
    parts.add(ClusterFileText.of(proposal.spec()));
    parts.add(proposal.danger().orElse(""));
    for (Step<Action> step : proposal.plan().steps()) {
      parts.add(
          List.of(
              step.id(),
              step.reason().name(),
              step.what(),
              step.disrupts().word(),
              new TreeSet<>(step.after())));
    }
    return HostFile.sha256(JsonMapper.shared().writeValueAsBytes(parts));
  }
}
