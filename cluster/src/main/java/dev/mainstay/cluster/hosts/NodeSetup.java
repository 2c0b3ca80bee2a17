package dev.mainstay.cluster.hosts;

import dev.mainstay.model.Address;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The files that a node got when it was set up, and the addresses that its pods use.
 *
 * @param lostFiles those that are missing or empty; on a worker, that includes all manifests
 * @param copies the lost files of which the host has the last version that Mainstay wrote
 * @param lostBinaries the files that Mainstay installed from a bundle, and that are missing
 * @param clusterDns the nameservers that the kubelet gives to pods
 * @param podGateways the gateways of the node's pods, if it uses flannel
 */
public record NodeSetup(
    Set<String> lostFiles,
    Set<String> copies,
    List<String> lostBinaries,
    List<String> clusterDns,
    List<Address> podGateways) {
  public static final String KUBELET_CONFIG = "/var/lib/kubelet/config.yaml";
  public static final String KUBELET_FLAGS = "/var/lib/kubelet/kubeadm-flags.env";

  public static final String ADDRESS = "/etc/mainstay/address";
  public static final String HOSTS_COPY = "/var/lib/mainstay/hosts";

  static NodeSetup parse(Map<String, List<String>> lines) {
    return new NodeSetup(
        Set.copyOf(lines.getOrDefault("lost-file", List.of())),
        Set.copyOf(lines.getOrDefault("copy-of", List.of())),
        List.copyOf(lines.getOrDefault("lost-binary", List.of())),
        List.copyOf(lines.getOrDefault("cluster-dns", List.of())),
        lines.getOrDefault("pod-gateway", List.of()).stream()
            .flatMap(gateway -> Address.parse(gateway.split("/", 2)[0]).stream())
            .toList());
  }
}
