package dev.mainstay.cli.commands.autopilot;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.Failure;
import dev.mainstay.operations.autopilot.AlertLoop;
import dev.mainstay.operations.autopilot.AutopilotLoop;
import dev.mainstay.operations.autopilot.AutopilotOperation;
import dev.mainstay.operations.autopilot.Inspection;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Owner;
import dev.mainstay.operations.run.PlanResult;
import dev.mainstay.operations.servers.LocateNodes;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "autopilot",
    description =
        "Watch the cluster until stopped. Follow new addresses, replace dead nodes, scale groups"
            + " and install updates, as far as the applied configuration allows. Send alerts to the"
            + " URLs in the cluster file.",
    subcommands = {
      ControlCommands.Status.class,
      ControlCommands.Pause.class,
      ControlCommands.Resume.class,
      ControlCommands.UpdateFile.class,
      ControlCommands.TestAlert.class
    })
public final class AutopilotCommand extends ClusterCommand {
  private static final Duration INTERVAL = Duration.ofSeconds(10);
  private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(1);
  private static final long MAX_GARBAGE = 12L << 20;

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

  /** The bytes in use after the last full collection. */
  private long liveHeap;

  @Override
  public Integer call() throws InterruptedException {
    ManagedCluster cluster = options.cluster(options.spec());
    AutopilotView view = new AutopilotView(session(), options.mode());
    String name = Owner.thisProcess(session().clock());
    try (AutopilotLoop loop =
        new AutopilotLoop(dryRun || once ? Optional.empty() : Optional.of(name))) {
      return dryRun
          ? show(cluster, loop, view)
          : once ? runOnce(cluster, loop, view) : watch(cluster, loop, view, name);
    }
  }

  private int show(ManagedCluster cluster, AutopilotLoop loop, AutopilotView view)
      throws InterruptedException {
    Inspection inspection = loop.inspect(cluster);
    if (inspection.task().isPresent()) {
      view.preview(
          inspection.task().get(), new AutopilotOperation(cluster, inspection.task().get()).plan());
    }
    view.result(inspection);
    return inspection.task().isPresent() ? ExitCode.CHANGES_PENDING : exitCode(inspection);
  }

  private static int runOnce(ManagedCluster cluster, AutopilotLoop loop, AutopilotView view)
      throws InterruptedException {
    Inspection inspection = loop.inspect(cluster);
    while (inspection.task().isPresent()) {
      PlanResult result =
          loop.run(cluster, inspection.task().get(), view, new StopSignal()).plans().getLast();
      cluster = LocateNodes.of(cluster, Duration.ZERO);
      inspection = loop.inspect(cluster);
      if (!result.isDone()) {
        view.result(inspection);
        return result.outcome() == PlanResult.Outcome.FAILED
            ? result.exitCode()
            : exitCode(inspection);
      }
    }
    view.result(inspection);
    return exitCode(inspection);
  }

  private static int exitCode(Inspection inspection) {
    return inspection.needsAttention() ? ExitCode.DEGRADED : ExitCode.DONE;
  }

  /**
   * A signal does not wait for a running step, which may be the reboot of this very machine. Every
   * action resumes.
   */
  private int watch(ManagedCluster first, AutopilotLoop loop, AutopilotView view, String name)
      throws InterruptedException {
    StopSignal stop = new StopSignal();
    Thread exit =
        new Thread(() -> {
          stop.request();
          Runtime.getRuntime().halt(ExitCode.DONE);
        });
    Runtime.getRuntime().addShutdownHook(exit);
    AlertLoop alerts = new AlertLoop(first, name, session().environment());
    Thread reporter = Thread.ofVirtual().name("alerts").start(() -> report(alerts, view));
    try {
      ManagedCluster cluster = first;
      while (!stop.isRequested()) {
        long start = System.nanoTime();
        try {
          Inspection inspection = loop.inspect(cluster);
          view.changed(inspection);
          alerts.inspected(inspection);
          if (inspection.task().isPresent()) {
            loop.run(cluster, inspection.task().get(), view, stop);
          }
        } catch (Failure failure) {
          view.failed(failure);
          alerts.failed(failure);
        }
        releaseMemory();
        Thread.sleep(SHORTEST_PAUSE);
        cluster = readAgain(cluster);
        alerts.use(cluster);
        loop.pause(INTERVAL.minusNanos(System.nanoTime() - start));
      }
      return ExitCode.DONE;
    } finally {
      reporter.interrupt();
      Runtime.getRuntime().removeShutdownHook(exit);
    }
  }

  /**
   * Otherwise the serial collector keeps the garbage of plans until the heap has its maximum size.
   */
  private void releaseMemory() {
    if (usedHeap() > liveHeap + MAX_GARBAGE) {
      System.gc();
      liveHeap = usedHeap();
    }
  }

  private static long usedHeap() {
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }

  private static void report(AlertLoop alerts, AutopilotView view) {
    try {
      alerts.run(problem -> view.log(problem.report()));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * This resolves the names of nodes again. While the file is being edited and is invalid, its last
   * valid version is used.
   */
  private ManagedCluster readAgain(ManagedCluster last) {
    try {
      return options
          .read()
          .spec()
          .filter(spec -> spec.name().equals(last.spec().name()))
          .map(spec -> LocateNodes.of(options.withoutServers(spec), LocateNodes.WHILE_WATCHING))
          .orElse(last);
    } catch (Failure unreadable) {
      return last;
    }
  }
}
