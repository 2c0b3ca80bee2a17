package dev.mainstay.cluster.certificates;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostReport;
import dev.mainstay.cluster.remote.KeyedLines;
import dev.mainstay.model.NodeName;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The certificates of one host at one point in time.
 *
 * @param onDisk by file; for a kubeconfig, its client certificate
 * @param served the certificate that each TCP port presents; ports that do not respond are omitted
 * @param looked whether the ports could be checked, which needs openssl on the host
 * @param authorityKeys the paths of the CA private keys on the host
 * @param outdated the components that use an older client certificate than the one on disk
 * @param damage the files that the node needs and cannot use
 */
public record HostCertificates(
    Map<String, Certificate> onDisk,
    Map<Integer, Certificate> served,
    boolean looked,
    Set<String> authorityKeys,
    Set<String> outdated,
    Damage damage,
    KeyState keys) {
  public static final HostCertificates NONE =
      new HostCertificates(
          Map.of(), Map.of(), true, Set.of(), Set.of(), Damage.NONE, KeyState.NONE);

  public static final String KUBELET_CLIENT = "/var/lib/kubelet/pki/kubelet-client-current.pem";

  /** What a kubelet signs for itself unless the cluster signs it. */
  public static final String KUBELET_SERVER = "/var/lib/kubelet/pki/kubelet.crt";

  /** The ports that serve TLS on a node. */
  public static final List<Integer> PORTS = List.of(6443, 2379, 2380, 10250);

  private static final String KUBELET_SIGNED_SERVER =
      "/var/lib/kubelet/pki/kubelet-server-current.pem";

  public HostCertificates {
    onDisk = Map.copyOf(new TreeMap<>(onDisk));
    served = Map.copyOf(served);
    authorityKeys = Set.copyOf(authorityKeys);
    outdated = Set.copyOf(outdated);
  }

  HostCertificates with(Damage other) {
    return new HostCertificates(onDisk, served, looked, authorityKeys, outdated, other, keys);
  }

  /** The kubelet's serving certificate, if the cluster has signed one. */
  public Optional<Certificate> signedKubeletServer() {
    return Optional.ofNullable(onDisk.get(KUBELET_SIGNED_SERVER));
  }

  /** The end of the certificate that ends first, authorities left out. */
  public Optional<Instant> earliestExpiry() {
    return onDisk.values().stream()
        .filter(certificate -> !certificate.authority())
        .map(Certificate::notAfter)
        .min(Comparator.naturalOrder());
  }

  /** Whether the cluster's signer, and not kubelet itself, signs what kubelet's port serves. */
  boolean clusterSignsKubeletServer() {
    return onDisk.containsKey(KUBELET_SIGNED_SERVER);
  }

  /**
   * Reads what {@code certificates.sh} printed.
   *
   * @throws IllegalArgumentException if the text is torn
   */
  public static HostCertificates parse(String text) {
    HostReport report = new HostReport(KeyedLines.parse(text), Map.of(), Map.of());
    if (!report.has("end")) {
      throw new IllegalArgumentException("the output of the script is truncated");
    }
    return of(report);
  }

  /** The certificates of those {@code hosts} that are nodes. */
  public static Map<NodeName, HostCertificates> ofNodes(Stream<HostFacts> hosts) {
    return hosts
        .filter(HostFacts::isNode)
        .collect(Collectors.toMap(HostFacts::node, host -> of(host.report())));
  }

  private static HostCertificates of(HostReport report) {
    Map<String, Damage.Kind> damaged = new TreeMap<>();
    report
        .byPath("damaged")
        .forEach(
            (file, kind) -> damaged.put(file, Damage.Kind.valueOf(kind.toUpperCase(Locale.ROOT))));
    Map<String, String> digests = report.byPath("shared-key");
    Map<String, String> files = report.byName("certificate");
    files.putAll(report.byName("kubeconfig"));
    Map<String, Certificate> onDisk = new TreeMap<>();
    files.forEach((file, base64) -> {
      Optional<Certificate> certificate = Certificate.decode(base64);
      certificate.ifPresent(one -> onDisk.put(file, one));
      certificate
          .filter(Certificate::authority)
          .flatMap(_ -> Certificate.identity(base64))
          .ifPresent(ca -> digests.put(file, ca));
      if (certificate.isEmpty() && isRequired(file)) {
        damaged.putIfAbsent(file, Damage.Kind.INVALID);
      }
    });
    Map<Integer, Certificate> served = new TreeMap<>();
    report
        .byName("served")
        .forEach((port, base64) ->
            Certificate.decode(base64).ifPresent(one -> served.put(Integer.valueOf(port), one)));
    return new HostCertificates(
        onDisk,
        served,
        !report.has("no-openssl"),
        Set.copyOf(report.all("key")),
        Set.copyOf(report.all("outdated")),
        new Damage(damaged, Set.copyOf(report.all("spare"))),
        new KeyState(digests, Set.copyOf(report.all("stale"))));
  }

  /** Whether {@code file} is one of kubeadm's or the kubelet's, and not the owner's. */
  private static boolean isRequired(String file) {
    return KubeadmCertificate.ofFile(file).isPresent()
        || Damage.isShared(file)
        || List.of(KUBELET_CLIENT, KUBELET_SERVER, KUBELET_SIGNED_SERVER).contains(file);
  }

  Optional<Certificate> of(KubeadmCertificate name) {
    return Optional.ofNullable(onDisk.get(name.file()));
  }

  Optional<Certificate> of(KubeadmCertificate.Authority authority) {
    return Optional.ofNullable(onDisk.get(authority.certificate()));
  }

  boolean hasKeyOf(KubeadmCertificate.Authority authority) {
    return authorityKeys.contains(authority.key());
  }

  boolean hasEnded(KubeadmCertificate name, Instant now) {
    return of(name).map(certificate -> certificate.hasEnded(now)).orElse(false);
  }

  /** The file whose certificate {@code port} should serve; empty where this host has none. */
  public Optional<String> fileOf(int port) {
    String file =
        switch (port) {
          case 6443 -> KubeadmCertificate.APISERVER.file();
          case 2379 -> KubeadmCertificate.ETCD_SERVER.file();
          case 2380 -> KubeadmCertificate.ETCD_PEER.file();
          case 10250 -> clusterSignsKubeletServer() ? KUBELET_SIGNED_SERVER : KUBELET_SERVER;
          default -> "";
        };
    return onDisk.containsKey(file) ? Optional.of(file) : Optional.empty();
  }

  /** Whether {@code port} serves the very certificate that lies in {@code file}. */
  public boolean serves(int port, String file) {
    Certificate present = served.get(port);
    Certificate lies = onDisk.get(file);
    return present != null && lies != null && present.sha256().equals(lies.sha256());
  }
}
