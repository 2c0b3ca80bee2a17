package dev.mainstay.operations.support;

import dev.mainstay.cluster.logs.Component;
import dev.mainstay.cluster.logs.LogError;
import dev.mainstay.cluster.logs.LogQuery;
import dev.mainstay.cluster.logs.Logs;
import dev.mainstay.cluster.logs.ReadLogs;
import dev.mainstay.cluster.status.ClusterStatus;
import dev.mainstay.cluster.support.Archive;
import dev.mainstay.cluster.support.KnownSecrets;
import dev.mainstay.cluster.support.Reports;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.ClusterSpec;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes one archive with whatever can be read about a cluster. It takes no lock, and changes
 * nothing.
 *
 * @param version that of this program
 */
public record SupportBundleOperation(ManagedCluster cluster, KnownSecrets secrets, String version) {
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
      Archive archive = new Archive(LIMIT, secrets.redactor());
      List<Problem> problems = new CopyOnWriteArrayList<>(secrets.warnings());
      List<String> nodes =
          collect(archive, since, problems).stream().map(node -> node.name().value()).toList();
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
          "Check the permissions of the directory, and the free disk space.");
    }
  }

  private List<NodeSpec> collect(Archive archive, Instant since, List<Problem> problems)
      throws InterruptedException {
    ClusterSpec spec = cluster.spec();
    Optional<ClusterStatus> status =
        attempt(new StatusOperation(cluster), StatusOperation::show, problems);
    status.ifPresent(seen ->
        archive.add(
            "status.json",
            withoutQuotations(StatusJson.of(seen, cluster.clock().instant())),
            LIMIT / 5));
    // The values of add-ons are free text, which can hold any secret.
    archive.add("cluster.yaml", ClusterFileText.of(spec.withoutAddons()), LIMIT / 50);
    attempt(new RunHistory(cluster), RunHistory::list, problems)
        .orElse(List.of())
        .reversed()
        .stream()
        .limit(RUNS)
        .forEach(run ->
            archive.add(
                "runs/" + run.id() + ".json",
                withoutQuotations(RunJson.detailed(run)),
                LIMIT / 50));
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
    List<NodeSpec> nodes =
        spec.nodes().stream()
            .sorted(
                Comparator.comparingInt(node ->
                    node.isMaster()
                        ? 0
                        : unreachable.contains(node.name().value())
                            ? 3
                            : failing.contains(node.name().value()) ? 1 : 2))
            .limit(MAX_NODES)
            .toList();
    try (Hosts hosts = cluster.connect()) {
      List<NodeSpec> reached =
          FanOut.present(nodes, node -> attempt(node, hosts::login, problems).map(_ -> node));
      for (NodeSpec master : reached.stream().filter(NodeSpec::isMaster).toList()) {
        Optional<String> tables = attempt(master, new Reports(hosts)::api, problems);
        if (tables.isPresent()) {
          archive.add("api.txt", tables.get(), LIMIT / 10);
          break;
        }
      }
      // Each node has a report and its logs. One more share is for the README.
      long share = archive.free() / (reached.size() * (Component.values().length + 1L) + 1);
      FanOut.map(
          reached,
          node -> {
            String directory = "nodes/" + node.name() + "/";
            attempt(node, new Reports(hosts)::host, problems)
                .ifPresent(text -> archive.add(directory + "host.txt", text, share));
            for (Component component :
                Stream.of(Component.values()).filter(one -> one.runsOn(node)).toList()) {
              Logs logs =
                  new ReadLogs(hosts)
                      .read(
                          new LogQuery(
                              List.of(node), List.of(component), since, LogQuery.MAX_LINES));
              logs.failures().forEach(failure -> problems.add(failure.asProblem().asWarning()));
              if (!logs.lines().isEmpty()) {
                archive.add(
                    directory + component.word() + ".log",
                    logs.lines().stream()
                        .map(line -> line.at() + " " + line.text())
                        .collect(
                            Collectors.joining("\n", logs.isTruncated() ? Archive.NOTICE : "", "")),
                    share);
              }
              if (logs.failures().stream()
                  .anyMatch(failure -> failure.code() != LogError.LOG_UNREADABLE)) {
                break;
              }
            }
            return node;
          });
      return reached;
    }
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
      T subject, FanOut.Task<T, R> query, List<Problem> problems) throws InterruptedException {
    try {
      return Optional.of(query.apply(subject));
    } catch (Failure failure) {
      problems.add(failure.asProblem().asWarning());
      return Optional.empty();
    }
  }
}
