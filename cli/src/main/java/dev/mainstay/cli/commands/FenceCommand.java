package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.options.Usage;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.operations.FenceOperation;
import dev.mainstay.operations.FencingControl;
import dev.mainstay.operations.json.Json;
import dev.mainstay.operations.run.ManagedCluster;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "fence",
    description =
        "Confirm that a node's machine is powered off, so that its stateful pods can start on other"
            + " nodes. This command does not power the machine off. Its options control automatic"
            + " fencing instead.")
public final class FenceCommand extends ClusterCommand {
  @Parameters(
      paramLabel = "NODE",
      arity = "0..1",
      description = "The name of the node in the cluster file.")
  String node = "";

  @Option(
      names = "--acknowledge",
      description =
          "Stop counting NODE toward failover.fence.maxNodes, so that the masters may fence another"
              + " node.")
  boolean acknowledge;

  @Option(
      names = "--pause",
      description = "Stop the masters and autopilot from running the fence script.")
  boolean pause;

  @Option(names = "--resume", description = "End that pause.")
  boolean resume;

  @Override
  public Integer call() throws InterruptedException {
    if (acknowledge && node.isEmpty()) {
      throw Usage.error("--acknowledge needs a node", "For example: fence --acknowledge w1.");
    }
    if (Stream.of(!node.isEmpty(), pause, resume).filter(given -> given).count() != 1) {
      throw Usage.error(
          "specify either a node, --pause or --resume", "For example: fence w1, or fence --pause.");
    }
    ManagedCluster cluster = options.cluster();
    FencingControl control = new FencingControl(cluster);
    if (pause) {
      control.pause(session().userAndTime());
      return done("paused", "Automatic fencing is paused.");
    }
    if (resume) {
      control.resume();
      return done("resumed", "Automatic fencing is no longer paused.");
    }
    if (acknowledge) {
      control.acknowledge(node);
      return done("acknowledged", node + " no longer counts toward failover.fence.maxNodes.");
    }
    return options.run(cluster, new FenceOperation(cluster, node));
  }

  private int done(String result, String text) {
    show(options.json() ? Json.text(Map.of("fencing", result)) : text);
    return ExitCode.DONE;
  }
}
