package dev.mainstay.cluster.nodes.upgrade;

import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Output;
import java.time.Duration;
import java.util.List;

/** The package manager of one host. */
public record OsPackages(RemoteScripts remote, NodeSpec node) {
  private static final Duration REFRESHING = Duration.ofMinutes(30);
  static final Duration INSTALLING = Duration.ofHours(2);
  private static final Duration RECONNECT = Duration.ofSeconds(10);
  private static final int ATTEMPTS = 6;
  private static final Duration BUSY = Duration.ofMinutes(30);
  private static final Duration PAUSE = Duration.ofSeconds(2);

  /**
   * Waits until no package manager is working, such as unattended-upgrades.
   *
   * @return false if dpkg has left packages half-installed
   * @throws Failure.Failed with the process, after half an hour
   */
  public boolean awaitIdle(Progress progress) throws InterruptedException {
    Output output =
        remote.until(
            node,
            "nodes/upgrade/packages-idle",
            BUSY,
            PAUSE,
            busy -> progress.at("waiting, because " + RemoteScripts.message(busy, 1)));
    if (!output.isSuccess()) {
      throw RemoteScripts.failure(node, "waiting for the package manager", output);
    }
    return output.stdout().lines().noneMatch("interrupted"::equals);
  }

  /**
   * Refreshes the package lists, and returns whether updates or a reboot are pending.
   *
   * @throws Failure.Failed that is retryable, because no package has changed
   */
  boolean needMaintenance(Progress progress) throws InterruptedException {
    progress.at("refreshing the package lists");
    try {
      return !remote
          .run(
              node,
              "checking for operating system updates",
              "nodes/upgrade/find-os-updates",
              List.of(),
              REFRESHING)
          .isBlank();
    } catch (Failure.Failed failed) {
      throw failed.asRetryable();
    }
  }

  /** Installs the pending updates, and returns whether the host needs a reboot. */
  boolean install(Progress progress) throws InterruptedException {
    for (int attempt = 1; true; attempt++) {
      progress.at("installing updates");
      try {
        return remote
            .run(
                node,
                "installing operating system updates",
                "nodes/upgrade/install-os-updates",
                List.of(),
                INSTALLING)
            .lines()
            .anyMatch("reboot"::equals);
      } catch (Failure.Unreachable lost) {
        // An update can restart the network. The installation continues, and a retry waits for it.
        if (attempt == ATTEMPTS || !lost.isRetryable() || remote.endsWaits()) {
          throw lost;
        }
        progress.at("reconnecting to the host");
        Wait.Timer.SYSTEM.sleep(RECONNECT);
      }
    }
  }
}
