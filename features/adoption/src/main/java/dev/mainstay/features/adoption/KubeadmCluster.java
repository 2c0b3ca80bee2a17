package dev.mainstay.features.adoption;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/**
 * The inspected nodes of a kubeadm cluster.
 *
 * @param hosts the masters and then the workers, each by name; at least one is a master
 * @param now the time of the inspection
 */
record KubeadmCluster(List<KubeadmHost> hosts, Instant now) {
  KubeadmCluster {
    hosts =
        hosts.stream()
            .sorted(
                Comparator.comparing((KubeadmHost host) -> !host.isMaster())
                    .thenComparing(KubeadmHost::name))
            .toList();
  }

  List<KubeadmHost> masters() {
    return hosts.stream().filter(KubeadmHost::isMaster).toList();
  }

  /** The master that speaks for the cluster: one whose API server responds, if there is any. */
  KubeadmHost master() {
    return hosts.stream().filter(KubeadmHost::servesApi).findFirst().orElse(hosts.getFirst());
  }

  /** The version of the API server, such as {@code v1.36.3}. */
  String version() {
    return master().manifest(PodManifest.API_SERVER).imageTag();
  }

  boolean hasExpiredCertificates() {
    return hosts.stream()
        .anyMatch(host -> host.hasExpiredControlPlane(now) || host.hasExpiredKubelet(now));
  }

  /** The name in the cluster file of the Node {@code name}. */
  static String shortName(String name) {
    return name.replaceFirst("\\..*", "");
  }

  /** Empty for a short name. */
  static String domainOf(String name) {
    return name.replaceFirst("^[^.]*\\.?", "");
  }
}
