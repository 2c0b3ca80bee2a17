package dev.mainstay.cli.terminal;

import dev.mainstay.cli.text.PlanText;
import dev.mainstay.cli.text.ResultText;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.RunListener;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.operations.json.PlanJson;
import dev.mainstay.operations.run.Approval;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Operation;
import dev.mainstay.operations.run.PlanResult;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.RunObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Mutable: shows an operation on the terminal, from its plan through its progress to its result.
 */
public final class RunView implements RunObserver {
  /** How long Ctrl-C waits for running steps. Transferring an etcd snapshot can take two hours. */
  private static final Duration LONGEST_STEP = Duration.ofHours(3);

  private final Terminal terminal;
  private final OutputMode mode;
  private final ManagedCluster cluster;
  private final Approval unasked;
  private final StopSignal stop = new StopSignal();
  private final List<PlanResult> results = new ArrayList<>();
  private Optional<OnInterrupt> interrupt = Optional.empty();
  private volatile Runnable announceStop = () -> {};

  /** {@code unasked} is the approval of a run that asks no questions. */
  public RunView(Terminal terminal, OutputMode mode, ManagedCluster cluster, Approval unasked) {
    this.unasked = unasked;
    this.terminal = terminal;
    this.mode = mode;
    this.cluster = cluster;
  }

  /**
   * Runs {@code operation} and returns its exit code.
   *
   * @param asks whether each plan is shown and must be confirmed
   */
  public int run(Operation operation, boolean asks) throws InterruptedException {
    try {
      return operation
          .run(asks ? new Approval.Ask(this::isApproved) : unasked, this, stop)
          .exitCode();
    } finally {
      // after a failure, too: scripts need to know what earlier plans have changed
      if (mode.json() && !results.isEmpty()) {
        terminal.showJson(PlanJson.of(results));
      }
      interrupt.ifPresent(OnInterrupt::close);
    }
  }

  private boolean isApproved(Proposal proposal) {
    // nothing is running, so Ctrl-C may end the process immediately
    interrupt.ifPresent(OnInterrupt::close);
    interrupt = Optional.empty();
    terminal.tell(
        PlanText.of(
            proposal.plan(),
            proposal.spec().poolsByNode(),
            cluster.runs().usualDurations(),
            mode.verbose()));
    if (proposal.danger().isPresent()) {
      terminal.confirmByName(cluster.spec().name(), proposal.danger().get());
      return true;
    }
    if (!terminal.interactive()) {
      throw Terminal.notConfirmed("Run the command on a terminal, or pass `--yes`.");
    }
    return terminal.confirm("Run this plan?");
  }

  @Override
  public void planned(Proposal proposal) {
    terminal.report(mode.shown(proposal.warnings()));
    List<Problem> summary =
        mode.shown(proposal.unreachable().stream().map(Failure::asProblem).toList());
    terminal.report(
        summary.size() < proposal.unreachable().size() ? summary : proposal.unreachable());
    proposal.notes().forEach(terminal::tell);
  }

  @Override
  public List<RunListener<Action>> starting(Proposal proposal) {
    RunProgress progress = RunProgress.of(terminal, mode, proposal.plan());
    announceStop =
        () ->
            progress.say(
                Message.of(
                    "Stopping after the running steps finish. This can take minutes. To continue"
                        + " later, run %s.",
                    proposal.wording().resume()));
    if (interrupt.isEmpty()) {
      interrupt = Optional.of(new OnInterrupt(stop, () -> announceStop.run(), LONGEST_STEP));
    }
    return List.of(progress);
  }

  @Override
  public void note(Message message) {
    terminal.tell(message);
  }

  @Override
  public void finished(PlanResult result) {
    if (!result.steps().isEmpty()) {
      terminal.tell(ResultText.of(result));
    } else if (!result.isDone()) {
      terminal.tell(
          results.isEmpty()
              ? "Nothing was changed."
              : Message.of("Stopped before the next plan. To continue, run %s.", result.resume()));
      return;
    } else if (!results.isEmpty()) {
      terminal.tell(result.proposal().wording().nothingToDo());
    } else if (!mode.json()) {
      terminal.show(result.proposal().wording().nothingToDo());
    }
    results.add(result);
  }
}
