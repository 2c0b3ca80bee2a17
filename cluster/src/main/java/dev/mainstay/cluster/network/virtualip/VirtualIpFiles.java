package dev.mainstay.cluster.network.virtualip;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import java.util.List;
import java.util.stream.Collectors;

/** The files that run keepalived on a master. */
final class VirtualIpFiles {
  /** As an observation names it. */
  static final String UNIT = "mainstay-virtual-ip";

  static final String SETTINGS_PATH = "/etc/mainstay/virtual-ip.conf";
  static final String SCRIPT_PATH = "/etc/mainstay/virtual-ip.sh";
  static final String SERVICE_PATH = "/etc/systemd/system/mainstay-virtual-ip.service";
  static final List<String> PATHS = List.of(SCRIPT_PATH, SERVICE_PATH, SETTINGS_PATH);

  private static final int HIGHEST_PRIORITY = 250;
  private static final int PRIORITY_RANGE = 200;
  private static final int ROUTER_IDS = 255;

  private static final String SERVICE =
      """
      [Unit]
      Description=Mainstay: the virtual IP of the Kubernetes API
      After=network.target mainstay-proxy.service containerd.service kubelet.service
      StartLimitIntervalSec=0

      [Service]
      # With SELinux, systemd does not execute a file in /etc directly.
      ExecStart=/bin/bash SCRIPT
      ExecStop=/bin/bash SCRIPT hand-over
      ExecStopPost=/bin/bash SCRIPT clean-up
      RuntimeDirectory=mainstay-virtual-ip
      KillMode=mixed
      TimeoutStopSec=12s
      Restart=always
      RestartSec=500ms
      # The other masters take the address over if this one is late for a second.
      Nice=-10
      OOMScoreAdjust=-900
      CapabilityBoundingSet=CAP_NET_ADMIN CAP_NET_RAW CAP_NET_BIND_SERVICE
      NoNewPrivileges=yes
      ProtectSystem=strict
      ProtectHome=yes
      PrivateTmp=yes

      [Install]
      WantedBy=multi-user.target
      """
          .replace("SCRIPT", SCRIPT_PATH);

  private VirtualIpFiles() {}

  /**
   * The files of {@code master}, with the settings last.
   *
   * @param keepalived the digest of keepalived's artifact
   */
  static List<HostFile> of(ClusterSpec spec, Address address, NodeSpec master, String keepalived) {
    String script = Scripts.onHost("network/virtualip/virtual-ip");
    String settings =
        """
        # Written by Mainstay; changes are undone by the next apply.
        address=%s
        own=%s
        peers='%s'
        priority=%d
        router_id=%d
        # The service restarts when this digest of its programs changes.
        revision=%s
        """
            .formatted(
                address,
                master.address(),
                spec.masters().stream()
                    .filter(other -> !other.equals(master))
                    .map(other -> other.address().value())
                    .sorted()
                    .collect(Collectors.joining(" ")),
                priority(spec, master),
                routerId(address),
                HostFile.sha256(script + SERVICE + keepalived));
    return List.of(
        new HostFile(SCRIPT_PATH, "755", script),
        new HostFile(SERVICE_PATH, "644", SERVICE),
        new HostFile(SETTINGS_PATH, "644", settings));
  }

  /**
   * VRRP delays a takeover in proportion to the priority. Priorities that are far apart keep two
   * masters from taking the address at the same moment.
   */
  private static int priority(ClusterSpec spec, NodeSpec master) {
    long rank =
        spec.masters().stream().filter(other -> other.name().compareTo(master.name()) < 0).count();
    return HIGHEST_PRIORITY
        - Math.toIntExact(rank * PRIORITY_RANGE / Math.max(1, spec.masters().size() - 1));
  }

  /**
   * Unicast keeps clusters apart. The ID only has to differ from other VRRP groups on the masters.
   */
  private static int routerId(Address address) {
    byte[] bytes = address.bytes();
    return Byte.toUnsignedInt(bytes[bytes.length - 1]) % ROUTER_IDS + 1;
  }

  /** Whether {@code host} runs the service now and after a reboot. */
  static boolean isRunning(HostFacts host) {
    return host.installed().isActive(UNIT) && host.installed().isEnabled(UNIT);
  }

  /** Whether {@code host} has any of the files. */
  static boolean isInstalled(HostFacts host) {
    return PATHS.stream().anyMatch(host.installed().files()::containsKey);
  }
}
