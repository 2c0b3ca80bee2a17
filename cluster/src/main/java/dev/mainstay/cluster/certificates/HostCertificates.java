package dev.mainstay.cluster.certificates;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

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
      new HostCertificates(Map.of(), Map.of(), true, Set.of(), Set.of());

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

  /** The certificates of a host without damaged files. */
  public HostCertificates(
      Map<String, Certificate> onDisk,
      Map<Integer, Certificate> served,
      boolean looked,
      Set<String> authorityKeys,
      Set<String> outdated) {
    this(onDisk, served, looked, authorityKeys, outdated, Damage.NONE, KeyState.NONE);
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
    Map<String, Certificate> onDisk = new TreeMap<>();
    Map<Integer, Certificate> served = new TreeMap<>();
    Set<String> keys = new HashSet<>();
    Set<String> outdated = new HashSet<>();
    Map<String, Damage.Kind> damaged = new TreeMap<>();
    Set<String> spares = new HashSet<>();
    Map<String, String> digests = new TreeMap<>();
    Set<String> stale = new HashSet<>();
    boolean looked = true;
    boolean whole = false;
    for (String line : text.split("\n", -1)) {
      String[] words = line.strip().split(" ", -1);
      switch (words[0]) {
        case "certificate", "kubeconfig" ->
            Certificate.decode(word(words, 2))
                .ifPresentOrElse(
                    one -> {
                      onDisk.put(words[1], one);
                      if (one.authority()) {
                        Certificate.identity(words[2]).ifPresent(ca -> digests.put(words[1], ca));
                      }
                    },
                    () -> {
                      if (isRequired(word(words, 1))) {
                        damaged.putIfAbsent(words[1], Damage.Kind.INVALID);
                      }
                    });
        case "damaged" ->
            damaged.put(
                word(words, 2), Damage.Kind.valueOf(word(words, 1).toUpperCase(Locale.ROOT)));
        case "spare" -> spares.add(word(words, 1));
        case "served" ->
            Certificate.decode(word(words, 2))
                .ifPresent(one -> served.put(Integer.valueOf(words[1]), one));
        case "key" -> keys.add(word(words, 1));
        case "outdated" -> outdated.add(word(words, 1));
        case "shared-key" -> digests.put(word(words, 1), word(words, 2));
        case "stale" -> stale.add(word(words, 1));
        case "no-openssl" -> looked = false;
        case "end" -> whole = true;
        default -> {
          // an empty line
        }
      }
    }
    if (!whole) {
      throw new IllegalArgumentException("the output of the script is truncated");
    }
    return new HostCertificates(
        onDisk,
        served,
        looked,
        keys,
        outdated,
        new Damage(damaged, spares),
        new KeyState(digests, stale));
  }

  /** Whether {@code file} is one of kubeadm's or the kubelet's, and not the owner's. */
  private static boolean isRequired(String file) {
    return KubeadmCertificate.ofFile(file).isPresent()
        || Damage.isShared(file)
        || List.of(KUBELET_CLIENT, KUBELET_SERVER, KUBELET_SIGNED_SERVER).contains(file);
  }

  private static String word(String[] words, int index) {
    return words.length > index ? words[index] : "";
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
