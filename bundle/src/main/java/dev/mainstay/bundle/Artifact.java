package dev.mainstay.bundle;

import dev.mainstay.model.Role;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * One file of a bundle.
 *
 * @param name such as {@code kubeadm}; for an image, its repository: {@code
 *     registry.k8s.io/kube-proxy}
 * @param version in upstream's spelling, such as {@code v1.36.3} or an image's tag or digest
 * @param arch such as {@code amd64}
 * @param sha256 64 lower-case hexadecimal digits
 * @param size in bytes
 * @param origin a description of its source: a Go module and the compiler, a URL, or a Debian suite
 * @param kind determines how a host installs it
 * @param file its path relative to the bundle's directory, separated by {@code /}
 * @param offset where it starts in that file: 0, or its position in an image archive that contains
 *     the same binary
 * @param destination its absolute path on a host; empty for images
 * @param roles the nodes that need it; never empty
 */
public record Artifact(
    String name,
    String version,
    String arch,
    String sha256,
    long size,
    String origin,
    Kind kind,
    String file,
    long offset,
    String destination,
    Set<Role> roles) {
  private static final Pattern SHA256 = Pattern.compile("[0-9a-f]{64}");

  public Artifact {
    if (!SHA256.matcher(sha256).matches()) {
      throw invalid(name, "has an invalid SHA-256 digest: " + sha256);
    }
    if (file.isEmpty() || file.startsWith("/") || ("/" + file + "/").contains("/../")) {
      throw invalid(name, "has a path outside the bundle: " + file);
    }
    if (offset < 0 || size < 0) {
      throw invalid(name, "has an invalid offset (" + offset + ") or size (" + size + ")");
    }
    if (!destination.isEmpty() && !destination.startsWith("/")) {
      throw invalid(name, "has a destination that is not an absolute path: " + destination);
    }
    if (roles.isEmpty()) {
      throw invalid(name, "is assigned to neither masters nor workers");
    }
    roles = Collections.unmodifiableSet(EnumSet.copyOf(roles));
  }

  private static IllegalArgumentException invalid(String name, String what) {
    return new IllegalArgumentException("the artifact " + name + " " + what);
  }

  /** Whether a file of the bundle is this artifact and nothing else. */
  public boolean hasOwnFile() {
    return offset == 0;
  }

  /** Of an image, what a pod names: {@code registry.k8s.io/kube-proxy:v1.36.3}. */
  public String reference() {
    return name + (version.startsWith("sha256:") ? "@" : ":") + version;
  }
}
