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
  private static final String DEBIAN = "deb.debian.org";
  private static final String DEBIAN_SECURITY = "security.debian.org";
  private static final List<String> REGISTRIES =
      List.of("registry.k8s.io", "ghcr.io", "docker.io", "quay.io");

  private final Map<String, UpstreamSpec.Mirror> mirrors;
  private final Map<String, String> environment;
  private final Optional<DirectRegistry> direct;

  /**
   * The registry of an image that an add-on lists. It is used instead of any mirror.
   *
   * @param url its scheme, host and port
   * @param key the key of the cluster file that lists the image
   */
  public record DirectRegistry(URI url, String key, Optional<UpstreamSpec.Login> login) {
    private boolean serves(URI uri) {
      return uri.normalize().toString().startsWith(url + "/v2/");
    }
  }

  /**
   * Uses the mirrors of {@code spec}.
   *
   * @param environment of the process, which may contain their passwords
   */
  public Upstream(UpstreamSpec spec, Map<String, String> environment) {
    this(spec.mirrors(), environment, Optional.empty());
  }

  private Upstream(
      Map<String, UpstreamSpec.Mirror> mirrors,
      Map<String, String> environment,
      Optional<DirectRegistry> direct) {
    this.mirrors = mirrors;
    this.environment = Map.copyOf(environment);
    this.direct = direct;
  }

  /** Downloads every image from {@code registry}. */
  public Upstream only(DirectRegistry registry) {
    return new Upstream(Map.of(), environment, Optional.of(registry));
  }

  /** Whether a mirror replaces the registry {@code host}. */
  public boolean hasRegistryMirror(String host) {
    return REGISTRIES.contains(host) && mirrors.containsKey(host);
  }

  /** The HTTPS server of the registry {@code host}. */
  public static URI registryServer(String host) {
    return URI.create("https://" + (host.equals("docker.io") ? "registry-1.docker.io" : host));
  }

  /** Serves {@code /helm-vX.Y.Z-OS-ARCH.tar.gz} and {@code NAME.sha256}. */
  public URI helm() {
    return base("get.helm.sh");
  }

  /** Serves {@code /OWNER/REPO/TAG/PATH}. */
  public URI sourceFiles() {
    return base("raw.githubusercontent.com");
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
    URI url =
        direct
            .map(DirectRegistry::url)
            .or(() -> mirror(host))
            .orElseGet(() -> registryServer(host));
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
    return direct
        .filter(registry -> registry.serves(uri))
        .flatMap(registry -> registry.login().map(login -> basic(login, registry.key())))
        .or(() -> mirroredHost(uri).flatMap(this::basic));
  }

  /** The key of the add-on whose image is downloaded without a mirror, if that is the case. */
  public Optional<String> addonKey() {
    return direct.map(DirectRegistry::key);
  }

  /** Whether {@code uri} belongs to a registry mirror, or to the registry of an add-on's image. */
  public boolean isRegistry(URI uri) {
    return direct.filter(registry -> registry.serves(uri)).isPresent()
        || mirroredHost(uri).filter(REGISTRIES::contains).isPresent();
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
        .map(login -> basic(login, "upstream.mirrors." + host));
  }

  private String basic(UpstreamSpec.Login login, String key) {
    String pair = login.username() + ":" + login.password().reveal(key + ".password", environment);
    return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
  }
}
