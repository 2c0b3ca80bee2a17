package dev.mainstay.cli.text;

import dev.mainstay.cluster.changes.ProveCertificates;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Step;
import dev.mainstay.engine.StepResult;
import dev.mainstay.model.Message;
import dev.mainstay.operations.run.PlanResult;
import dev.mainstay.operations.run.RunError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The summary that is shown after a plan has run. */
public final class ResultText {
  private ResultText() {}

  public static Message of(PlanResult result) {
    List<CharSequence> lines = new ArrayList<>();
    result.certificates().ifPresent(proof -> lines.addAll(certificates(proof)));
    long succeeded = result.steps().values().stream().filter(StepResult::isDone).count();
    int failed = 0;
    for (Map.Entry<Step<Action>, StepResult> step : result.steps().entrySet()) {
      if (step.getValue().outcome() == StepResult.Outcome.FAILED) {
        failed++;
        lines.add(Message.of("%s: %s", step.getKey().id(), step.getValue().report()));
      }
    }
    result.lostLock().ifPresent(lost -> lines.add(lost.report()));
    String steps = Counts.of(succeeded, "step");
    String time = DrillText.seconds(result.elapsed());
    if (succeeded < result.steps().size()) {
      lines.add(
          "%s succeeded, %d failed and %d did not start (%s)."
              .formatted(steps, failed, result.steps().size() - succeeded - failed, time));
      lines.add(
          Message.of(
              "%sCompleted steps are kept. To continue, run %s.",
              result.outcome() == PlanResult.Outcome.INTERRUPTED ? "The run was interrupted. " : "",
              result.resume()));
    } else {
      lines.add("%s succeeded in %s.".formatted(steps, time));
      if (result.isDone()) {
        lines.add(
            result.proposal().unreachable().isEmpty()
                ? result.proposal().wording().success()
                : "The changes were applied to the reachable hosts. The unreachable hosts listed"
                    + " above were not changed.");
      }
    }
    return Message.join("\n", lines);
  }

  private static List<CharSequence> certificates(ProveCertificates.Proof proof) {
    long changed = proof.fingerprints().stream().filter(file -> !file.isUnchanged()).count();
    List<CharSequence> lines = new ArrayList<>();
    lines.add(
        "Compared %d existing certificates and keys: %s changed."
            .formatted(proof.fingerprints().size(), changed == 0 ? "none" : changed));
    for (ProveCertificates.Fingerprint file : proof.violations()) {
      lines.add(
          Message.report(
              "%s: %s changed unexpectedly during the run (SHA-256 before: %s, after: %s)"
                  .formatted(
                      file.node(),
                      file.file(),
                      file.before(),
                      file.after().isEmpty() ? "missing" : file.after()),
              "Find out what else modifies this file. If nothing does, please report this bug.",
              RunError.CERTIFICATE_CHANGED));
    }
    if (!proof.silent().isEmpty()) {
      lines.add(
          "These hosts could not be checked after the run: "
              + String.join(", ", proof.silent())
              + ".");
    }
    return lines;
  }
}
