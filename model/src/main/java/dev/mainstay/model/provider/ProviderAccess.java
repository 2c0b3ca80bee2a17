package dev.mainstay.model.provider;

import dev.mainstay.model.SecretSource;
import dev.mainstay.model.Setting;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * How Mainstay reaches a provider. The provider itself validates the settings.
 *
 * @param kind the provider's key, such as {@code hetzner}
 * @param program present if the value of that key is a path instead of a mapping
 */
public record ProviderAccess(
    String kind,
    Optional<Path> program,
    Map<String, String> settings,
    Map<String, SecretSource> secrets) {
  public static final Setting<Optional<ProviderAccess>> KEY =
      Setting.of("provider", Optional.empty());

  public ProviderAccess {
    settings = Collections.unmodifiableMap(new TreeMap<>(settings));
    secrets = Collections.unmodifiableMap(new TreeMap<>(secrets));
  }

  /** The program or the URL that the cluster file chooses. Either one receives secrets. */
  public Optional<String> target() {
    return program.map(Path::toString).or(() -> Optional.ofNullable(settings.get("url")));
  }
}
