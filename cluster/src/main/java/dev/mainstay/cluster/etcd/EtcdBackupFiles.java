package dev.mainstay.cluster.etcd;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.EtcdBackupSpec;
import java.time.Duration;
import java.util.List;

/**
 * The script and systemd units for scheduled etcd backups. Every master backs up independently,
 * including the leader, so no coordination is needed and any surviving disk has a copy.
 */
public final class EtcdBackupFiles {
  public static final String SCRIPT = "/etc/mainstay/etcd-backup.sh";
  public static final String SERVICE = "/etc/systemd/system/mainstay-etcd-backup.service";
  public static final String TIMER = "/etc/systemd/system/mainstay-etcd-backup.timer";
  public static final String TIMER_UNIT = "mainstay-etcd-backup.timer";

  private EtcdBackupFiles() {}

  /** The three files, or that there are none. */
  public static List<HostFile> of(EtcdBackupSpec spec) {
    return spec.every()
        .map(every -> List.of(script(every, spec), service(), timer(every)))
        .orElse(List.of(HostFile.absent(TIMER), HostFile.absent(SERVICE), HostFile.absent(SCRIPT)));
  }

  private static HostFile script(Duration every, EtcdBackupSpec spec) {
    return new HostFile(
        SCRIPT,
        "755",
        Scripts.onHost("etcd/etcd-backup")
            .replace("@EVERY@", String.valueOf(every.toSeconds()))
            .replace("@KEEP@", String.valueOf(spec.keep()))
            .replace("@RECIPIENTS@", String.join(" ", spec.recipients())));
  }

  private static HostFile service() {
    return new HostFile(
        SERVICE,
        "644",
        """
        [Unit]
        Description=A verified backup of this master's etcd, by Mainstay
        After=kubelet.service

        [Service]
        Type=oneshot
        # with SELinux systemd itself starts no program of /etc
        ExecStart=/bin/bash /etc/mainstay/etcd-backup.sh --due
        TimeoutStartSec=2h
        Restart=on-failure
        RestartSec=10min
        Nice=10
        IOSchedulingClass=idle
        """);
  }

  private static HostFile timer(Duration every) {
    return new HostFile(
        TIMER,
        "644",
        """
        [Unit]
        Description=Backups of this master's etcd, by Mainstay

        [Timer]
        OnActiveSec=10min
        OnUnitActiveSec=%ds
        RandomizedDelaySec=%ds

        [Install]
        WantedBy=timers.target
        """
            .formatted(every.toSeconds(), every.toSeconds() / 20));
  }
}
