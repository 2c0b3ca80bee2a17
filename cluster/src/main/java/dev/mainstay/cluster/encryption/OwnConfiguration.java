package dev.mainstay.cluster.encryption;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * An EncryptionConfiguration that the user wrote. It contains keys, so it is never shown or stored.
 */
final class OwnConfiguration {

  private static final List<?> IDENTITY = List.of("identity");

  /**
   * By resource, in file order. Each provider has one key, and equal ones read each other's data.
   */
  private final Map<String, List<List<?>>> providers = new LinkedHashMap<>();

  /** Reads {@code text}. A malformed file has no resources; the API server reports its errors. */
  OwnConfiguration(String text) {
    for (Object entry : list(child(load(text), "resources"))) {
      List<List<?>> its = new ArrayList<>();
      list(child(entry, "providers")).forEach(provider -> its.addAll(keysOf(provider)));
      if (!its.isEmpty()) {
        list(child(entry, "resources"))
            .forEach(resource -> providers.putIfAbsent(String.valueOf(resource), its));
      }
    }
  }

  /** The first resource that this configuration writes in a form that {@code other} cannot read. */
  Optional<String> unreadableFor(OwnConfiguration other) {
    return resources(other)
        .filter(resource -> !other.providersOf(resource).contains(providersOf(resource).getFirst()))
        .findFirst();
  }

  /** Whether both configurations write every resource with the same provider. */
  boolean writesLike(OwnConfiguration other) {
    return resources(other)
        .allMatch(resource ->
            providersOf(resource).getFirst().equals(other.providersOf(resource).getFirst()));
  }

  private Stream<String> resources(OwnConfiguration other) {
    return Stream.concat(providers.keySet().stream(), other.providers.keySet().stream());
  }

  boolean isEmpty() {
    return providers.isEmpty();
  }

  private List<List<?>> providersOf(String resource) {
    int dot = resource.indexOf('.');
    List<String> matching =
        List.of(resource, dot < 0 ? "*." : "*" + resource.substring(dot), "*.*");
    return providers.entrySet().stream()
        .filter(entry -> matching.contains(entry.getKey()))
        .findFirst()
        .map(Map.Entry::getValue)
        .orElse(List.of(IDENTITY));
  }

  private static List<List<?>> keysOf(Object provider) {
    List<List<?>> keys = new ArrayList<>();
    if (provider instanceof Map<?, ?> types) {
      types.forEach((type, settings) -> {
        switch (String.valueOf(type)) {
          case "identity" -> keys.add(IDENTITY);
          case "kms" ->
              keys.add(
                  List.of(
                      type, child(settings, "name"), child(settings, "apiVersion").equals("v2")));
          default ->
              list(child(settings, "keys"))
                  .forEach(
                      key -> keys.add(List.of(type, child(key, "name"), child(key, "secret"))));
        }
      });
    }
    return keys;
  }

  private static Object load(String text) {
    try {
      return Objects.requireNonNullElse(
          new Load(LoadSettings.builder().build()).loadFromString(text), "");
    } catch (YamlEngineException malformed) {
      return "";
    }
  }

  private static Object child(Object parent, String key) {
    Object child = parent instanceof Map<?, ?> map ? map.get(key) : null;
    return child == null ? "" : child;
  }

  private static List<?> list(Object value) {
    return value instanceof List<?> items ? items : List.of();
  }
}
