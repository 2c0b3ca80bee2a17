package dev.mainstay.cluster.facts;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSettings;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.components.ApiServerFlags;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The paths of the files that Mainstay manages on hosts. */
public final class HostPaths {
  /** The folder of containerd's mirrors, one folder a registry. */
  public static final String REGISTRIES = "/etc/containerd/certs.d";

  /** The directory with the certificates and logins for registries. */
  public static final String REGISTRY_CREDENTIALS = "/etc/mainstay/registries";

  /** The directory from which containerd imports the owner's configuration. */
  public static final String CONTAINERD_DROP_INS = "/etc/containerd/conf.d";

  /** The programs that come with Mainstay, in the directory that prelude.sh calls $tools. */
  public static final String TOOLS = "/usr/local/lib/mainstay/tools/bin";

  /** The folder where artifacts wait to be installed, each named by its sha256. */
  public static final String ARTIFACTS = "/var/lib/mainstay/artifacts";

  /** The folder of those that are kept for other hosts; compressed ones end with {@code .gz}. */
  public static final String SHARED = "/var/lib/mainstay/shared";

  /** Which settings the node's kubelet was given last, while it was in use. */
  public static final String KUBELET_SETTINGS = "/etc/mainstay/kubelet-settings.yaml";

  /** What kubelet had before settings that nobody has seen it run with yet. */
  public static final String KUBELET_BEFORE = "/var/lib/mainstay/kubelet-before.yaml";

  /** The token with which a worker's kubelet replaces an expired client certificate. */
  public static final String RECOVERY_TOKEN = "/etc/kubernetes/pki/kubelet-recovery.token";

  /** Tells the scripts on a node that Nodes are named without the domain. */
  public static final String SHORT_NAMES = "/etc/mainstay/short-names";

  /** A copy of the host's resolv.conf without the nameservers that pods cannot reach. */
  public static final String POD_RESOLV_CONF = "/etc/mainstay/pod-resolv.conf";

  /** The {@link NodeIdentity} of a spare. It is deleted when the spare joins. */
  public static final String SPARE = "/etc/mainstay/spare.json";

  /** Makes the firewall accept TCP connections from the /64 of each IPv6 node. */
  public static final String FIREWALL_SUBNETS = "/etc/mainstay/firewall-ipv6-subnets";

  /** Every path that a node of any role may have, so that an observation can ask for all. */
  public static final List<String> ALL =
      Stream.concat(
              Stream.of(
                  NodeIdentity.PATH,
                  "/etc/mainstay/haproxy.cfg",
                  "/etc/mainstay/ca.crt",
                  "/etc/mainstay/patches/corednsdeployment0+strategic.yaml",
                  "/etc/mainstay/patches/etcd0+strategic.yaml",
                  "/etc/mainstay/patches/etcd2+strategic.yaml",
                  "/etc/mainstay/patches/kube-apiserver0+strategic.yaml",
                  "/etc/mainstay/patches/kube-apiserver2+strategic.yaml",
                  "/etc/mainstay/patches/kube-controller-manager0+strategic.yaml",
                  "/etc/mainstay/patches/kube-controller-manager2+strategic.yaml",
                  "/etc/mainstay/patches/kube-scheduler0+strategic.yaml",
                  "/etc/mainstay/patches/kube-scheduler2+strategic.yaml",
                  "/etc/mainstay/patches/kubeletconfiguration0+strategic.yaml",
                  KUBELET_SETTINGS,
                  KUBELET_BEFORE,
                  "/etc/mainstay/containerd.toml",
                  "/etc/mainstay/containerd-proxy.env",
                  "/etc/crictl.yaml",
                  "/etc/mainstay/heal-hosts.sh",
                  "/etc/mainstay/ipv6.sh",
                  "/etc/mainstay/mtu.sh",
                  "/etc/systemd/system/mainstay-mtu.service",
                  // the last name of its folder wins
                  "/etc/cloud/cloud.cfg.d/99-zz-mainstay-hosts.cfg",
                  "/etc/modules-load.d/mainstay.conf",
                  "/etc/sysctl.d/90-mainstay.conf", // of earlier releases
                  "/etc/sysctl.d/99-zz-mainstay.conf",
                  "/etc/systemd/network/00-mainstay.network",
                  "/etc/systemd/networkd.conf.d/00-mainstay.conf",
                  "/etc/NetworkManager/conf.d/99-mainstay.conf",
                  "/etc/systemd/system/containerd.service",
                  "/etc/systemd/system/kubelet.service",
                  "/etc/systemd/system/containerd.service.d/mainstay-proxy.conf",
                  "/etc/systemd/system/kubelet.service.d/10-kubeadm.conf",
                  "/etc/systemd/system/mainstay-hosts.service",
                  "/etc/mainstay/watch-apiserver.sh",
                  "/etc/systemd/system/mainstay-apiserver-watch.service",
                  "/etc/mainstay/watch-etcd.sh",
                  "/etc/systemd/system/mainstay-etcd-watch.service",
                  "/etc/mainstay/etcd-backup.sh",
                  "/etc/mainstay/etcd-bucket.conf",
                  "/etc/systemd/system/mainstay-etcd-backup.service",
                  "/etc/systemd/system/mainstay-etcd-backup.timer",
                  RECOVERY_TOKEN,
                  SHORT_NAMES,
                  POD_RESOLV_CONF,
                  "/etc/systemd/system/mainstay-proxy.service"),
              HostService.ALL.stream().flatMap(service -> service.paths().stream()))
          .toList();

  private HostPaths() {}

  /** Where the mirrors of {@code registry} stand. */
  public static String registryMirrors(String registry) {
    return REGISTRIES + "/" + registry + "/hosts.toml";
  }

  /** The paths that the settings of {@code node} refer to, and that the user must provide. */
  public static List<String> providedByUser(ClusterSpec spec, NodeSpec node) {
    List<String> paths = new ArrayList<>();
    NodeSettings settings = spec.settingsOf(node);
    settings
        .containerd()
        .runtimes()
        .values()
        .forEach(runtime -> runtime.binary().ifPresent(paths::add));
    settings.nameserverFile().filter(file -> file.startsWith("/")).ifPresent(paths::add);
    if (node.isMaster()) {
      paths.addAll(ApiServerFlags.onHosts(spec.settings().apiServer()).values());
      spec.settings().apiServerVolumes().forEach(volume -> paths.add(volume.hostPath()));
    }
    return paths;
  }
}
