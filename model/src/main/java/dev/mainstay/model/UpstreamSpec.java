package dev.mainstay.model;

import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The {@code upstream} key: which releases the control machine downloads, and from where.
 *
 * @param versions the versions that override Mainstay's pinned ones, by component and without a
 *     leading {@code v}
 * @param mirrors the mirrors, by the upstream host that each one replaces
 */
public record UpstreamSpec(Map<String, String> versions, Map<String, Mirror> mirrors) {
  public static final UpstreamSpec DEFAULT = new UpstreamSpec(Map.of(), Map.of());

  /** The keys of {@link #versions}. */
  public static final List<String> COMPONENTS = List.of("containerd", "runc");

  /** The keys of {@link #mirrors}: every host that a fetch downloads from. */
  public static final List<String> HOSTS =
      List.of(
          "dl.k8s.io",
          "github.com",
          "registry.k8s.io",
          "ghcr.io",
          "docker.io",
          "quay.io",
          "get.helm.sh",
          "raw.githubusercontent.com",
          "deb.debian.org",
          "security.debian.org");

  public UpstreamSpec {
    versions = Map.copyOf(versions);
    mirrors = Map.copyOf(mirrors);
  }

  /**
   * A server that offers the content of an upstream host.
   *
   * @param url without credentials and without a trailing slash
   */
  public record Mirror(URI url, Optional<Login> login) {}

  /** The credentials for a mirror. */
  public record Login(String username, SecretSource password) {}
}
