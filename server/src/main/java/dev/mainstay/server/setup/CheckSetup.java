package dev.mainstay.server.setup;

import dev.mainstay.features.adoption.AdoptionReport;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterHome;
import dev.mainstay.model.ClusterName;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.operations.AdoptOperation;
import dev.mainstay.operations.CheckOperation;
import dev.mainstay.operations.json.ProblemJson;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.server.clusters.FileSet;
import dev.mainstay.server.clusters.Workspace;
import dev.mainstay.server.clusters.Workspaces;
import dev.mainstay.server.setup.HostsReport.ClusterDraft;
import dev.mainstay.server.setup.HostsReport.HostResult;
import dev.mainstay.ssh.SshError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks the hosts of a new cluster, or inspects a cluster to adopt. It changes no host. It works
 * in a workspace, so it is confined like a stored cluster.
 */
record CheckSetup(Setup setup, Workspace workspace, SetupLogins logins, Clock clock) {
  static HostsReport run(Workspaces workspaces, Setup setup) throws InterruptedException {
    try (Workspace workspace = workspaces.openDraft(setup.hosts().files(), setup.secrets())) {
      return new CheckSetup(
              setup, workspace, new SetupLogins(setup.confirmed()), workspaces.clock())
          .run();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private HostsReport run() throws InterruptedException, IOException {
    try {
      ManagedCluster plain = workspace.cluster(logins, _ -> {});
      ManagedCluster cluster = plain.through(plain.transport().andThen(logins::recording));
      return setup.hosts().adopts() ? describe(cluster) : check(cluster);
    } catch (Failure failure) {
      return report(logins.nodes(), false, causes(failure), Optional.empty());
    }
  }

  private List<Problem> causes(Failure failure) {
    if (!logins.failures().isEmpty()) {
      // The user is asked about unknown keys in a step of its own.
      return logins.failures().stream()
          .filter(problem -> problem.code() != SshError.HOST_KEY_UNKNOWN)
          .toList();
    }
    return failure.problems().isEmpty() ? List.of(failure.asProblem()) : failure.problems();
  }

  private HostsReport check(ManagedCluster cluster) throws InterruptedException, IOException {
    CheckOperation.Result result =
        CheckOperation.fileAndHosts(
            new ClusterFile.Decoded(Optional.of(cluster.spec()), List.of()), _ -> cluster);
    ClusterDraft draft =
        new ClusterDraft(
            setup.hosts().files(),
            Files.readString(cluster.home().knownHosts()),
            List.of(),
            List.of());
    return report(
        cluster.spec().nodes(),
        true,
        result.problems(),
        Optional.of(draft).filter(_ -> result.exitCode() == 0));
  }

  private HostsReport describe(ManagedCluster cluster) throws InterruptedException, IOException {
    Path file =
        Files.createDirectory(cluster.file().resolveSibling("adopted"))
            .resolve(FileSet.CLUSTER_FILE);
    ClusterName name = cluster.spec().name();
    AdoptOperation.Described described =
        new AdoptOperation(file, clock)
            .describe(
                setup.hosts().masters(),
                Optional.of(name),
                cluster.spec().masters().getFirst().ssh().ofAnotherHost(),
                cluster.transport());
    FileSet files = FileSet.EMPTY.withClusterFile(Files.readString(file));
    for (String path : described.files()) {
      files = files.with(path, Files.readString(file.resolveSibling(path)));
    }
    AdoptionReport adoption = described.report();
    ClusterDraft draft =
        new ClusterDraft(
            files,
            Files.readString(ClusterHome.beside(file, name).knownHosts()),
            adoption.changes(),
            adoption.restarts());
    return report(described.spec().nodes(), true, adoption.warnings(), Optional.of(draft));
  }

  private HostsReport report(
      List<NodeSpec> nodes,
      boolean isComplete,
      List<Problem> problems,
      Optional<ClusterDraft> draft) {
    List<Problem> rest = new ArrayList<>(problems);
    List<HostResult> hosts = new ArrayList<>();
    for (NodeSpec node : nodes) {
      List<Problem> own =
          rest.stream()
              .filter(problem -> problem.where().split("[ .]", 2)[0].equals(node.name().value()))
              .toList();
      rest.removeAll(own);
      // Until an adoption has inspected all hosts, their names may be placeholders.
      String label =
          setup.hosts().adopts() && !isComplete ? SetupLogins.address(node) : node.label();
      hosts.add(
          new HostResult(
              label,
              shown(
                  own.stream()
                      .map(it -> new Problem(it.severity(), it.code(), "", it.what(), it.remedy()))
                      .toList())));
    }
    return new HostsReport(
        clock.instant(), logins.fingerprints(), isComplete, hosts, shown(rest), draft);
  }

  private List<ProblemJson> shown(List<Problem> problems) {
    return ProblemJson.of(problems.stream().map(SetupAdvice::reword).toList()).stream()
        .map(problem -> workspace.shown(problem, ProblemJson.class))
        .toList();
  }
}
