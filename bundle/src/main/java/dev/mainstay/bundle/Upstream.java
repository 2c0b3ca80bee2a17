package dev.mainstay.bundle;

import dev.mainstay.model.UpstreamSpec;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Where releases are downloaded from: upstream's own servers, or mirrors of them. */
public final class Upstream {
  /** Upstream's own release locations. */
  public static final Upstream OFFICIAL = new Upstream(UpstreamSpec.DEFAULT, Map.of());

  private static final String DEBIAN = "deb.debian.org";
  private static final String DEBIAN_SECURITY = "security.debian.org";
  private static final List<String> REGISTRIES = List.of("registry.k8s.io", "ghcr.io");

  private final Map<String, UpstreamSpec.Mirror> mirrors;
  private final Map<String, String> environment;

  /**
   * Uses the mirrors of {@code spec}.
   *
   * @param environment of the process, which may contain their passwords
   */
  public Upstream(UpstreamSpec spec, Map<String, String> environment) {
    this.mirrors = spec.mirrors();
    this.environment = Map.copyOf(environment);
  }

  /** Serves {@code /vX.Y.Z/bin/linux/ARCH/NAME} and {@code NAME.sha256}. */
  public URI kubernetes() {
    return base("dl.k8s.io");
  }

  /** Serves {@code /OWNER/REPO/releases/download/TAG/FILE}. */
  public URI releases() {
    return base("github.com");
  }

  /** Serves {@code /REPOSITORY/manifests/TAG} for the images of the registry {@code host}. */
  public URI registry(String host) {
    URI url = mirror(host).orElseGet(() -> URI.create("https://" + host));
    String path = url.getRawPath();
    // Harbor and Artifactory put a project before the repository, Nexus puts a path before /v2.
    return (path + "/").contains("/v2/") ? url : url.resolve("/v2" + path);
  }

  /** Whether a mirror replaces one of Debian's archives. */
  public boolean hasDebianMirror() {
    return mirrors.containsKey(DEBIAN) || mirrors.containsKey(DEBIAN_SECURITY);
  }

  /** Serves {@code /dists} and {@code /pool}. */
  public URI debian() {
    return mirror(DEBIAN).orElse(URI.create("https://deb.debian.org/debian"));
  }

  /** Empty if only the main archive has a mirror: such a site cannot reach Debian's servers. */
  public Optional<URI> debianSecurity() {
    return hasDebianMirror()
        ? mirror(DEBIAN_SECURITY)
        : Optional.of(URI.create("https://security.debian.org/debian-security"));
  }

  /** Reads every password, so that a missing one is reported before the first download. */
  public void checkCredentials() {
    UpstreamSpec.HOSTS.forEach(this::basic);
  }

  /**
   * The {@code Authorization} header for {@code uri}; empty unless it is below the URL of a mirror
   * that has credentials.
   */
  public Optional<String> authorization(URI uri) {
    return mirroredHost(uri).flatMap(this::basic);
  }

  /** Whether {@code uri} belongs to a registry mirror. */
  public boolean isRegistry(URI uri) {
    return mirroredHost(uri).filter(REGISTRIES::contains).isPresent();
  }

  /** How a message names the mirror that {@code uri} belongs to, if there is one. */
  public Optional<String> mirrorName(URI uri) {
    return mirroredHost(uri).map(host -> "the mirror set in `upstream.mirrors` for " + host);
  }

  private Optional<String> mirroredHost(URI uri) {
    return UpstreamSpec.HOSTS.stream()
        .filter(mirrors::containsKey)
        .filter(host -> uri.normalize().toString().startsWith(base(host) + "/"))
        .max(Comparator.comparingInt(host -> base(host).toString().length()));
  }

  private URI base(String host) {
    return REGISTRIES.contains(host)
        ? registry(host)
        : mirror(host).orElseGet(() -> URI.create("https://" + host));
  }

  private Optional<URI> mirror(String host) {
    return Optional.ofNullable(mirrors.get(host)).map(UpstreamSpec.Mirror::url);
  }

  private Optional<String> basic(String host) {
    return Optional.ofNullable(mirrors.get(host))
        .flatMap(UpstreamSpec.Mirror::login)
        .map(login ->
            login.username() + ":" + login.password().reveal(key(host) + ".password", environment))
        .map(pair ->
            "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8)));
  }

  private static String key(String host) {
    return "upstream.mirrors." + host;
  }
}
