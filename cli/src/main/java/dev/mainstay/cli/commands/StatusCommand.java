package dev.mainstay.cli.commands;

import dev.mainstay.cli.options.ClusterCommand;
import dev.mainstay.cli.terminal.ExitCode;
import dev.mainstay.cli.text.StatusText;
import dev.mainstay.cli.text.StatusWatch;
import dev.mainstay.cluster.status.ClusterStatus;
import dev.mainstay.model.Problem;
import dev.mainstay.operations.StatusOperation;
import dev.mainstay.operations.autopilot.AutopilotControl;
import dev.mainstay.operations.json.Json;
import dev.mainstay.operations.json.StatusJson;
import dev.mainstay.operations.run.ManagedCluster;
import java.io.PrintStream;
import java.time.ZoneId;
import java.util.List;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "status",
    description =
        "Show the health of nodes, etcd, certificates and the local proxies through which nodes"
            + " reach the API servers. Exits with 0 if the cluster is healthy, 11 if it is degraded"
            + " or its state is unknown, and 12 if it is down or no host is reachable.")
public final class StatusCommand extends ClusterCommand {
  @Option(
      names = {"-w", "--watch"},
      description =
          "Keep refreshing the status and report changes, until you press Ctrl-C. With -o json,"
              + " print one line per refresh. In a terminal, the status is shown full-screen unless"
              + " you pass --no-color.")
  boolean watch;

  @Override
  public Integer call() throws InterruptedException {
    ManagedCluster cluster = options.cluster(options.spec());
    StatusOperation operation = new StatusOperation(cluster);
    ClusterStatus status =
        watch ? operation.watch(new Watch(cluster)) : show(cluster, operation.show());
    return switch (status.state()) {
      case HEALTHY -> ExitCode.DONE;
      case DEGRADED, UNKNOWN -> ExitCode.DEGRADED;
      case DOWN -> ExitCode.DOWN;
    };
  }

  /** The status itself has this warning if a master responds at its address in the file. */
  private void warnOfOutdatedFile(ManagedCluster cluster, ClusterStatus status) {
    new AutopilotControl(cluster)
        .outdatedFile()
        .filter(warning ->
            status.problems().stream().map(Problem::code).noneMatch(warning.code()::equals))
        .ifPresent(warning -> tell(warning.report()));
  }

  private ClusterStatus show(ManagedCluster cluster, ClusterStatus status) {
    warnOfOutdatedFile(cluster, status);
    if (options.json()) {
      terminal().showJson(StatusJson.of(status, session().clock().instant()));
    } else {
      show(StatusText.of(status, session().clock(), options.verbose));
    }
    return status;
  }

  /** Mutable: prints each sample until the output is closed. */
  private final class Watch implements Predicate<StatusOperation.Sample> {
    private static final String CLEAR = "\u001b[H\u001b[J";

    private final StatusWatch view = new StatusWatch(ZoneId.systemDefault());
    private final ManagedCluster cluster;
    private boolean isFirst = true;

    Watch(ManagedCluster cluster) {
      this.cluster = cluster;
    }

    @Override
    public boolean test(StatusOperation.Sample sample) {
      if (isFirst) {
        warnOfOutdatedFile(cluster, sample.status());
      }
      PrintStream out = terminal().out();
      List<String> changes = view.look(sample.status(), sample.latencies(), sample.at());
      if (options.json()) {
        out.println(Json.line(StatusJson.of(sample)));
      } else if (options.mode().live()) {
        out.print(CLEAR + screen(sample, terminal().rows()));
      } else if (isFirst) {
        out.print(screen(sample, Integer.MAX_VALUE));
      } else {
        changes.forEach(out::println);
      }
      isFirst = false;
      return !out.checkError(); // which also flushes
    }

    private String screen(StatusOperation.Sample sample, int rows) {
      return view.screen(sample.status(), sample.latencies(), sample.at(), rows);
    }
  }
}
