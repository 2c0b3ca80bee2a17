package dev.mainstay.cluster.failover;

import dev.mainstay.cluster.facts.HostService;
import dev.mainstay.cluster.pipeline.NodeFiles;
import dev.mainstay.cluster.proxy.FailoverChecks;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.LocalFile;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.controller.api.Json;
import dev.mainstay.controller.host.Settings;
import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.failover.FailoverSpec;
import dev.mainstay.model.file.FailoverKeys;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The failover services, and the fence script with its secrets. */
final class FailoverFiles {
  /** The shell service of earlier releases needed it. */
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

  /** A child process sends the notifications. The JVM exits with 143 after SIGTERM. */
  private static final String WATCHDOG =
      """
      WatchdogSec=60s
      WatchdogSignal=SIGKILL
      NotifyAccess=all
      SuccessExitStatus=143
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
                List.of(HostFile.absent(RUNNER)),
                fenceIfAvailable(failover, environment))
            .flatMap(List::stream)
            .toList();
    return (node, host) ->
        (node.isMaster()
                ? Stream.concat(ofMasters.stream(), nodeService(spec, node).stream())
                : ofWorkers.stream())
            .filter(file -> !file.isAbsent() || host.installed().hasFile(file.path()))
            .toList();
  }

  private static List<HostFile> apiService(ClusterSpec spec, String backend) {
    return HostService.API_FAILOVER.files(
        "steer pods to healthy API servers",
        Scripts.onHost("failover/api-failover")
            .replace("@SERVICE@", spec.network().apiService().value())
            .replace("@BACKEND@", backend),
        PRIORITY + HostService.QUICK_STOP);
  }

  private static List<HostFile> nodeService(ClusterSpec spec, NodeSpec master) {
    return spec.get(FailoverKeys.FAILOVER).isFast()
        ? HostService.NODE_FAILOVER.files(
            "node controller",
            Scripts.onHost("failover/node-failover")
                .replace("@ROLE@\n", Scripts.resource("failover/role.yaml"))
                .replace("@SETTINGS@", Json.write(settings(spec, master))),
            PRIORITY + HostService.QUICK_STOP + WATCHDOG)
        : HostService.NODE_FAILOVER.absent();
  }

  /** All texts in it are DNS names, which need no quoting. */
  static Settings settings(ClusterSpec spec, NodeSpec master) {
    FailoverSpec failover = spec.get(FailoverKeys.FAILOVER);
    return new Settings(
        spec.name().value(),
        master.name().value(),
        spec.nodeNames().suffix(spec.domain()),
        spec.domain().value(),
        Math.max(
            failover.deadAfter().orElse(Duration.ZERO).toMillis(),
            FailoverChecks.probeIntervalMillis(spec) + GRACE_MILLIS),
        failover.evictAfter().toMillis(),
        failover.fence().map(FailoverSpec.Fence::maxNodes).orElse(0),
        Optional.ofNullable(
                spec.settings().apiServer().get("default-unreachable-toleration-seconds"))
            .filter(seconds -> seconds.matches("\\d{1,18}"))
            .map(Long::valueOf)
            .orElse(300L));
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
      return List.of(HostFile.absent(SCRIPT), HostFile.absent(VARIABLES));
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
        new HostFile(SCRIPT, "600", script, HostFile.BYTES),
        new HostFile(VARIABLES, "600", variables.toString()));
  }

  static boolean isOfNodeService(HostFile file) {
    return file.path().equals(RUNNER) || HostService.NODE_FAILOVER.paths().contains(file.path());
  }
}
