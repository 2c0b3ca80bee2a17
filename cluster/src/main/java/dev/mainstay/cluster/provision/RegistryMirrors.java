package dev.mainstay.cluster.provision;

import dev.mainstay.cluster.hosts.HostPaths;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.ClusterSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The files that configure registry mirrors in containerd, one for each registry. {@code
 * observe.sh} and {@code reset.sh} recognize Mainstay's files by their first line, because nothing
 * else records which registries had a mirror.
 *
 * @see <a href="https://github.com/containerd/containerd/blob/main/docs/hosts.md">hosts.toml</a>
 */
public final class RegistryMirrors {
  private static final String MARK =
      "# Written by Mainstay; changes are undone by the next apply.\n";

  // https://harbor.example.com/v2/dockerhub; of one that ends with /v2 containerd knows it
  private static final Pattern API_ROOT = Pattern.compile("https?://[^/]+/(.*/)?v2/+[^/?#].*");

  private static final Pattern CREDENTIALS = Pattern.compile("^https?://[^/]*@");

  private RegistryMirrors() {}

  /**
   * The files as they should be.
   *
   * @param seen paths of files on the host; of those of registries, the wanted ones and all of ours
   */
  public static List<HostFile> of(ClusterSpec spec, Set<String> seen) {
    Map<String, List<String>> wanted = spec.settings().containerd().registryMirrors();
    List<HostFile> files = new ArrayList<>();
    wanted.forEach(
        (registry, mirrors) -> files.add(file(HostPaths.registryMirrors(registry), mirrors)));
    seen.stream()
        .filter(path -> path.startsWith(HostPaths.REGISTRIES + "/"))
        .filter(path ->
            wanted.keySet().stream().noneMatch(one -> HostPaths.registryMirrors(one).equals(path)))
        .forEach(path -> files.add(HostFile.absent(path)));
    return files;
  }

  private static HostFile file(String path, List<String> mirrors) {
    StringBuilder toml = new StringBuilder(MARK);
    for (String url : mirrors) {
      toml.append("[host.\"").append(url).append("\"]\n  capabilities = [\"pull\", \"resolve\"]\n");
      if (API_ROOT.matcher(url).matches()) {
        toml.append("  override_path = true\n");
      }
    }
    boolean hasCredentials = mirrors.stream().anyMatch(CREDENTIALS.asPredicate());
    return new HostFile(path, hasCredentials ? "600" : "644", toml.toString());
  }
}
