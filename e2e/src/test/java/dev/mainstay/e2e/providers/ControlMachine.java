package dev.mainstay.e2e.providers;

import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.engine.StepResult;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.features.servers.OwnLoadBalancer;
import dev.mainstay.features.servers.OwnServers;
import dev.mainstay.features.servers.ProviderTypes;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.operations.ApplyOperation;
import dev.mainstay.operations.ApplyRequest;
import dev.mainstay.operations.run.Approval;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Operation;
import dev.mainstay.operations.run.RunObserver;
import dev.mainstay.operations.servers.DestroyOperation;
import dev.mainstay.operations.servers.LocateNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Runs the real operations for a cluster file in its own directory, up to the installation of
 * Kubernetes.
 */
record ControlMachine(Path directory, SimulatedHosts hosts) {
  ControlMachine with(String provider, String machine, String nodes) throws IOException {
    Files.writeString(
        directory.resolve("cluster.yaml"),
        "name: demo\nkubernetes: %s\nprovider:\n  %s\n  machine: {%s}\n%s\n"
            .formatted(KubernetesVersion.DEFAULT, provider, machine, nodes));
    return this;
  }

  ManagedCluster cluster() {
    Path file = directory.resolve("cluster.yaml");
    ClusterFile.Decoded decoded = ClusterFile.read(file, directory);
    return new ManagedCluster(
        file,
        decoded.spec().orElseThrow(() -> new AssertionError(decoded.problems())),
        _ -> hosts,
        (_, _) -> {
          throw new AssertionError("needs a bundle");
        },
        Clock.systemUTC());
  }

  ApplyOperation creation() {
    return new ApplyOperation(
        cluster(), new ApplyRequest(RunOptions.NONE.onlyPhases(List.of("servers/create"))));
  }

  /** The reports of all failures; empty after a success. */
  String create() throws InterruptedException {
    return run(creation(), RunObserver.NONE, new StopSignal());
  }

  String destroy() throws InterruptedException {
    return run(new DestroyOperation(cluster()), RunObserver.NONE, new StopSignal());
  }

  static String run(Operation operation, RunObserver observer, StopSignal stop)
      throws InterruptedException {
    try {
      return operation
          .run(Approval.AUTOMATIC, observer, stop)
          .plans()
          .getLast()
          .steps()
          .values()
          .stream()
          .filter(step -> !step.isDone())
          .map(StepResult::detail)
          .collect(Collectors.joining("\n"));
    } catch (Failure failure) {
      return failure.text();
    }
  }

  ClusterSpec located() {
    return LocateNodes.of(cluster(), Duration.ZERO).spec();
  }

  OwnServers servers() {
    ClusterSpec spec = located();
    return new OwnServers(ProviderTypes.of(spec), spec, spec.get(NodeGroups.KEY).id());
  }

  /** Does what an apply does when the Traefik of {@code node} is ready. */
  boolean addTarget(String node) throws InterruptedException {
    return new OwnLoadBalancer(servers()).add(located().node(new NodeName(node)).orElseThrow());
  }

  List<String> warnings() {
    return LocateNodes.of(cluster(), Duration.ZERO).servers().warnings().stream()
        .map(problem -> problem.code().id() + " " + problem.where())
        .toList();
  }

  void forget() throws IOException {
    Files.deleteIfExists(cluster().home().servers());
  }
}
