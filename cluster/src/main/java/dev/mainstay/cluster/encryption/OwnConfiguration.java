package dev.mainstay.cluster.encryption;

import dev.mainstay.cluster.api.Manifests;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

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
    // Manifests.first would keep the keys in its cache.
    JsonNode file = Manifests.mappings(text).stream().findFirst().orElse(MissingNode.getInstance());
    for (JsonNode entry : file.path("resources")) {
      List<List<?>> its = new ArrayList<>();
      entry.path("providers").forEach(provider -> its.addAll(keysOf(provider)));
      if (!its.isEmpty()) {
        entry
            .path("resources")
            .forEach(resource -> providers.putIfAbsent(resource.asString(""), its));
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

  private static List<List<?>> keysOf(JsonNode provider) {
    List<List<?>> keys = new ArrayList<>();
    provider.forEachEntry((type, settings) -> {
      switch (type) {
        case "identity" -> keys.add(IDENTITY);
        case "kms" ->
            keys.add(
                List.of(
                    type,
                    settings.path("name"),
                    settings.path("apiVersion").asString("").equals("v2")));
        default ->
            settings
                .path("keys")
                .forEach(key -> keys.add(List.of(type, key.path("name"), key.path("secret"))));
      }
    });
    return keys;
  }
}
