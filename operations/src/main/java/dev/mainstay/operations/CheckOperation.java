package dev.mainstay.operations;

import dev.mainstay.cluster.changes.CheckHosts;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Checks a cluster file, and then whether each host meets the requirements of its node. */
public final class CheckOperation {
  private static final int INVALID_FILE = 3;
  private static final int PREFLIGHT_FAILED = 5;

  private CheckOperation() {}

  /** All problems that were found, and the exit code that they amount to. */
  public record Result(List<Problem> problems, int exitCode) {
    public Result {
      problems = List.copyOf(problems);
    }
  }

  /** Checks the file only. */
  public static Result file(ClusterFile.Decoded file) {
    List<Problem> problems = new ArrayList<>(file.problems());
    file.spec()
        .filter(CheckOperation::hasNoSchedulableNode)
        .ifPresent(_ ->
            problems.add(
                Problem.warning(
                    OperationError.NO_SCHEDULABLE_NODES,
                    "masters",
                    "no node will accept pods, because there are no workers and masters are tainted"
                        + " by default",
                    "Add workers, or set `taints: []` on the masters that should run pods.")));
    return new Result(problems, file.spec().isPresent() ? 0 : INVALID_FILE);
  }

  /**
   * Checks the file and, if it is valid, the hosts of the cluster that {@code cluster} makes of it.
   */
  public static Result fileAndHosts(
      ClusterFile.Decoded file, Function<ClusterSpec, ManagedCluster> cluster)
      throws InterruptedException {
    Result result = file(file);
    if (file.spec().isEmpty()) {
      return result;
    }
    ManagedCluster managed = cluster.apply(file.spec().get());
    try (Hosts hosts = managed.connect()) {
      List<Problem> found = new CheckHosts(hosts, managed.clock()).check(managed.spec());
      return new Result(
          Stream.concat(result.problems().stream(), found.stream()).toList(),
          found.stream().anyMatch(Problem::isError) ? PREFLIGHT_FAILED : 0);
    }
  }

  private static boolean hasNoSchedulableNode(ClusterSpec spec) {
    return spec.workers().isEmpty()
        && spec.masters().stream().allMatch(master -> master.marks().taints().isEmpty());
  }
}
