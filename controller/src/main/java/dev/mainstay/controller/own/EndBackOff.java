package dev.mainstay.controller.own;

import dev.mainstay.controller.host.Host;

/**
 * Mutable: ends the restart back-off of the control plane after a partition. The kubelet would wait
 * for up to five minutes.
 */
public final class EndBackOff {
  public static final long INTERVAL_MILLIS = 5000;

  /** A shorter partition causes no long back-off. */
  private static final int LONG_PARTITION_CHECKS = 9;

  /** A component that started without a quorum may still exit after the quorum is back. */
  private static final int RECOVERY_CHECKS = 6;

  private final Host host;
  private int leaderlessChecks;
  private int remainingChecks;

  public EndBackOff(Host host) {
    this.host = host;
  }

  /** Call this every {@link #INTERVAL_MILLIS}. */
  public void check(boolean isApiWorking) {
    if (isApiWorking && leaderlessChecks + remainingChecks == 0) {
      return;
    }
    switch (host.etcdHealth()) {
      case NO_LEADER -> leaderlessChecks++;
      case HEALTHY -> recover();
      case UNKNOWN -> {}
    }
  }

  private void recover() {
    if (leaderlessChecks >= LONG_PARTITION_CHECKS) {
      remainingChecks = RECOVERY_CHECKS;
    }
    leaderlessChecks = 0;
    if (remainingChecks > 0) {
      remainingChecks--;
      host.restartKubeletForStoppedComponent()
          .ifPresent(component -> {
            host.log(
                "etcd has a quorum again. Restarted the kubelet, so that "
                    + component
                    + " starts without a delay.");
            remainingChecks = 0;
          });
    }
  }
}
