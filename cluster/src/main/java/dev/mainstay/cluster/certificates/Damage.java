package dev.mainstay.cluster.certificates;

import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The certificates, keys and kubeconfigs that a node needs and cannot use.
 *
 * @param files what is wrong with each, by path
 * @param spares the CA and service account files among them that the host has a complete copy of
 */
public record Damage(Map<String, Kind> files, Set<String> spares) {
  public static final Damage NONE = new Damage(Map.of(), Set.of());

  /** What is wrong with a file. */
  public enum Kind {
    MISSING,
    EMPTY,
    TRUNCATED,
    INVALID
  }

  public Damage {
    files = Collections.unmodifiableMap(new TreeMap<>(files));
    spares = Set.copyOf(spares);
  }

  /** Whether {@code file} is the same on all masters and cannot be issued again. */
  static boolean isShared(String file) {
    return file.matches("/etc/kubernetes/pki/(ca|etcd/ca|front-proxy-ca|sa)[.](crt|key|pub)");
  }

  boolean has(String file) {
    return files.containsKey(file);
  }

  /** Whether the certificate {@code name} or its key is damaged. */
  boolean has(KubeadmCertificate name) {
    return has(name.file()) || has(name.file().replace(".crt", ".key"));
  }

  /** Whether the kubelet's certificate {@code name} or its key is damaged. */
  boolean has(KubeletCertificate name) {
    return files.keySet().stream()
        .filter(file -> file.startsWith("/var/lib/kubelet/"))
        .anyMatch(file ->
            file.equals(HostCertificates.KUBELET_CLIENT) == (name == KubeletCertificate.CLIENT));
  }

  /** {@code FILE is empty}, for each file that {@code which} accepts. */
  String describe(Predicate<String> which) {
    return files.entrySet().stream()
        .filter(file -> which.test(file.getKey()))
        .map(file -> file.getKey() + " is " + file.getValue().name().toLowerCase(Locale.ROOT))
        .collect(Collectors.joining(", "));
  }
}
