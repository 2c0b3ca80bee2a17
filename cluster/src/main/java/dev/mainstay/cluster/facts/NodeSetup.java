package dev.mainstay.cluster.facts;

import dev.mainstay.model.Address;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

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

  private static final Pattern RESOLV_CONF = Pattern.compile("\nresolvConf: *\"?(/[^\"\n]*)");
  private static final Pattern CLUSTER_DNS = Pattern.compile("\nclusterDNS:((?:\n- .*)*)");
  private static final Pattern SUBNET = Pattern.compile("FLANNEL(?:_IPV6)?_SUBNET=([^/\n]*)");

  static NodeSetup parse(HostReport report) {
    return new NodeSetup(
        Set.copyOf(report.all("lost-file")),
        Set.copyOf(report.all("copy-of")),
        new InstalledArtifacts(report).lostBinaries(),
        matches(CLUSTER_DNS, report.text(KUBELET_CONFIG).orElse(""))
            .flatMap(list ->
                HostReport.words(list.replace('"', ' ').replace('\'', ' ').replace('-', ' '))
                    .stream())
            .toList(),
        Stream.concat(
                matches(SUBNET, report.text("/run/flannel/subnet.env").orElse("")),
                report.all("pod-gateway").stream())
            .flatMap(gateway -> Address.parse(gateway.split("/", 2)[0]).stream())
            .toList());
  }

  /** The file that the kubelet's configuration names for the nameservers of pods. */
  static Optional<String> resolvConf(String config) {
    return matches(RESOLV_CONF, config).findFirst();
  }

  private static Stream<String> matches(Pattern pattern, String text) {
    return pattern.matcher("\n" + text).results().map(match -> match.group(1));
  }
}
