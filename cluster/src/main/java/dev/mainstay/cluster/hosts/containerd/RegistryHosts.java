package dev.mainstay.cluster.hosts.containerd;

import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.ComponentSettings.ContainerdSettings;
import dev.mainstay.model.RegistrySpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The files that tell containerd how to reach a registry and its mirrors, one for each registry.
 * {@code observe.sh} and {@code reset.sh} recognize Mainstay's files by their first line, because
 * nothing else records which registries had one.
 *
 * @see <a href="https://github.com/containerd/containerd/blob/main/docs/hosts.md">hosts.toml</a>
 */
public final class RegistryHosts {
  private static final String MARK =
      "# Written by Mainstay; changes are undone by the next apply.\n";

  // https://harbor.example.com/v2/dockerhub; of one that ends with /v2 containerd knows it
  private static final Pattern API_ROOT = Pattern.compile("https?://[^/]+/(.*/)?v2/+[^/?#].*");

  private static final Pattern CREDENTIALS = Pattern.compile("^https?://[^/]*@");

  private RegistryHosts() {}

  /**
   * The desired files.
   *
   * @param seen the paths on the host, which include all such files that Mainstay wrote
   */
  public static List<HostFile> of(ContainerdSettings settings, Set<String> seen) {
    Map<String, HostFile> files = new TreeMap<>();
    seen.stream()
        .filter(path -> path.startsWith(HostPaths.REGISTRIES + "/") && path.endsWith("/hosts.toml"))
        .forEach(path -> files.put(path, HostFile.absent(path)));
    settings.registriesWithHostsFile().stream()
        .map(registry -> file(settings, registry))
        .forEach(file -> files.put(file.path(), file));
    return List.copyOf(files.values());
  }

  private static HostFile file(ContainerdSettings settings, String registry) {
    StringBuilder toml = new StringBuilder(MARK);
    RegistrySpec access = settings.registries().get(registry);
    if (access != null && access.isPlainHttp()) {
      toml.append("server = \"http://").append(registry).append("\"\n");
    }
    toml.append(tls(settings, registry, ""));
    // containerd ignores the directory _default for a registry that has its own
    List<String> mirrors =
        settings
            .registryMirrors()
            .getOrDefault(registry, settings.registryMirrors().getOrDefault("_default", List.of()));
    for (String url : mirrors) {
      toml.append("[host.\"").append(url).append("\"]\n  capabilities = [\"pull\", \"resolve\"]\n");
      if (API_ROOT.matcher(url).matches()) {
        toml.append("  override_path = true\n");
      }
      toml.append(tls(settings, url.replaceFirst("^https?://([^/]*@)?([^/?#]*).*", "$2"), "  "));
    }
    boolean hasCredentials = mirrors.stream().anyMatch(CREDENTIALS.asPredicate());
    return new HostFile(
        HostPaths.registryMirrors(registry), hasCredentials ? "600" : "644", toml.toString());
  }

  private static String tls(ContainerdSettings settings, String host, String indent) {
    Optional<RegistrySpec> registry = Optional.ofNullable(settings.registries().get(host));
    return registry
            .flatMap(RegistrySpec::ca)
            .map(_ -> "%sca = \"%s\"\n".formatted(indent, RegistryCredentials.ca(host)))
            .orElse("")
        + registry
            .flatMap(RegistrySpec::client)
            .map(_ ->
                "%sclient = [[\"%s\", \"%s\"]]\n"
                    .formatted(
                        indent,
                        RegistryCredentials.certificate(host),
                        RegistryCredentials.key(host)))
            .orElse("");
  }
}
