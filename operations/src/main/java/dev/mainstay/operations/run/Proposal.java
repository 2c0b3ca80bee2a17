package dev.mainstay.operations.run;

import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.features.servers.ServerPlan;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.model.SuggestedCommand;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A plan, together with what a person needs to know before approving it.
 *
 * @param spec what the cluster will look like after this plan
 * @param unreachable why the hosts that the plan leaves out could not be reached
 * @param notes what was found and what may be lost, one paragraph each
 * @param danger one sentence if the plan destroys data; a front end asks for stronger confirmation
 *     then
 * @param contentDigest identifies data that the steps use but do not describe, such as a backup;
 *     may be empty
 * @param replacedDigest identifies the stored configuration that the plan replaces; empty if the
 *     cluster already stores the desired one
 * @param servers what the whole run creates and deletes at the provider
 */
public record Proposal(
    ClusterSpec spec,
    Plan<Action> plan,
    List<Problem> warnings,
    List<Failure> unreachable,
    List<Message> notes,
    Optional<String> danger,
    Wording wording,
    String contentDigest,
    String replacedDigest,
    Optional<ServerPlan.Summary> servers) {
  /**
   * How an operation describes its outcomes.
   *
   * @param nothingToDo shown if the plan is empty
   * @param success shown after all steps have succeeded
   * @param resume the command that continues an unfinished run
   */
  public record Wording(Message nothingToDo, Message success, SuggestedCommand resume) {
    /** For an operation whose plan is never empty. */
    public Wording(Message success, SuggestedCommand resume) {
      this(Message.from("Nothing to do."), success, resume);
    }
  }

  public Proposal {
    warnings = List.copyOf(warnings);
    unreachable = List.copyOf(unreachable);
    notes = List.copyOf(notes);
  }

  /** A proposal whose steps use no other data. */
  public Proposal(
      ClusterSpec spec,
      Plan<Action> plan,
      List<Problem> warnings,
      List<Failure> unreachable,
      List<Message> notes,
      Optional<String> danger,
      Wording wording) {
    this(spec, plan, warnings, unreachable, notes, danger, wording, "", "", Optional.empty());
  }

  /** This proposal, whose steps use {@code contents}. */
  public Proposal using(List<String> contents) {
    return new Proposal(
        spec,
        plan,
        warnings,
        unreachable,
        notes,
        danger,
        wording,
        PlanDigest.sha256(contents),
        replacedDigest,
        servers);
  }

  /** A proposal that needs no explanation and destroys no data. */
  public Proposal(ClusterSpec spec, Plan<Action> plan, List<Failure> unreachable, Wording wording) {
    this(spec, plan, List.of(), unreachable, List.of(), Optional.empty(), wording);
  }

  /** A proposal without warnings that leaves out no host. */
  public Proposal(
      ClusterSpec spec,
      Plan<Action> plan,
      List<Message> notes,
      Optional<String> danger,
      Wording wording) {
    this(spec, plan, List.of(), List.of(), notes, danger, wording);
  }

  /**
   * A SHA-256 digest of what a person approves: the desired configuration, the steps with their
   * order and data, the kinds of warnings, the unreachable hosts and the danger. Planning again
   * gives the same digest, also in another process, unless one of these has changed.
   */
  public String digest() {
    return PlanDigest.of(this);
  }

  /**
   * The digest of one step, with the configuration and the data that it uses. It does not depend on
   * the other steps.
   */
  public Function<Step<Action>, String> stepDigests() {
    return PlanDigest.ofSteps(this);
  }

  /**
   * The signature of {@code step}, and one line that identifies each file that it writes. No digest
   * covers the files, because they can contain generated values.
   */
  public static List<String> details(Step<Action> step) {
    return Stream.concat(
            step.action().signature().stream(),
            step.action().writtenFiles().stream()
                .map(file -> file.path() + " " + file.mode() + " " + file.sha256()))
        .toList();
  }

  /** This proposal with another {@link #replacedDigest}. */
  public Proposal replacing(String digest) {
    return new Proposal(
        spec, plan, warnings, unreachable, notes, danger, wording, contentDigest, digest, servers);
  }

  /** This proposal with {@code summary} as its {@link #servers}, and as its first note. */
  public Proposal summarizing(Optional<ServerPlan.Summary> summary) {
    List<Message> all =
        Stream.concat(summary.map(ServerPlan.Summary::text).stream(), notes.stream()).toList();
    return new Proposal(
        spec,
        plan,
        warnings,
        unreachable,
        all,
        danger,
        wording,
        contentDigest,
        replacedDigest,
        summary);
  }
}
