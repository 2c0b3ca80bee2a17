package dev.mainstay.model.file;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.PoolSpec;
import dev.mainstay.model.RegistrySpec;
import dev.mainstay.model.SecretSource;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Names the local files of node settings in the stored configuration, which has neither their
 * content nor their directories. A recovered cluster file is invalid until the user has restored
 * them.
 */
final class StoredFiles {
  private StoredFiles() {}

  static String name(String directory, Path file) {
    return directory + "/" + file.getFileName();
  }

  /** Keeps the name of a variable or a file. A literal secret becomes a file to restore. */
  static Map<String, String> secret(String directory, SecretSource source) {
    return switch (source) {
      case SecretSource.FromEnvironment(String variable) -> Map.of("env", variable);
      case SecretSource.FromFile(Path file) -> Map.of("file", name(directory, file));
      case SecretSource.Supplied _ -> secret(directory, source.written());
      case SecretSource.Literal _ -> Map.of("file", directory + "/secret");
    };
  }

  /** The files that the stored form of {@code spec} names for its nodes. */
  static List<String> of(ClusterSpec spec) {
    Set<String> names = new TreeSet<>();
    Stream.of(
            Stream.of(spec.nodeDefaults()),
            spec.pools().values().stream().map(PoolSpec::settings),
            spec.nodes().stream().map(NodeSpec::settings))
        .flatMap(settings -> settings)
        .forEach(settings -> {
          settings.host().files().values().forEach(file -> names.add(name("host", file.source())));
          settings.host().prepare().ifPresent(script -> names.add(name("host", script)));
          for (RegistrySpec registry : settings.containerd().registries().values()) {
            Stream.concat(
                    registry.ca().stream(),
                    registry.client().map(RegistrySpec.Client::certificate).stream())
                .forEach(file -> names.add(name("registries", file)));
          }
        });
    return List.copyOf(names);
  }
}
