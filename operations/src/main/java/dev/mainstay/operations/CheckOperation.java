package dev.mainstay.operations;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.changes.CheckHosts;
import dev.mainstay.features.autopilot.alerts.Target;
import dev.mainstay.features.autopilot.scaling.ScalingFeature;
import dev.mainstay.features.servers.ProviderTypes;
import dev.mainstay.features.servers.ServerError;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.servers.ProvidedCluster;
import dev.mainstay.operations.servers.ServerRounds;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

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
    file.spec().flatMap(ProviderTypes::problem).ifPresent(problems::add);
    file.spec().map(ScalingFeature::check).ifPresent(problems::addAll);
    file.spec().map(Target::check).ifPresent(problems::addAll);
    boolean isValid = file.spec().isPresent() && problems.stream().noneMatch(Problem::isError);
    return new Result(problems, isValid ? 0 : INVALID_FILE);
  }

  /**
   * Checks the file and, if it is valid, the hosts of the cluster that {@code cluster} makes of it.
   */
  public static Result fileAndHosts(
      ClusterFile.Decoded file, Function<ClusterSpec, ManagedCluster> cluster)
      throws InterruptedException {
    Result result = file(file);
    if (result.exitCode() != 0) {
      return result;
    }
    ManagedCluster managed = cluster.apply(file.spec().orElseThrow());
    List<Problem> problems = new ArrayList<>(result.problems());
    Optional<ProvidedCluster> provided = ProvidedCluster.of(managed);
    if (provided.isPresent()) {
      ServerRounds.check(provided.get()).ifPresent(problems::add);
    }
    if (managed.spec().nodes().stream().allMatch(NodeSpec::hasMachine)) {
      try (Hosts hosts = managed.connect()) {
        problems.addAll(new CheckHosts(hosts, managed.clock()).check(managed.spec()));
      }
    } else {
      problems.add(
          Problem.warning(
              ServerError.SERVER_MISSING,
              "provider",
              "the server types are on sale, but the servers do not exist yet, so no host was"
                  + " checked",
              Message.of("Run %s to see their price.", mainstay("plan"))));
    }
    return new Result(
        problems, problems.stream().anyMatch(Problem::isError) ? PREFLIGHT_FAILED : 0);
  }

  private static boolean hasNoSchedulableNode(ClusterSpec spec) {
    return spec.workers().isEmpty()
        && NodeGroups.scaled(spec).isEmpty()
        && spec.masters().stream().allMatch(master -> master.marks().taints().isEmpty());
  }
}
