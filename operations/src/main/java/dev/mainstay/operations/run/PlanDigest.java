package dev.mainstay.operations.run;

import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.engine.Step;
import dev.mainstay.model.Failure;
import dev.mainstay.model.file.ClusterFileText;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** Computes {@link Proposal#digest}. */
final class PlanDigest {
  private PlanDigest() {}

  static String of(Proposal proposal) {
    List<Object> parts = new ArrayList<>(inputs(proposal));
    parts.add(proposal.replacedDigest());
    // the text of a problem may contain a measurement, which is different every time
    parts.add(
        Stream.concat(
                proposal.warnings().stream(),
                proposal.unreachable().stream().map(Failure::asProblem))
            .map(problem -> problem.code().id() + " " + problem.where())
            .collect(Collectors.toCollection(TreeSet::new)));
    for (Step<Action> step : proposal.plan().steps()) {
      // a verification changes nothing, and its text lists the current problems
      String what = step.action().isLook() ? "" : step.what();
      parts.add(
          List.of(
              step.id(),
              step.reason().name(),
              what,
              step.disrupts().word(),
              step.action().signature(),
              new TreeSet<>(step.after())));
    }
    return sha256(parts);
  }

  static Function<Step<Action>, String> ofSteps(Proposal proposal) {
    String inputs = sha256(inputs(proposal));
    return step ->
        sha256(
            List.of(inputs, step.id(), step.reason().name(), step.what(), step.disrupts().word()));
  }

  private static List<Object> inputs(Proposal proposal) {
    return List.of(
        ClusterFileText.of(proposal.spec()),
        proposal.danger().orElse(""),
        proposal.contentDigest());
  }

  static String sha256(List<?> parts) {
    return HostFile.sha256(JsonMapper.shared().writeValueAsBytes(parts));
  }
}
