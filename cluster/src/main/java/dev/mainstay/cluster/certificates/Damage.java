package dev.mainstay.cluster.certificates;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The certificates, keys and kubeconfigs that a node needs and cannot use.
 *
 * @param files what is wrong with each, by path
 * @param spares the CA and service account files among them that the host has a complete copy of
 */
public record Damage(Map<String, Kind> files, Set<String> spares) {
  private static final int MOST_NAMED = 3;

  public static final Damage NONE = new Damage(Map.of(), Set.of());

  /** What is wrong with a file. */
  public enum Kind {
    MISSING,
    EMPTY,
    TRUNCATED,
    INVALID,
    /** The majority of the masters has another version. */
    DIFFERENT,
    /** It belongs to a CA that is {@link #DIFFERENT}. */
    OF_OTHER_CA;

    private String phrase() {
      return this == DIFFERENT
          ? "different from the other masters' version"
          : this == OF_OTHER_CA ? "from another CA" : name().toLowerCase(Locale.ROOT);
    }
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

  /** {@code FILE is empty}, for each file that {@code which} accepts. Many files are summarized. */
  String describe(Predicate<String> which) {
    Map<Kind, List<String>> byKind = new EnumMap<>(Kind.class);
    files.forEach((file, kind) -> {
      if (which.test(file)) {
        byKind.computeIfAbsent(kind, _ -> new ArrayList<>()).add(file);
      }
    });
    List<String> phrases = new ArrayList<>();
    byKind.forEach((kind, its) -> {
      if (its.size() > MOST_NAMED) {
        phrases.add(
            "%s and %d other files are %s"
                .formatted(its.getFirst(), its.size() - 1, kind.phrase()));
      } else {
        its.forEach(file -> phrases.add(file + " is " + kind.phrase()));
      }
    });
    return String.join(", ", phrases);
  }

  /** The components that read a {@link Kind#DIFFERENT} file only when they start. */
  Set<String> staleAfterRepair() {
    Set<String> components = new TreeSet<>();
    files.forEach((file, kind) -> {
      if (kind == Kind.DIFFERENT) {
        components.addAll(
            List.of(
                "kube-apiserver", file.contains("/etcd/") ? "etcd" : "kube-controller-manager"));
      }
    });
    return components;
  }
}
