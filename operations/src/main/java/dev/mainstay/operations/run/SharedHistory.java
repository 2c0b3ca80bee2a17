package dev.mainstay.operations.run;

import dev.mainstay.cluster.history.ReadHistory;
import dev.mainstay.cluster.history.RecordRun;
import dev.mainstay.cluster.history.RunRecord;
import dev.mainstay.cluster.status.ClusterStatus;
import dev.mainstay.engine.Phase;
import dev.mainstay.ssh.Hosts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The history that the nodes keep, so that a server learns of failovers and of the runs of other
 * machines.
 */
public record SharedHistory(ManagedCluster cluster) {
  /** A run. */
  public interface Work<T> {
    T run() throws InterruptedException;
  }

  /**
   * If this file exists, the runs of {@code clusterFile} are not recorded. It is for a front end
   * that has its own history.
   */
  public static Path optOutFile(Path clusterFile) {
    return clusterFile.resolveSibling(".mainstay").resolve(".own-history");
  }

  /**
   * Runs {@code work}, and tries to record its start and its end. The caller must have logged in to
   * the masters, so that no prompt appears in the background. {@code detail} must not contain a
   * secret.
   */
  public <T> T record(
      Hosts hosts,
      String command,
      String detail,
      Work<T> work,
      Function<T, PlanResult.Outcome> outcomeOf)
      throws InterruptedException {
    return record(
        new RecordRun(hosts, cluster.spec(), List.of()), started(command, detail), work, outcomeOf);
  }

  PlanResult record(Hosts hosts, String command, PreparedPlan plan, Work<PlanResult> work)
      throws InterruptedException {
    Proposal proposal = plan.proposal();
    return record(
        new RecordRun(hosts, cluster.spec(), proposal.unreachable()),
        started(command, plan.facts().getOrDefault(PlanRunner.CHANGES, describe(proposal))),
        work,
        PlanResult::outcome);
  }

  private <T> T record(
      RecordRun masters, RunRecord record, Work<T> work, Function<T, PlanResult.Outcome> outcomeOf)
      throws InterruptedException {
    if (isOptedOut()) {
      return work.run();
    }
    masters.start(record);
    PlanResult.Outcome outcome = PlanResult.Outcome.FAILED;
    try {
      T result = work.run();
      outcome = outcomeOf.apply(result);
      return result;
    } catch (InterruptedException stopped) {
      outcome = PlanResult.Outcome.INTERRUPTED;
      throw stopped;
    } finally {
      masters.end(record.ended(outcome.word()));
    }
  }

  /** Tries to record something that has just succeeded. */
  public void recordSuccess(Hosts hosts, String command) {
    if (!isOptedOut()) {
      new RecordRun(hosts, cluster.spec(), List.of())
          .end(started(command, "").ended(PlanResult.Outcome.DONE.word()));
    }
  }

  private boolean isOptedOut() {
    return Files.exists(optOutFile(cluster.file()));
  }

  private RunRecord started(String command, String detail) {
    return new RunRecord(
        Long.toHexString(ThreadLocalRandom.current().nextLong()),
        cluster.clock().millis(),
        Owner.user(),
        command,
        detail,
        "");
  }

  /** The number of steps and the phases. */
  private static String describe(Proposal proposal) {
    int steps = proposal.plan().steps().size();
    return proposal.plan().phases().stream()
        .filter(phase -> !phase.steps().isEmpty())
        .map(Phase::title)
        .distinct()
        .collect(Collectors.joining(", ", steps + (steps == 1 ? " step: " : " steps: "), ""));
  }

  /** Reads from the nodes that {@code status} has reached. See {@link ReadHistory#read}. */
  public List<ReadHistory.NodeHistory> read(ClusterStatus status, Map<String, Instant> since)
      throws InterruptedException {
    Set<String> reached =
        status.nodes().stream()
            .filter(ClusterStatus.NodeStatus::reachable)
            .map(ClusterStatus.NodeStatus::name)
            .collect(Collectors.toSet());
    try (Hosts hosts = cluster.connect()) {
      return new ReadHistory(hosts)
          .read(
              cluster.spec().nodes().stream()
                  .filter(node -> reached.contains(node.name().value()))
                  .toList(),
              since);
    }
  }
}
