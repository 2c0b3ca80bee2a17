package dev.mainstay.cluster.hosts.containerd;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.ComponentSettings;
import dev.mainstay.model.ComponentSettings.ContainerdSettings;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.RuntimeSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The files that configure and run containerd on a node. */
public final class ContainerdFiles {
  private static final String CONTAINERD = "/etc/mainstay/containerd.toml";
  private static final String CONTAINERD_UNIT = "/etc/systemd/system/containerd.service";
  private static final String CONTAINERD_PROXY = CONTAINERD_UNIT + ".d/mainstay-proxy.conf";
  private static final String CONTAINERD_ENVIRONMENT = "/etc/mainstay/containerd-proxy.env";

  /** containerd reads these files only when it starts. */
  public static final Set<String> NEED_RESTART =
      Set.of(
          CONTAINERD,
          CONTAINERD_UNIT,
          CONTAINERD_PROXY,
          CONTAINERD_ENVIRONMENT,
          RegistryCredentials.LOGINS);

  private ContainerdFiles() {}

  /** The files of {@code node}. Without {@code pauseImage}, the main configuration is left out. */
  public static List<HostFile> of(
      ClusterSpec spec, NodeSpec node, HostFacts facts, Optional<String> pauseImage) {
    ContainerdSettings settings = spec.settingsOf(node).containerd();
    Set<String> seen = facts.installed().files().keySet();
    List<HostFile> files = new ArrayList<>();
    pauseImage.ifPresent(image -> files.add(configuration(settings, facts, image)));
    files.addAll(RegistryHosts.of(settings, seen));
    files.add(unit());
    files.addAll(proxy(spec, settings, facts));
    return files;
  }

  /** The files that containerd needs to start and to import images. They contain no credentials. */
  public static List<HostFile> withoutRegistries(
      ContainerdSettings settings, HostFacts facts, String pauseImage) {
    return List.of(configuration(settings, facts, pauseImage), unit());
  }

  private static HostFile configuration(
      ContainerdSettings settings, HostFacts facts, String pauseImage) {
    return new HostFile(
        CONTAINERD,
        "644",
        """
        # Written by Mainstay; changes are undone by the next apply.
        version = 3
        root = "/var/lib/containerd"
        state = "/run/containerd"
        imports = [IMPORTS]

        [plugins.'io.containerd.cri.v1.images']
          snapshotter = "overlayfs"
          [plugins.'io.containerd.cri.v1.images'.pinned_images]
            sandbox = "PAUSE"
          [plugins.'io.containerd.cri.v1.images'.registry]
            config_path = "MIRRORS"

        [plugins.'io.containerd.cri.v1.runtime']
          # without CAP_SYS_RESOURCE an oom_score_adj cannot be lowered, and every sandbox would die
          restrict_oom_score_adj = RESTRICT
          # kubelet asks every 10 s; the default is to measure each container every second
          stats_collect_period = "10s"
          [plugins.'io.containerd.cri.v1.runtime'.cni]
            bin_dirs = ["/opt/cni/bin"]
            conf_dir = "/etc/cni/net.d"
          [plugins.'io.containerd.cri.v1.runtime'.containerd]
            default_runtime_name = "runc"
            [plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc]
              runtime_type = "io.containerd.runc.v2"
              [plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes.runc.options]
                SystemdCgroup = true
        """
                .replace("IMPORTS", imports(settings))
                .replace("PAUSE", pauseImage)
                .replace("MIRRORS", HostPaths.REGISTRIES)
                .replace("RESTRICT", String.valueOf(!facts.os().capSysResource()))
            + runtimes(settings));
  }

  private static String imports(ContainerdSettings settings) {
    return "\""
        + HostPaths.CONTAINERD_DROP_INS
        + "/*.toml\""
        + (RegistryCredentials.hasLogins(settings)
            ? ", \"" + HostPaths.REGISTRY_CREDENTIALS + "/*.toml\""
            : "");
  }

  private static String runtimes(ContainerdSettings settings) {
    StringBuilder toml = new StringBuilder();
    settings
        .runtimes()
        .forEach((name, runtime) -> {
          String table = "[plugins.'io.containerd.cri.v1.runtime'.containerd.runtimes." + name;
          toml.append("\n%s]\n  runtime_type = \"%s\"\n".formatted(table, runtime.type()));
          List<String> options = new ArrayList<>();
          runtime.binary().ifPresent(binary -> options.add("  BinaryName = \"" + binary + "\"\n"));
          if (runtime.type().equals(RuntimeSpec.RUNC_SHIM)) {
            options.add("  SystemdCgroup = true\n");
          }
          if (!options.isEmpty()) {
            toml.append(table).append(".options]\n").append(String.join("", options));
          }
        });
    return toml.toString();
  }

  private static HostFile unit() {
    // in /etc, so that it goes before a distribution's unit of the same name
    return new HostFile(
        CONTAINERD_UNIT,
        "644",
        """
        [Unit]
        Description=containerd of Mainstay
        After=network.target local-fs.target dbus.service

        [Service]
        # its own runc before any other, and for CNI's plugins iptables where the host has none
        Environment=PATH=/usr/local/bin:/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin:TOOLS
        Type=notify
        ExecStartPre=-/sbin/modprobe overlay
        ExecStart=/usr/local/bin/containerd --config /etc/mainstay/containerd.toml
        Delegate=yes
        KillMode=process
        Restart=always
        RestartSec=2
        # Containers inherit this limit. The default of 1024 is too low for many servers.
        LimitNOFILE=1048576
        LimitNPROC=infinity
        LimitCORE=infinity
        TasksMax=infinity
        OOMScoreAdjust=-999

        [Install]
        WantedBy=multi-user.target
        """
            .replace("TOOLS", HostPaths.TOOLS));
  }

  /**
   * The cluster itself is never reached through the proxy. Its URL may have a password, and systemd
   * tells everybody on the host what a unit itself says.
   */
  private static List<HostFile> proxy(
      ClusterSpec spec, ContainerdSettings settings, HostFacts facts) {
    Optional<ComponentSettings.Proxy> proxy = settings.proxy();
    if (proxy.isEmpty()) {
      return List.of(HostFile.absent(CONTAINERD_PROXY), HostFile.absent(CONTAINERD_ENVIRONMENT));
    }
    List<String> except = new ArrayList<>(List.of("localhost", "127.0.0.0/8"));
    except.add("." + spec.domain());
    except.add("." + spec.network().dnsDomain());
    except.add(".svc");
    except.add(spec.network().pods().toString());
    except.add(spec.network().services().toString());
    except.addAll(proxy.get().except());
    String url = proxy.get().url();
    String none = String.join(",", except);
    HostFile earlier =
        new HostFile(
            CONTAINERD_PROXY,
            "600",
            """
            # Written by Mainstay: how containerd reaches registries.
            [Service]
            Environment="HTTP_PROXY=%s" "HTTPS_PROXY=%s" "NO_PROXY=%s"
            """
                .formatted(url, url, none));
    if (earlier.sha256().equals(facts.installed().files().get(CONTAINERD_PROXY))) {
      // it says the same, and another form would restart containerd
      return List.of(earlier, HostFile.absent(CONTAINERD_ENVIRONMENT));
    }
    return List.of(
        new HostFile(
            CONTAINERD_PROXY,
            "644",
            """
            # Written by Mainstay: how containerd reaches registries.
            [Service]
            EnvironmentFile=-%s
            """
                .formatted(CONTAINERD_ENVIRONMENT)),
        new HostFile(
            CONTAINERD_ENVIRONMENT,
            "600",
            """
            HTTP_PROXY="%s"
            HTTPS_PROXY="%s"
            NO_PROXY="%s"
            """
                .formatted(url, url, none)));
  }
}
