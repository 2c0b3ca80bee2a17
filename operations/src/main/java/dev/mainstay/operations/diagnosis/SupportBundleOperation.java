package dev.mainstay.operations.diagnosis;

import dev.mainstay.cluster.status.ClusterStatus;
import dev.mainstay.cluster.support.Archive;
import dev.mainstay.cluster.support.CollectNodes;
import dev.mainstay.cluster.support.KnownSecrets;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.ProblemSummary;
import dev.mainstay.model.file.ClusterFileText;
import dev.mainstay.model.storage.FileErrors;
import dev.mainstay.model.storage.FileModes;
import dev.mainstay.operations.OperationError;
import dev.mainstay.operations.RunHistory;
import dev.mainstay.operations.StatusOperation;
import dev.mainstay.operations.json.Json;
import dev.mainstay.operations.json.RunJson;
import dev.mainstay.operations.json.StatusJson;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.ssh.Hosts;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Writes one archive with whatever can be read about a cluster. It takes no lock, and changes
 * nothing.
 *
 * @param secrets is called after the logins, at which the user may enter a passphrase
 * @param version that of this program
 */
public record SupportBundleOperation(
    ManagedCluster cluster, Supplier<KnownSecrets> secrets, String version) {
  private static final long LIMIT = 50_000_000;
  private static final int MAX_NODES = 20;
  private static final int RUNS = 5;

  /**
   * What was written.
   *
   * @param nodes those whose logs and state it has
   * @param problems what is missing from the archive, and the secrets that it was not searched for
   */
  public record Result(long bytes, List<String> nodes, List<Problem> problems) {}

  /**
   * Creates {@code file} with the logs since a time. Throws {@link Failure} if it exists or cannot
   * be written.
   */
  public Result write(Path file, Instant since) throws InterruptedException {
    try {
      // This fails before the slow part. The file is created again at the end, so an interrupted
      // run leaves none.
      Files.delete(Files.createFile(file));
      List<Problem> problems = new CopyOnWriteArrayList<>();
      Consumer<Failure> failures = failure -> problems.add(failure.asProblem().asWarning());
      Optional<ClusterStatus> status =
          attempt(new StatusOperation(cluster), StatusOperation::show, failures);
      KnownSecrets known = secrets.get();
      problems.addAll(known.warnings());
      Archive archive = new Archive(LIMIT, known.redactor());
      addOverview(archive, status, failures);
      List<String> nodes;
      try (Hosts hosts = cluster.connect()) {
        nodes =
            new CollectNodes(hosts, archive, failures)
                .collect(mostRelevant(status), since).stream()
                    .map(node -> node.name().value())
                    .toList();
      }
      archive.add(
          "README.txt",
          "%s\nCreated at %s with logs since %s, from %d of %d nodes.\n%s"
              .formatted(
                  version,
                  cluster.clock().instant(),
                  since,
                  nodes.size(),
                  cluster.spec().nodes().size(),
                  ProblemSummary.report(problems)),
          archive.free());
      Files.createFile(file, FileModes.of(file, "rw-------"));
      try {
        archive.writeTo(new BufferedOutputStream(Files.newOutputStream(file)));
      } catch (IOException incomplete) {
        Files.deleteIfExists(file);
        throw incomplete;
      }
      return new Result(Files.size(file), nodes, List.copyOf(problems));
    } catch (FileAlreadyExistsException exists) {
      throw new Failure.Failed(
          OperationError.FILE_EXISTS, file + " already exists", "Pass another name with `--out`.");
    } catch (IOException unwritable) {
      throw new Failure.Failed(
          GeneralError.LOCAL_IO,
          "cannot write " + file + ": " + FileErrors.reason(unwritable),
          FileErrors.WRITE_ADVICE);
    }
  }

  private void addOverview(
      Archive archive, Optional<ClusterStatus> status, Consumer<Failure> failures)
      throws InterruptedException {
    status.ifPresent(seen ->
        archive.add(
            "status.json",
            withoutQuotations(StatusJson.of(seen, cluster.clock().instant())),
            LIMIT / 5));
    // The values of add-ons are free text, which can hold any secret.
    archive.add("cluster.yaml", ClusterFileText.of(cluster.spec().withoutAddons()), LIMIT / 50);
    attempt(new RunHistory(cluster), RunHistory::list, failures)
        .orElse(List.of())
        .reversed()
        .stream()
        .limit(RUNS)
        .forEach(run ->
            archive.add(
                "runs/" + run.id() + ".json",
                withoutQuotations(RunJson.detailed(run)),
                LIMIT / 50));
  }

  /** Masters come first, then failing nodes, and unreachable workers last. */
  private List<NodeSpec> mostRelevant(Optional<ClusterStatus> status) {
    Set<String> failing =
        status.stream()
            .flatMap(seen -> seen.problems().stream())
            .filter(Problem::isError)
            .map(Problem::where)
            .collect(Collectors.toSet());
    Set<String> unreachable =
        status.stream()
            .flatMap(seen -> seen.nodes().stream())
            .filter(node -> !node.reachable())
            .map(ClusterStatus.NodeStatus::name)
            .collect(Collectors.toSet());
    return cluster.spec().nodes().stream()
        .sorted(
            Comparator.comparingInt(node ->
                node.isMaster()
                    ? 0
                    : unreachable.contains(node.name().value())
                        ? 3
                        : failing.contains(node.name().value()) ? 1 : 2))
        .limit(MAX_NODES)
        .toList();
  }

  /**
   * The detail of a step can quote the user's scripts. A shortened log line can have a part of a
   * secret, which the redactor would not recognize.
   */
  private static String withoutQuotations(Object document) {
    return Json.text(document)
        .replaceAll("(?md)^( *\"(?:detail|logLine)\" ?: ?\").+\"", "$1(left out)\"");
  }

  private static <T, R> Optional<R> attempt(
      T subject, FanOut.Task<T, R> query, Consumer<Failure> failures) throws InterruptedException {
    try {
      return Optional.of(query.apply(subject));
    } catch (Failure failure) {
      failures.accept(failure);
      return Optional.empty();
    }
  }
}
