package dev.mainstay.cli.commands;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cli.options.GlobalOptions;
import dev.mainstay.cli.options.Usage;
import dev.mainstay.cli.terminal.DrillProgress;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.cli.terminal.OnInterrupt;
import dev.mainstay.cli.terminal.Session;
import dev.mainstay.cli.terminal.Terminal;
import dev.mainstay.cli.text.DrillPage;
import dev.mainstay.cli.text.DrillText;
import dev.mainstay.cluster.drill.Drill;
import dev.mainstay.cluster.drill.DrillReport;
import dev.mainstay.cluster.drill.Fault;
import dev.mainstay.cluster.plan.CommonSteps;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Spelling;
import dev.mainstay.operations.DrillOperation;
import dev.mainstay.operations.NodeOptions;
import dev.mainstay.operations.json.DrillJson;
import dev.mainstay.operations.json.Json;
import dev.mainstay.operations.run.ManagedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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
public final class DrillCommand implements Callable<Integer> {
  private static final Duration SHORTEST = Duration.ofSeconds(3);
  private static final Duration LONGEST = Duration.ofMinutes(10);
  // until kubelet's probes would replace a frozen apiserver
  private static final Duration LONGEST_FROZEN = Duration.ofSeconds(60);

  /** How long a drill that was interrupted may take to heal and to tell. */
  private static final Duration HEALING = Duration.ofMinutes(5);

  @Mixin GlobalOptions options = new GlobalOptions();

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

  private final Session session;

  public DrillCommand(Session session) {
    this.session = session;
  }

  @Override
  public Integer call() throws InterruptedException, IOException {
    Fault wanted = fault();
    Optional<NodeName> target = target(wanted);
    Duration time = time(wanted);
    ManagedCluster cluster = options.cluster(session);
    DrillOperation operation = new DrillOperation(cluster);
    session.terminal().tell("Checking that the cluster can tolerate this fault.");
    Drill drill = operation.plan(wanted, target, time);
    options.confirmByName(session, cluster.spec(), question(drill));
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

  private static String question(Drill drill) {
    return "This injects a fault on %s%s in cluster %s: %s. The fault is reverted automatically."
        .formatted(
            drill.targets().stream()
                .map(node -> node.name().value())
                .collect(Collectors.joining(", then ")),
            drill.fault() == Fault.ETCD_LEADER
                ? " (or whichever master is the etcd leader by then)"
                : "",
            drill.spec().name(),
            drill.fault().meaning());
  }

  private Fault fault() {
    if (fault.equals(Drill.ALL_MASTERS_IN_TURN)) {
      return Fault.MASTER_DOWN;
    }
    return Arrays.stream(Fault.values())
        .filter(one -> one.word().equals(fault))
        .findFirst()
        .orElseThrow(() -> {
          List<String> words =
              new ArrayList<>(Arrays.stream(Fault.values()).map(Fault::word).toList());
          words.add(Drill.ALL_MASTERS_IN_TURN);
          return Usage.error(
              "there is no fault \"" + fault + "\"",
              Spelling.nearest(fault, words)
                  .map(word -> Message.of("Did you mean %s?", word))
                  .orElse(Message.of("Run %s to list the faults.", mainstay("drill --help"))));
        });
  }

  private Optional<NodeName> target(Fault wanted) {
    boolean needsOne =
        !fault.equals(Drill.ALL_MASTERS_IN_TURN)
            && wanted != Fault.ETCD_LEADER
            && wanted != Fault.PROXY_RESTART;
    boolean takesNone = fault.equals(Drill.ALL_MASTERS_IN_TURN) || wanted == Fault.ETCD_LEADER;
    String given = name;
    if (given == null) {
      if (needsOne) {
        throw Usage.error(
            fault + " requires the name of a master",
            Message.of("For example, run %s.", mainstay("drill " + fault + " m2")));
      }
      return Optional.empty();
    }
    if (takesNone) {
      throw Usage.error(fault + " does not take a node name", "Remove \"" + given + "\".");
    }
    return NodeOptions.parse(fault, List.of(given)).stream().findFirst();
  }

  private Duration time(Fault wanted) {
    Duration longest = wanted == Fault.MASTER_FROZEN ? LONGEST_FROZEN : LONGEST;
    return GoDuration.parse(lasts)
        .filter(time -> time.compareTo(SHORTEST) >= 0 && time.compareTo(longest) <= 0)
        .orElseThrow(() ->
            Usage.error(
                "--for: \"%s\" is not a duration from %d s to %d s"
                    .formatted(lasts, SHORTEST.toSeconds(), longest.toSeconds()),
                "Use a value such as 20s."));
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
