package dev.mainstay.cluster.facts;

import dev.mainstay.cluster.remote.HostFile;
import java.util.List;
import java.util.stream.Stream;

/**
 * A script that systemd runs on a host without the control machine.
 *
 * @param name the unit is {@code mainstay-NAME}, and its script is {@code /etc/mainstay/NAME.sh}
 * @param purpose what a plan calls it
 * @param hasTimer whether a timer starts it; otherwise it runs all the time
 */
public record HostService(String name, String purpose, boolean hasTimer) {
  public static final HostService RENEWAL =
      new HostService("renewal", "automatic certificate renewal", true);
  public static final HostService DEFRAG =
      new HostService("defrag", "automatic etcd defragmentation", true);
  public static final HostService METRICS = new HostService("metrics", "Prometheus metrics", true);
  public static final HostService REPAIR = new HostService("repair", "self-repair", false);
  public static final HostService API_FAILOVER =
      new HostService("api-failover", "API failover for pods", false);
  public static final HostService NODE_FAILOVER =
      new HostService("node-failover", "the node controller", false);
  public static final HostService SHUTDOWN =
      new HostService("shutdown", "the handling of shutdowns", false);
  public static final HostService FIREWALL = new HostService("firewall", "the firewall", false);
  public static final HostService WIREGUARD =
      new HostService("wireguard", "the WireGuard tunnel", false);
  public static final HostService VOLUME_BACKUP =
      new HostService("volume-backup", "volume backups", true);
  public static final HostService VOLUME_CLEANUP =
      new HostService("volume-cleanup", "the cleanup of deleted volumes", true);
  public static final HostService ACME =
      new HostService("acme", "the certificates of the ingress", true);
  public static final List<HostService> ALL =
      List.of(
          RENEWAL,
          DEFRAG,
          METRICS,
          REPAIR,
          API_FAILOVER,
          NODE_FAILOVER,
          SHUTDOWN,
          FIREWALL,
          WIREGUARD,
          VOLUME_BACKUP,
          VOLUME_CLEANUP,
          ACME);

  /**
   * In a container with cgroup v1, systemd can miss the exit of a child process, and wait for 90 s.
   */
  public static final String QUICK_STOP = "TimeoutStopSec=2s\n";

  /** The unit that must be enabled and active, as an observation names it. */
  public String unit() {
    return "mainstay-" + name + (hasTimer ? ".timer" : "");
  }

  /** The file of {@link #unit}. */
  public String unitFile() {
    return hasTimer ? "/etc/systemd/system/" + unit() : serviceFile();
  }

  public boolean isInstalled(HostFacts host) {
    return host.installed().hasFile(unitFile());
  }

  private String serviceFile() {
    return "/etc/systemd/system/mainstay-" + name + ".service";
  }

  private String scriptFile() {
    return "/etc/mainstay/" + name + ".sh";
  }

  /** The paths of all its files. */
  public List<String> paths() {
    return Stream.of(scriptFile(), serviceFile(), unitFile()).distinct().toList();
  }

  /** Its files on a host that must not have it. */
  public List<HostFile> absent() {
    return paths().stream().map(HostFile::absent).toList();
  }

  /**
   * Its files.
   *
   * @param settings the lines of the {@code [Timer]} section; without a timer, more lines of the
   *     {@code [Service]} section
   */
  public List<HostFile> files(String description, String script, String settings) {
    // With SELinux, systemd does not execute a file in /etc directly.
    String service =
        """
        [Unit]
        Description=Mainstay: %s
        After=mainstay-hosts.service mainstay-proxy.service containerd.service%s

        [Service]
        ExecStart=/bin/bash %s
        """
            .formatted(description, hasTimer ? " time-sync.target" : "", scriptFile());
    HostFile program = new HostFile(scriptFile(), "755", script);
    if (!hasTimer) {
      String always = "Restart=always\nRestartSec=5s\n\n[Install]\nWantedBy=multi-user.target\n";
      return List.of(program, new HostFile(serviceFile(), "644", service + settings + always));
    }
    String oneshot =
        """
        Type=oneshot
        # Log the script's output, but not every start and stop.
        SyslogLevel=notice
        LogLevelMax=notice
        """;
    String timer =
        """
        [Unit]
        Description=Mainstay: %s

        [Timer]
        %s

        [Install]
        WantedBy=timers.target
        """
            .formatted(description, settings);
    return List.of(
        program,
        new HostFile(serviceFile(), "644", service + oneshot),
        new HostFile(unitFile(), "644", timer));
  }
}
