package dev.mainstay.model;

import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The {@code upstream} key: which releases the control machine downloads, and from where.
 *
 * @param versions replace Mainstay's pinned versions; by component, without a leading {@code v}
 * @param mirrors by the upstream host that each one replaces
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

  /** The value of the key in the stored configuration, which never contains credentials. */
  Map<String, Object> withoutCredentials() {
    Map<String, Object> stored = new LinkedHashMap<>();
    if (!versions.isEmpty()) {
      stored.put("versions", new TreeMap<>(versions));
    }
    if (!mirrors.isEmpty()) {
      Map<String, String> urls = new TreeMap<>();
      mirrors.forEach((host, mirror) -> urls.put(host, mirror.url().toString()));
      stored.put("mirrors", urls);
    }
    return stored;
  }
}
