package dev.mainstay.cli.commands.autopilot;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.cli.terminal.Session;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.Failure;
import dev.mainstay.operations.autopilot.AutopilotLoop;
import dev.mainstay.operations.autopilot.AutopilotOperation;
import dev.mainstay.operations.autopilot.Round;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Owner;
import dev.mainstay.operations.run.PlanResult;
import dev.mainstay.operations.servers.LocateNodes;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "autopilot",
    description =
        "Watch the cluster until stopped. Follow new addresses, replace dead nodes and install"
            + " updates, as far as the applied configuration allows.")
public final class AutopilotCommand extends ClusterCommand {
  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(2);

  @Option(
      names = "--once",
      description = "Do what is due now, then exit. Exits with 11 if a problem is left.")
  boolean once;

  @Option(
      names = "--dry-run",
      description =
          "Show the plan of the next action, then exit without changing anything. Exits with 10 if"
              + " an action is due.")
  boolean dryRun;

  private AutopilotCommand(Session session) {
    super(session);
  }

  public static CommandLine commands(Session session) {
    CommandLine line = new CommandLine(new AutopilotCommand(session));
    ControlCommands.all(session).forEach(line::addSubcommand);
    return line;
  }

  @Override
  public Integer call() throws InterruptedException {
    ManagedCluster cluster = options.cluster(session, options.spec(session));
    AutopilotView view = new AutopilotView(session, options.mode(session));
    Optional<String> instance =
        dryRun || once ? Optional.empty() : Optional.of(Owner.thisProcess(session.clock()));
    try (AutopilotLoop loop = new AutopilotLoop(instance)) {
      return dryRun
          ? show(cluster, loop, view)
          : once ? runOnce(cluster, loop, view) : watch(cluster, loop, view);
    }
  }

  private int show(ManagedCluster cluster, AutopilotLoop loop, AutopilotView view)
      throws InterruptedException {
    Round round = loop.inspect(cluster);
    if (round.task().isPresent()) {
      view.preview(round.task().get(), new AutopilotOperation(cluster, round.task().get()).plan());
    }
    view.result(round);
    return round.task().isPresent() ? ExitCode.CHANGES_PENDING : exitCode(round);
  }

  private static int runOnce(ManagedCluster cluster, AutopilotLoop loop, AutopilotView view)
      throws InterruptedException {
    Round round = loop.inspect(cluster);
    while (round.task().isPresent()) {
      view.announce(round.task().get());
      PlanResult result =
          loop.run(cluster, round.task().get(), view, new StopSignal()).plans().getLast();
      cluster = LocateNodes.of(cluster, Duration.ZERO);
      round = loop.inspect(cluster);
      if (!result.isDone()) {
        view.result(round);
        return result.outcome() == PlanResult.Outcome.FAILED ? result.exitCode() : exitCode(round);
      }
    }
    view.result(round);
    return exitCode(round);
  }

  private static int exitCode(Round round) {
    return round.needsAttention() ? ExitCode.DEGRADED : ExitCode.DONE;
  }

  /**
   * A signal does not wait for a running step, which may be the reboot of this very machine. Every
   * action resumes.
   */
  private int watch(ManagedCluster first, AutopilotLoop loop, AutopilotView view)
      throws InterruptedException {
    StopSignal stop = new StopSignal();
    Thread exit =
        new Thread(() -> {
          stop.request();
          Runtime.getRuntime().halt(ExitCode.DONE);
        });
    Runtime.getRuntime().addShutdownHook(exit);
    try {
      ManagedCluster cluster = first;
      while (!stop.isRequested()) {
        long start = System.nanoTime();
        try {
          Round round = loop.inspect(cluster);
          view.changed(round);
          if (round.task().isPresent()) {
            view.announce(round.task().get());
            loop.run(cluster, round.task().get(), view, stop);
          }
        } catch (Failure failure) {
          view.failed(failure);
        }
        Thread.sleep(
            Collections.max(
                List.of(SHORTEST_PAUSE, INTERVAL.minusNanos(System.nanoTime() - start))));
        cluster = readAgain(cluster);
      }
      return ExitCode.DONE;
    } finally {
      Runtime.getRuntime().removeShutdownHook(exit);
    }
  }

  /**
   * This resolves the names of nodes again. While the file is being edited and is invalid, its last
   * valid version is used.
   */
  private ManagedCluster readAgain(ManagedCluster last) {
    try {
      return options
          .read(session)
          .spec()
          .filter(spec -> spec.name().equals(last.spec().name()))
          .map(spec ->
              LocateNodes.of(options.withoutServers(session, spec), LocateNodes.WHILE_WATCHING))
          .orElse(last);
    } catch (Failure unreadable) {
      return last;
    }
  }
}
