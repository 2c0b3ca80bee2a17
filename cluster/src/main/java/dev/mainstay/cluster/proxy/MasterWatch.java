package dev.mainstay.cluster.proxy;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.Worded;
import java.util.List;

/**
 * The small programs that run the health checks that a master's local proxy cannot run itself, and
 * report the results to it. There is one for each monitored component. See
 * docs/design/health-checks.md for the reasons.
 */
public enum MasterWatch implements Worded {
  /** Whether its apiserver makes progress. */
  APISERVER("Whether this master's apiserver makes progress", false),
  /** Whether its member of etcd has a leader. */
  ETCD("Whether this master's etcd has a leader", true);

  private final String description;
  private final boolean asksByNetwork;

  MasterWatch(String description, boolean asksByNetwork) {
    this.description = description;
    this.asksByNetwork = asksByNetwork;
  }

  public String script() {
    return "/etc/mainstay/watch-" + word() + ".sh";
  }

  /** As systemd calls it, without its kind. */
  public String unit() {
    return "mainstay-" + word() + "-watch";
  }

  public String service() {
    return "/etc/systemd/system/" + unit() + ".service";
  }

  /** The program and its unit. */
  public List<HostFile> files() {
    String program = Scripts.onHost("network/proxy/watch-" + word());
    return List.of(new HostFile(script(), "755", program), new HostFile(service(), "644", text()));
  }

  private String text() {
    return """
    [Unit]
    Description=DESCRIPTION, for Mainstay's local proxy
    StartLimitIntervalSec=0

    [Service]
    # with SELinux systemd itself starts no program of /etc
    ExecStart=/bin/bash SCRIPT
    # what it said last would be held for true for ever
    ExecStopPost=/bin/bash SCRIPT ready
    TimeoutStopSec=3s
    Restart=always
    RestartSec=1s
    Nice=-5
    # the proxy's admin socket is its own user's
    CapabilityBoundingSet=CAP_DAC_OVERRIDE
    NoNewPrivileges=yes
    ProtectSystem=strict
    ProtectHome=yes
    PrivateTmp=yes
    PrivateDevices=yes
    PrivateNetwork=ALONE
    ProtectKernelTunables=yes
    ProtectKernelModules=yes
    ProtectControlGroups=yes
    RestrictAddressFamilies=FAMILIES
    RestrictNamespaces=yes
    RestrictRealtime=yes
    RestrictSUIDSGID=yes
    LockPersonality=yes
    MemoryDenyWriteExecute=yes
    SystemCallFilter=@system-service
    SystemCallErrorNumber=EPERM

    [Install]
    WantedBy=multi-user.target
    """
        .replace("DESCRIPTION", description)
        .replace("SCRIPT", script())
        .replace("ALONE", asksByNetwork ? "no" : "yes")
        .replace("FAMILIES", asksByNetwork ? "AF_UNIX AF_INET" : "AF_UNIX");
  }
}
