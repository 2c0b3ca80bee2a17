package dev.mainstay.operations.json;

import dev.mainstay.cluster.changes.ProveCertificates;
import dev.mainstay.cluster.diff.FileDiff;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.engine.StepResult;
import dev.mainstay.model.NodeName;
import dev.mainstay.operations.run.PlanResult;
import dev.mainstay.operations.run.Proposal;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The output of {@code plan}, and of every command that runs plans. */
public record PlanJson(
    int changes,
    List<PhaseJson> phases,
    @Nullable List<ProblemJson> problems,
    @Nullable Certificates certificates,
    @Nullable List<FileJson> files,
    @Nullable ServersJson servers) {

  /**
   * The nodes whose servers all plans of the run create and delete, and the list price of all
   * servers.
   */
  public record ServersJson(
      List<String> create,
      List<String> delete,
      @Nullable Double monthlyBefore,
      @Nullable Double monthlyAfter,
      String currency) {}

  private static @Nullable ServersJson serversOf(Proposal proposal) {
    return proposal
        .servers()
        .map(summary ->
            new ServersJson(
                summary.create(),
                summary.delete(),
                summary.before().map(BigDecimal::doubleValue).orElse(null),
                summary.after().map(BigDecimal::doubleValue).orElse(null),
                summary.currency()))
        .orElse(null);
  }

  /** One change of a file; see {@link FileDiff}. */
  public record FileJson(
      String path,
      List<String> nodes,
      String change,
      @Nullable String modeBefore,
      @Nullable String modeAfter,
      String content,
      List<String> diff) {}

  /** This document with the changes of files. */
  public PlanJson with(List<FileDiff> diffs) {
    return new PlanJson(
        changes,
        phases,
        problems,
        certificates,
        diffs.stream()
            .map(diff ->
                new FileJson(
                    diff.path(),
                    diff.nodes().stream().map(NodeName::value).toList(),
                    diff.change().word(),
                    diff.modeBefore().isEmpty() ? null : diff.modeBefore(),
                    diff.modeAfter().isEmpty() ? null : diff.modeAfter(),
                    diff.content().word(),
                    diff.lines()))
            .toList(),
        servers);
  }

  /** A phase of the plan. */
  public record PhaseJson(String path, List<StepJson> steps) {}

  /** A step; the components from {@code result} on are present once it has run. */
  public record StepJson(
      String id,
      String node,
      String reason,
      String what,
      String disrupts,
      @Nullable List<String> diff,
      @Nullable Double usualSeconds,
      @Nullable String result,
      @Nullable Double seconds,
      @Nullable String detail,
      @Nullable String code) {}

  /** The comparison of certificates and keys before and after a run. */
  public record Certificates(
      int compared,
      long changed,
      int unexpected,
      List<String> silent,
      List<Fingerprint> fingerprints) {}

  /** The SHA-256 digests of one file before and after a run. */
  public record Fingerprint(String node, String file, String before, String after) {}

  /** A plan that has not run; {@code usual} has the durations of earlier steps, by kind. */
  public static PlanJson of(Proposal proposal, Map<String, Duration> usual) {
    return new PlanJson(
        proposal.plan().steps().size(),
        phases(proposal.plan(), usual, Map.of()),
        ProblemJson.of(proposal.warnings(), proposal.unreachable()),
        null,
        null,
        serversOf(proposal));
  }

  /** The steps of all plans of a run, and its certificates before and after all of them. */
  public static PlanJson of(List<PlanResult> results) {
    int changes = 0;
    List<PhaseJson> phases = new ArrayList<>();
    Certificates certificates =
        results.stream()
            .flatMap(result -> result.certificates().stream())
            .reduce(ProveCertificates.Proof::followedBy)
            .map(PlanJson::certificates)
            .orElse(null);
    for (PlanResult result : results) {
      changes += result.proposal().plan().steps().size();
      phases.addAll(phases(result.proposal().plan(), Map.of(), result.steps()));
    }
    return new PlanJson(
        changes,
        phases,
        null,
        certificates,
        null,
        results.isEmpty() ? null : serversOf(results.getFirst().proposal()));
  }

  private static List<PhaseJson> phases(
      Plan<Action> plan, Map<String, Duration> usual, Map<Step<Action>, StepResult> results) {
    return plan.phases().stream()
        .map(phase ->
            new PhaseJson(
                phase.path(),
                phase.steps().stream()
                    .map(step -> step(step, usual.get(step.kind()), results.get(step)))
                    .toList()))
        .toList();
  }

  private static StepJson step(
      Step<Action> step, @Nullable Duration usual, @Nullable StepResult result) {
    return new StepJson(
        step.id(),
        step.node(),
        step.reason().name(),
        step.what(),
        step.disrupts().word(),
        step.action().diff().isEmpty() ? null : step.action().diff(),
        usual == null ? null : Json.seconds(usual),
        result == null ? null : result.outcome().word(),
        result == null ? null : Json.seconds(result.elapsed()),
        result == null || result.detail().isEmpty() ? null : result.detail(),
        result == null ? null : result.failure().map(failure -> failure.code().id()).orElse(null));
  }

  private static Certificates certificates(ProveCertificates.Proof proof) {
    return new Certificates(
        proof.fingerprints().size(),
        proof.fingerprints().stream().filter(file -> !file.isUnchanged()).count(),
        proof.violations().size(),
        proof.silent(),
        proof.fingerprints().stream()
            .map(file -> new Fingerprint(file.node(), file.file(), file.before(), file.after()))
            .toList());
  }
}
