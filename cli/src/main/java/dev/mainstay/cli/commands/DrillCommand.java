package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.options.Usage;
import dev.mainstay.cli.terminal.DrillProgress;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.cli.terminal.OnInterrupt;
import dev.mainstay.cli.text.DrillPage;
import dev.mainstay.cli.text.DrillText;
import dev.mainstay.cli.text.NodeDownChart;
import dev.mainstay.cli.text.NodeDownText;
import dev.mainstay.cluster.steps.CommonSteps;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.features.drill.Drill;
import dev.mainstay.features.drill.DrillReport;
import dev.mainstay.features.drill.nodedown.NodeDownPlan;
import dev.mainstay.features.drill.nodedown.NodeDownReport;
import dev.mainstay.model.Failure;
import dev.mainstay.operations.DrillOperation;
import dev.mainstay.operations.DrillRequest;
import dev.mainstay.operations.json.DrillJson;
import dev.mainstay.operations.json.Json;
import dev.mainstay.operations.json.NodeDownJson;
import dev.mainstay.operations.run.ManagedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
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
      "  node-down NAME          disconnect any node, which evicts its pods",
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
      description =
          "How long the fault lasts (default: 20s). It does not apply to etcd-leader and"
              + " proxy-restart. For node-down, it is an upper limit (default: long enough to"
              + " replace a pod).")
  @Nullable String lasts;

  @Option(
      names = "--url",
      paramLabel = "URL",
      description = "For node-down: also request this URL from this machine.")
  @Nullable String url;

  @Option(
      names = "--fence",
      description =
          "For node-down: let the fence script power the node off, and measure a StatefulSet's pod."
              + " You must power the node on again.")
  boolean fence;

  /** The report of any drill in its formats. {@code chartType} is a file extension. */
  private record Rendered(
      Instant began,
      List<Failure> broken,
      String markdown,
      String json,
      String chartType,
      String chart) {}

  private interface ConfirmedDrill {
    Rendered run(DrillProgress progress, StopSignal stop) throws InterruptedException;
  }

  @Override
  public Integer call() throws InterruptedException, IOException {
    if (fault.equals(NodeDownPlan.FAULT)) {
      return nodeDown();
    }
    DrillRequest request =
        DrillRequest.parse(fault, Optional.ofNullable(name), lasts == null ? "20s" : lasts);
    if (fence || url != null) {
      throw Usage.error("--fence and --url apply only to node-down", "Remove the option.");
    }
    ManagedCluster cluster = options.cluster();
    DrillOperation operation = new DrillOperation(cluster);
    tell("Checking that the cluster can tolerate this fault.");
    Drill drill = operation.plan(request.fault(), request.target(), request.duration());
    options.confirmByName(cluster.spec(), DrillRequest.danger(drill));
    return run(
        cluster,
        (progress, stop) -> {
          DrillReport report = operation.run(drill, progress, stop);
          return new Rendered(
              report.began(),
              report.broken(),
              DrillText.markdown(report),
              Json.text(DrillJson.of(report)),
              "html",
              DrillPage.of(report));
        });
  }

  private int nodeDown() throws InterruptedException, IOException {
    NodeDownPlan.Choices choices =
        DrillRequest.parseNodeDown(
            Optional.ofNullable(name), Optional.ofNullable(lasts), Optional.ofNullable(url), fence);
    ManagedCluster cluster = options.cluster();
    DrillOperation operation = new DrillOperation(cluster);
    tell("Checking that the cluster can tolerate this fault.");
    NodeDownPlan plan = operation.planNodeDown(choices);
    tell(NodeDownText.plan(plan));
    options.confirmByName(cluster.spec(), NodeDownText.danger(plan));
    return run(
        cluster,
        (progress, stop) -> {
          NodeDownReport report = operation.runNodeDown(plan, progress, stop);
          return new Rendered(
              report.began(),
              report.broken(),
              NodeDownText.markdown(report),
              Json.text(NodeDownJson.of(report)),
              "svg",
              NodeDownChart.of(report));
        });
  }

  private int run(ManagedCluster cluster, ConfirmedDrill drill)
      throws InterruptedException, IOException {
    // fail before the fault if the report cannot be saved
    Path folder = Files.createDirectories(cluster.home().drills());
    StopSignal stop = new StopSignal();
    DrillProgress progress = new DrillProgress(terminal(), options.mode().live());
    try (OnInterrupt _ =
        new OnInterrupt(
            stop, () -> progress.say("Stopping after the fault is reverted."), HEALING)) {
      Rendered report = drill.run(progress, stop);
      publish(report, folder);
      return report.broken().isEmpty()
          ? ExitCode.DONE
          : stop.isRequested() ? ExitCode.INTERRUPTED : report.broken().getFirst().exitCode();
    }
  }

  /** Prints it before it is kept: a full disk takes no measurement away. */
  private void publish(Rendered report, Path folder) throws IOException {
    String markdown = report.markdown();
    String json = report.json() + "\n";
    terminal().out().print(options.json() ? json : markdown);
    terminal().out().flush();
    String stem = CommonSteps.TIME.format(report.began()) + "-" + fault;
    Files.writeString(folder.resolve(stem + ".md"), markdown);
    Files.writeString(folder.resolve(stem + ".json"), json);
    Files.writeString(folder.resolve(stem + "." + report.chartType()), report.chart());
    tell(
        "The report is saved as "
            + folder.resolve(stem)
            + ".md, .json and ."
            + report.chartType()
            + ".");
  }
}
