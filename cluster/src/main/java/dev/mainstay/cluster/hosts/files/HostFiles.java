package dev.mainstay.cluster.hosts.files;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.facts.NodeIdentity;
import dev.mainstay.cluster.health.cloud.CloudNodes;
import dev.mainstay.cluster.hosts.containerd.ContainerdFiles;
import dev.mainstay.cluster.kubeadm.ApiServerSettings;
import dev.mainstay.cluster.kubeadm.CoreDnsPatch;
import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.kubeadm.PodPatch;
import dev.mainstay.cluster.kubeadm.StaticPod;
import dev.mainstay.cluster.pipeline.NodeFiles;
import dev.mainstay.cluster.proxy.MasterWatch;
import dev.mainstay.cluster.proxy.ProxyConfig;
import dev.mainstay.cluster.proxy.ProxyTimeouts;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.HostSpec;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.Networks;
import dev.mainstay.model.NodeNaming;
import dev.mainstay.model.NodeSettings;
import dev.mainstay.model.NodeSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The desired files that Mainstay manages on a host. None of them depends on an address. /etc/hosts
 * is not included, because Mainstay manages only a part of it.
 */
public final class HostFiles {
  private static final String HEAL_HOSTS = "/etc/mainstay/heal-hosts.sh";
  private static final String IPV6 = "/etc/mainstay/ipv6.sh";
  // the last name of its folder wins
  private static final String CLOUD_INIT = "/etc/cloud/cloud.cfg.d/99-zz-mainstay-hosts.cfg";

  // the last file counts, and hardening guides name theirs 99-something
  private static final String SYSCTLS = "/etc/sysctl.d/99-zz-mainstay.conf";
  private static final String POD_NETWORK = "00-mainstay-flannel.conflist";
  private static final String KUBELET_UNIT = "/etc/systemd/system/kubelet.service";
  private static final String KUBELET_DROP_IN = KUBELET_UNIT + ".d/10-kubeadm.conf";

  /** Those that containerd and kubelet are restarted for. */
  static final Set<String> PODS_DEPEND_ON =
      Stream.concat(ContainerdFiles.NEED_RESTART.stream(), Stream.of(KUBELET_UNIT, KUBELET_DROP_IN))
          .collect(Collectors.toUnmodifiableSet());

  private HostFiles() {}

  /**
   * All files of {@code node}, sorted by path.
   *
   * @param pauseImage the bundle's; where it is not known, containerd's configuration is left out
   */
  public static List<HostFile> of(
      ClusterSpec spec,
      NodeSpec node,
      HostFacts facts,
      String clusterId,
      Optional<String> pauseImage,
      ProxyConfig.Mode mode,
      NodeFiles features) {
    List<HostFile> files = new ArrayList<>(features.of(node, facts));
    files.add(identity(spec, node, facts, clusterId));
    files.add(ProxyConfig.render(spec, node, mode, ProxyTimeouts.of(facts.network().roundTrips())));
    Optional<HostFile> nameservers =
        facts
            .settings()
            .podResolvConf()
            .filter(_ -> !spec.settingsOf(node).kubelet().containsKey("resolvConf"))
            .map(text -> new HostFile(HostPaths.POD_RESOLV_CONF, "644", text));
    nameservers.ifPresent(files::add);
    files.add(
        KubeadmConfig.kubeletPatch(
            spec,
            node,
            nameservers.map(HostFile::path).orElse(facts.settings().resolvConf()),
            facts.os().cgroup() == 1));
    if (node.isMaster()) {
      addMasterFiles(spec, node, facts, files);
    }
    files.addAll(ContainerdFiles.of(spec, node, facts, pauseImage));
    files.add(
        new HostFile(
            "/etc/crictl.yaml",
            "644",
            """
            runtime-endpoint: unix:///run/containerd/containerd.sock
            image-endpoint: unix:///run/containerd/containerd.sock
            timeout: 10
            """));
    files.add(
        new HostFile(
            "/etc/modules-load.d/mainstay.conf", "644", "overlay\nbr_netfilter\nnf_conntrack\n"));
    files.add(sysctls(spec.settingsOf(node)));
    files.add(HostFile.absent("/etc/sysctl.d/90-mainstay.conf"));

    files.add(keepingPrivateMode(kubeletUnit(), facts));
    files.add(keepingPrivateMode(kubeletDropIn(spec), facts));
    if (spec.network().pods().of(true).isPresent()) {
      files.add(new HostFile(IPV6, "755", Scripts.onHost("hosts/files/ipv6")));
    }
    if (spec.nodeNames() == NodeNaming.SHORT) {
      files.add(
          new HostFile(HostPaths.SHORT_NAMES, "644", "Nodes are named without the domain.\n"));
    }
    files.addAll(MtuFiles.of(spec.network()));
    files.add(proxyUnit());
    files.add(new HostFile(HEAL_HOSTS, "755", Scripts.onHost("hosts/files/heal-hosts")));
    files.add(hostsUnit(spec.network()));
    if (facts.settings().otherNetwork() && spec.network().plugin() == NetworkSpec.Plugin.FLANNEL) {
      files.add(podNetwork(spec.network()));
    }
    files.addAll(UnmanagedInterfaces.of(spec.network(), facts));
    if (facts.bindings().cloudInit()) {
      files.add(
          new HostFile(
              CLOUD_INIT,
              "644",
              """
              # Written by Mainstay: cloud-init would write /etc/hosts anew at each boot.
              manage_etc_hosts: false
              """));
    }
    files.sort((a, b) -> a.path().compareTo(b.path()));
    return List.copyOf(files);
  }

  /** The file that says which node of which cluster {@code host} is. */
  public static HostFile identity(
      ClusterSpec spec, NodeSpec node, HostFacts host, String clusterId) {
    return new NodeIdentity(
            clusterId,
            spec.name().value(),
            node.name().value(),
            node.role().word(),
            host.machine().machineId())
        .file();
  }

  private static void addMasterFiles(
      ClusterSpec spec, NodeSpec node, HostFacts facts, List<HostFile> files) {
    files.addAll(KubeadmConfig.patches(spec, node));
    files.add(CoreDnsPatch.file(spec.network().dns()));
    PodPatch.all(spec).forEach(patch -> files.add(patch.file()));
    // a master in use gets other ones with the apiserver that reads them, when it is its turn
    if (!facts.isProvisioned()
        || StaticPod.filesOf(facts.bindings().manifest("kube-apiserver"))
            .equals(ApiServerSettings.of(spec, Set.of()).digest())) {
      files.addAll(ApiServerSettings.files(spec));
    }
    for (MasterWatch watch : MasterWatch.values()) {
      files.addAll(watch.files());
    }
  }

  private static HostFile sysctls(NodeSettings settings) {
    Map<String, String> values = new TreeMap<>(HostSpec.NETWORK_SYSCTLS);
    if (Boolean.TRUE.equals(settings.kubelet().get("protectKernelDefaults"))) {
      // kubelet sets them itself otherwise
      values.putAll(HostSpec.KUBELET_SYSCTLS);
    }
    StringBuilder text = new StringBuilder();
    values.forEach((key, value) -> text.append(key).append(" = ").append(value).append('\n'));
    return new HostFile(SYSCTLS, "644", text.toString());
  }

  /**
   * What flannel's own pod writes once it runs. Until then another network of the host would count,
   * and pods that are on it stay there; with this file they wait.
   */
  private static HostFile podNetwork(NetworkSpec network) {
    String mtu =
        network.usesFlannelVxlan() || network.mtu().isEmpty()
            ? ""
            : ", \"mtu\": " + network.mtu().getAsInt();
    return new HostFile(
        "/etc/cni/net.d/" + POD_NETWORK,
        "644",
        """
        {
          "name": "cbr0",
          "cniVersion": "0.3.1",
          "plugins": [
            {"type": "flannel", "delegate": {"hairpinMode": true, "isDefaultGateway": true%s}},
            {"type": "portmap", "capabilities": {"portMappings": true}}
          ]
        }
        """
            .formatted(mtu));
  }

  /** The CIS benchmark requires mode 600 for the kubelet's unit files, so that mode is no drift. */
  private static HostFile keepingPrivateMode(HostFile file, HostFacts facts) {
    return "600".equals(facts.installed().modes().get(file.path()))
        ? new HostFile(file.path(), "600", file.content())
        : file;
  }

  private static HostFile kubeletUnit() {
    return new HostFile(
        KUBELET_UNIT,
        "644",
        """
        [Unit]
        Description=kubelet: the Kubernetes node agent
        Documentation=https://kubernetes.io/docs/
        Wants=network-online.target
        After=network-online.target containerd.service mainstay-hosts.service mainstay-proxy.service

        [Service]
        # of DefaultEnvironment: a proxy does not know the cluster's names
        UnsetEnvironment=http_proxy https_proxy all_proxy no_proxy HTTP_PROXY HTTPS_PROXY ALL_PROXY NO_PROXY
        Environment=PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:TOOLS
        # a worker has no static pods, and without the folder kubelet complains of it every second
        ExecStartPre=-/bin/mkdir -p /etc/kubernetes/manifests
        # after a boot pods wait for flannel, which writes it again: with it they would fail, and be tried again after ten seconds
        ExecStartPre=-/bin/sh -c '[ -e /run/flannel/subnet.env ] || [ "$$(ls /etc/cni/net.d)" != NETWORK ] || rm /etc/cni/net.d/NETWORK'
        ExecStart=/usr/local/bin/kubelet
        Restart=always
        StartLimitInterval=0
        RestartSec=2

        [Install]
        WantedBy=multi-user.target
        """
            .replace("NETWORK", POD_NETWORK)
            .replace("TOOLS", HostPaths.TOOLS));
  }

  private static HostFile kubeletDropIn(ClusterSpec spec) {
    Networks pods = spec.network().pods();
    boolean isCloud = CloudNodes.areUsed(spec);
    String scripts =
        (pods.of(true).isPresent()
                ? "ExecStartPre=-/bin/bash " + IPV6 + (pods.isDualStack() ? " dual-stack\n" : "\n")
                : "")
            + (isCloud ? "ExecStartPre=-/bin/bash " + CloudNodes.NODE_IP_SCRIPT + "\n" : "");
    // as kubeadm's own packages have it
    return new HostFile(
        KUBELET_DROP_IN,
        "644",
        """
        [Service]
        Environment="KUBELET_KUBECONFIG_ARGS=--bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf --kubeconfig=/etc/kubernetes/kubelet.conf"
        Environment="KUBELET_CONFIG_ARGS=--config=/var/lib/kubelet/config.yaml"
        EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env
        EnvironmentFile=-/etc/default/kubelet
        IPV6ExecStart=
        ExecStart=/usr/local/bin/kubelet $KUBELET_KUBECONFIG_ARGS $KUBELET_CONFIG_ARGS $KUBELET_KUBEADM_ARGSNODE_IP $KUBELET_EXTRA_ARGS
        """
            .replace(
                "IPV6",
                scripts.isEmpty() ? "" : scripts + "EnvironmentFile=-/run/mainstay/node-ip.env\n")
            .replace(
                "NODE_IP",
                (scripts.isEmpty() ? "" : " $KUBELET_NODE_IP")
                    + (isCloud ? " --cloud-provider=external" : "")));
  }

  private static HostFile hostsUnit(NetworkSpec network) {
    return new HostFile(
        "/etc/systemd/system/mainstay-hosts.service",
        "644",
        """
        [Unit]
        Description=Mainstay's block in /etc/hosts, written again where it was lost or torn
        After=local-fs.target cloud-init.service cloud-init-network.service
        Before=mainstay-proxy.service kubelet.service

        [Service]
        Type=oneshot
        # with SELinux systemd itself starts no program of /etc
        ExecStart=/bin/bash /etc/mainstay/heal-hosts.sh
        IPV6
        [Install]
        WantedBy=multi-user.target
        """
            .replace(
                "IPV6\n",
                network.pods().of(true).isPresent()
                    ? "ExecStart=-/bin/bash " + IPV6 + "\n\n"
                    : "\n"));
  }

  private static HostFile proxyUnit() {
    return new HostFile(
        "/etc/systemd/system/mainstay-proxy.service",
        "644",
        """
        [Unit]
        Description=Mainstay's local proxy: the cluster's endpoint on this node
        Documentation=man:haproxy(1)
        After=network.target
        Before=kubelet.service

        # however often it ended, it is tried again: without it the node has no API
        StartLimitIntervalSec=0

        [Service]
        Type=notify
        DynamicUser=yes
        RuntimeDirectory=mainstay-proxy
        ExecStart=TOOLS/haproxy -Ws -f /etc/mainstay/haproxy.cfg -p /run/mainstay-proxy/haproxy.pid
        ExecReload=TOOLS/haproxy -c -q -f /etc/mainstay/haproxy.cfg
        ExecReload=/bin/kill -USR2 $MAINPID
        # where its first process ends, the second would go on with its sessions and hold the restart up
        KillMode=control-group
        KillSignal=SIGKILL
        SuccessExitStatus=SIGKILL
        # systemd is not told of the last process's end in containers on cgroup v1, and would wait 90 s
        TimeoutStopSec=100ms
        Restart=always
        # a master's proxy that is away for longer than others' three checks looks like a dead master
        RestartSec=50ms
        LimitNOFILE=65536
        Nice=-5
        OOMScoreAdjust=-900
        CapabilityBoundingSet=
        NoNewPrivileges=yes
        ProtectSystem=strict
        ProtectHome=yes
        PrivateTmp=yes
        PrivateDevices=yes
        ProtectKernelTunables=yes
        ProtectKernelModules=yes
        ProtectControlGroups=yes
        RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX
        RestrictNamespaces=yes
        RestrictRealtime=yes
        RestrictSUIDSGID=yes
        LockPersonality=yes
        SystemCallFilter=@system-service
        SystemCallErrorNumber=EPERM
        UMask=0077

        [Install]
        WantedBy=multi-user.target
        """
            .replace("TOOLS", HostPaths.TOOLS));
  }
}
