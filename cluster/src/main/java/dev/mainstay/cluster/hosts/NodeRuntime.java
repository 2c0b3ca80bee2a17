package dev.mainstay.cluster.hosts;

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
  public static final NodeRuntime NONE = parse(Map.of(), Map.of());

  public NodeRuntime {
    missingImages = Set.copyOf(missingImages);
    disks = List.copyOf(disks);
    permissions = Map.copyOf(permissions);
  }

  /**
   * Reads the output of {@code observe.sh}. Every key is optional.
   *
   * @param lines the values of the output by key
   * @param manifests the text of kubeadm's manifests by component
   */
  public static NodeRuntime parse(Map<String, List<String>> lines, Map<String, String> manifests) {
    return new NodeRuntime(
        StaticPodState.parse(manifests, values(lines, "other-manifest"), values(lines, "running"))
            .withStopped(values(lines, "stopped")),
        Set.copyOf(values(lines, "missing-image")),
        values(lines, "disk").stream().flatMap(line -> DiskUsage.parse(line).stream()).toList(),
        values(lines, "etcd-crash").stream().findFirst().map(EtcdCrash::parse),
        values(lines, "link-mtu").stream().mapToInt(Integer::parseInt).findFirst(),
        lines.containsKey("new-drop-ins"),
        EncryptionState.parse(lines, manifests.getOrDefault("kube-apiserver", "")),
        Permissions.parse(values(lines, "permissions")),
        lines.containsKey("policy-rules"),
        Preparation.parse(lines),
        NodeSetup.parse(lines),
        TunnelState.parse(lines));
  }

  private static List<String> values(Map<String, List<String>> lines, String key) {
    return lines.getOrDefault(key, List.of());
  }
}
