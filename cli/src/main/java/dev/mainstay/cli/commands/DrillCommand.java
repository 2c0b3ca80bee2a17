package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.terminal.DrillProgress;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.cli.terminal.OnInterrupt;
import dev.mainstay.cli.terminal.Session;
import dev.mainstay.cli.terminal.Terminal;
import dev.mainstay.cli.text.DrillPage;
import dev.mainstay.cli.text.DrillText;
import dev.mainstay.cluster.drill.Drill;
import dev.mainstay.cluster.drill.DrillReport;
import dev.mainstay.cluster.steps.CommonSteps;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.operations.DrillOperation;
import dev.mainstay.operations.DrillRequest;
import dev.mainstay.operations.json.DrillJson;
import dev.mainstay.operations.json.Json;
import dev.mainstay.operations.run.ManagedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "drill",
    description = {
      "Test failover: inject a fault, revert it, and measure how the fault affected each node.",
      "",
      "FAULT is one of:",
      "  master-down NAME        kill the kubelet, static pods and local proxy",
      "  master-black-hole NAME  drop all network traffic except SSH",
      "  master-frozen NAME      suspend the API server process",
      "  etcd-leader             kill the etcd leader",
      "  all-masters-in-turn     master-down for each master, one at a time",
      "  proxy-restart [NAME]    restart the local proxy (default: on every node)",
      "",
      "A timer on the host reverts the fault even if the machine that runs Mainstay fails. Mainstay"
          + " refuses to start the drill (exit code 6) if the cluster is not healthy or cannot"
          + " tolerate the fault."
    })
public final class DrillCommand extends ClusterCommand {
  /** How long a drill that was interrupted may take to heal and to tell. */
  private static final Duration HEALING = Duration.ofMinutes(5);

  @Parameters(index = "0", paramLabel = "FAULT", description = "The fault to inject; see above.")
  String fault = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "NAME",
      description = "The target node, such as m2.")
  @Nullable String name;

  @Option(
      names = "--for",
      paramLabel = "DURATION",
      defaultValue = "20s",
      description =
          "How long the fault lasts (default: 20s). It does not apply to etcd-leader and"
              + " proxy-restart.")
  String lasts = "20s";

  public DrillCommand(Session session) {
    super(session);
  }

  @Override
  public Integer call() throws InterruptedException, IOException {
    DrillRequest request = DrillRequest.parse(fault, Optional.ofNullable(name), lasts);
    ManagedCluster cluster = options.cluster(session);
    DrillOperation operation = new DrillOperation(cluster);
    session.terminal().tell("Checking that the cluster can tolerate this fault.");
    Drill drill = operation.plan(request.fault(), request.target(), request.duration());
    options.confirmByName(session, cluster.spec(), DrillRequest.danger(drill));
    // fail before the fault if the report cannot be saved
    Path folder = Files.createDirectories(cluster.home().drills());
    StopSignal stop = new StopSignal();
    DrillProgress progress = new DrillProgress(session.terminal(), options.mode(session).live());
    try (OnInterrupt _ =
        new OnInterrupt(
            stop, () -> progress.say("Stopping after the fault is reverted."), HEALING)) {
      DrillReport report = operation.run(drill, progress, stop);
      tell(report, folder);
      return report.broken().isEmpty()
          ? ExitCode.DONE
          : stop.isRequested() ? ExitCode.INTERRUPTED : report.broken().getFirst().exitCode();
    }
  }

  /** Prints it before it is kept: a full disk takes no measurement away. */
  private void tell(DrillReport report, Path folder) throws IOException {
    String markdown = DrillText.markdown(report);
    String json = Json.text(DrillJson.of(report)) + "\n";
    Terminal terminal = session.terminal();
    terminal.out().print(options.json() ? json : markdown);
    terminal.out().flush();
    String stem = CommonSteps.TIME.format(report.began()) + "-" + fault;
    Files.writeString(folder.resolve(stem + ".md"), markdown);
    Files.writeString(folder.resolve(stem + ".json"), json);
    Files.writeString(folder.resolve(stem + ".html"), DrillPage.of(report));
    terminal
        .err()
        .println("The report is saved as " + folder.resolve(stem) + ".md, .json and .html.");
  }
}
