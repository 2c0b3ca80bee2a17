package dev.mainstay.e2e;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Real servers have processors of their own, but playground hosts share them equally. Hosts that
 * are being installed can then starve the running nodes, whose health checks fail.
 */
final class CpuShares {
  private CpuShares() {}

  /** Gives a running host ten times the share of the others. */
  static void favor(String playground, String host) throws IOException {
    String cgroup = "mainstay-" + playground + "-" + host;
    Path weight = Path.of("/sys/fs/cgroup", cgroup, "cpu.weight");
    if (Files.exists(weight)) {
      Files.writeString(weight, "1000");
    } else {
      Files.writeString(Path.of("/sys/fs/cgroup/cpu", cgroup, "cpu.shares"), "10240");
    }
  }

  /** Favors each host from the start of its kubelet on, until the result is closed. */
  static ScheduledExecutorService favorNodes(String playground, Path hosts) {
    ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
    var _ = clock.scheduleWithFixedDelay(() -> favorAll(playground, hosts), 0, 2, TimeUnit.SECONDS);
    return clock;
  }

  private static void favorAll(String playground, Path hosts) {
    String[] names = hosts.toFile().list();
    for (String name : names == null ? new String[0] : names) {
      try {
        if (Files.exists(hosts.resolve(name, "root/var/lib/kubelet/config.yaml"))) {
          favor(playground, name);
        }
      } catch (IOException stopped) {
        // A host has no cgroup while it is off.
      }
    }
  }
}
