package dev.mainstay.cluster.facts;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The runtime state of a node that can differ from its configuration. A host that is not a node has
 * {@link #NONE}.
 *
 * @param missingImages images that manifests of the control plane name and containerd does not have
 * @param etcdCrash the error that etcd exited with, if it does not respond
 * @param linkMtu the MTU of the interface that carries flannel's traffic; empty without flannel
 * @param hasNewDropIns whether containerd's drop-ins changed since containerd started
 * @param permissions those of the files that a security profile restricts, by path
 * @param hasPolicyRules whether the NetworkPolicy controller has run here and its firewall rules
 *     have not been removed since
 */
public record NodeRuntime(
    StaticPodState staticPods,
    Set<String> missingImages,
    List<DiskUsage> disks,
    Optional<EtcdCrash> etcdCrash,
    OptionalInt linkMtu,
    boolean hasNewDropIns,
    EncryptionState encryption,
    Map<String, Permissions> permissions,
    boolean hasPolicyRules,
    Preparation preparation,
    NodeSetup setup,
    TunnelState tunnel) {
  public static final NodeRuntime NONE = parse(HostReport.EMPTY, Map.of());

  public NodeRuntime {
    missingImages = Set.copyOf(missingImages);
    disks = List.copyOf(disks);
    permissions = Map.copyOf(permissions);
  }

  /** Every part of the report is optional. {@code manifests} are kubeadm's, by component. */
  public static NodeRuntime parse(HostReport report, Map<String, String> manifests) {
    // These parts concern only a host that Mainstay has begun to set up.
    HostReport node = report.has("without-stage") ? HostReport.EMPTY : report;
    return new NodeRuntime(
        StaticPodState.parse(node),
        new InstalledArtifacts(report).missingImages(manifests),
        // The first one is that of /var/lib.
        node.all("disk").stream().skip(1).flatMap(line -> DiskUsage.parse(line).stream()).toList(),
        node.first("etcd-crash").map(EtcdCrash::parse),
        node.all("link-mtu").stream().mapToInt(Integer::parseInt).findFirst(),
        node.has("new-drop-ins"),
        EncryptionState.parse(node.lines(), manifests.getOrDefault("kube-apiserver", "")),
        Permissions.parse(node),
        node.has("policy-rules"),
        Preparation.parse(report),
        NodeSetup.parse(node),
        TunnelState.parse(report));
  }
}
