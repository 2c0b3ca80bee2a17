package dev.mainstay.cluster.failover;

import dev.mainstay.cluster.hosts.HostService;
import dev.mainstay.cluster.network.proxy.FailoverChecks;
import dev.mainstay.cluster.pipeline.NodeFiles;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.LocalFile;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.failover.FailoverSpec;
import dev.mainstay.model.file.FailoverKeys;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The failover services, and the fence script with its secrets. */
final class FailoverFiles {
  private static final String RUNNER = "/etc/mainstay/fence/fence-node.sh";
  static final String SCRIPT = "/etc/mainstay/fence/script";
  private static final String VARIABLES = "/etc/mainstay/fence/env";
  static final List<String> FENCE_PATHS = List.of(RUNNER, SCRIPT, VARIABLES);

  /** Three more probes fail in this time. */
  private static final long GRACE_MILLIS = 600;

  /** The services must react on an overloaded host. */
  private static final String PRIORITY =
      """
      Nice=-5
      CPUWeight=1000
      OOMScoreAdjust=-900
      """;

  private FailoverFiles() {}

  /** The fence files are left out if a secret is unavailable, so that {@code status} needs none. */
  static NodeFiles of(ClusterSpec spec, Map<String, String> environment) {
    FailoverSpec failover = spec.get(FailoverKeys.FAILOVER);
    List<HostFile> ofWorkers =
        failover.isFast() ? apiService(spec, "masters") : HostService.API_FAILOVER.absent();
    List<HostFile> ofMasters =
        Stream.of(
                failover.isFast()
                    ? apiService(spec, "apiservers")
                    : HostService.API_FAILOVER.absent(),
                failover.isFast()
                    ? nodeService(spec, failover)
                    : HostService.NODE_FAILOVER.absent(),
                fenceIfAvailable(failover, environment))
            .flatMap(List::stream)
            .toList();
    return (node, host) ->
        (node.isMaster() ? ofMasters : ofWorkers)
            .stream()
                .filter(file -> !file.isAbsent() || host.installed().hasFile(file.path()))
                .toList();
  }

  private static List<HostFile> apiService(ClusterSpec spec, String backend) {
    return HostService.API_FAILOVER.files(
        "steer pods to healthy API servers",
        Scripts.onHost("failover/api-failover")
            .replace("@SERVICE@", spec.network().services().first().address(1).value())
            .replace("@BACKEND@", backend),
        PRIORITY + HostService.QUICK_STOP);
  }

  private static List<HostFile> nodeService(ClusterSpec spec, FailoverSpec failover) {
    return HostService.NODE_FAILOVER.files(
        "detect dead nodes",
        Scripts.onHost("failover/node-failover")
            .replace("@EVICT_AFTER@", String.valueOf(failover.evictAfter().toSeconds()))
            .replace(
                "@TIMEOUT@",
                String.valueOf(FailoverChecks.probeIntervalMillis(spec) + GRACE_MILLIS)),
        PRIORITY + HostService.QUICK_STOP);
  }

  private static List<HostFile> fenceIfAvailable(
      FailoverSpec failover, Map<String, String> environment) {
    try {
      return fence(failover, environment);
    } catch (Failure.InvalidFile unavailable) {
      return List.of();
    }
  }

  /** Throws {@link Failure.InvalidFile} if the script or a secret cannot be used. */
  static List<HostFile> fence(FailoverSpec failover, Map<String, String> environment) {
    if (!failover.fences()) {
      return FENCE_PATHS.stream().map(HostFile::absent).toList();
    }
    FailoverSpec.Fence fence = failover.fence().orElseThrow();
    String script = LocalFile.asScript(LocalFile.read(fence.script()));
    if (script.lines().allMatch(line -> line.isBlank() || line.strip().startsWith("#"))) {
      throw new Failure.InvalidFile(
          ClusterFileError.REFERENCED_FILE_UNUSABLE,
          fence.script() + " contains no command, so it would confirm that any machine is off",
          "Nothing was changed. Add the commands that power a machine off.");
    }
    StringBuilder variables = new StringBuilder();
    fence
        .env()
        .forEach((name, source) ->
            variables.append(
                "export %s='%s'\n"
                    .formatted(
                        name,
                        source
                            .reveal("failover.fence.env." + name, environment)
                            .replace("'", "'\\''"))));
    return List.of(
        new HostFile(RUNNER, "755", Scripts.onHost("failover/fence-node")),
        new HostFile(SCRIPT, "600", script, HostFile.BYTES),
        new HostFile(VARIABLES, "600", variables.toString()));
  }
}
