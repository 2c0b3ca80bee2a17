package dev.mainstay.e2e;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Real servers have processors of their own, but playground hosts share them equally. Hosts that
 * are being installed can then starve the masters, whose health checks fail.
 */
final class CpuShares {
  private CpuShares() {}

  /** Sets the share of a running host, in percent of the default. */
  static void set(String playground, String host, int percent) throws IOException {
    String cgroup = "mainstay-" + playground + "-" + host;
    Path weight = Path.of("/sys/fs/cgroup", cgroup, "cpu.weight");
    if (Files.exists(weight)) {
      Files.writeString(weight, String.valueOf(percent));
    } else {
      Files.writeString(
          Path.of("/sys/fs/cgroup/cpu", cgroup, "cpu.shares"),
          String.valueOf(percent * 1024 / 100));
    }
  }

  /**
   * Until the result is closed, masters have twice the share of workers, and hosts without a
   * kubelet a quarter of it. {@code hosts} is the directory of the playground's hosts.
   */
  static ExecutorService byRole(String playground, Path hosts) {
    ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
    var _ = clock.scheduleWithFixedDelay(() -> setAll(playground, hosts), 0, 2, TimeUnit.SECONDS);
    return clock;
  }

  private static void setAll(String playground, Path hosts) {
    String[] names = hosts.toFile().list((_, name) -> name.matches("[mw]\\d+"));
    for (String name : names == null ? new String[0] : names) {
      boolean hasKubelet = Files.exists(hosts.resolve(name + "/disk/kubelet/config.yaml"));
      int ofRole = name.startsWith("m") ? 200 : 100;
      try {
        set(playground, name, hasKubelet ? ofRole : 25);
      } catch (IOException stopped) {
        // A host has no cgroup while it is off.
      }
    }
  }
}
