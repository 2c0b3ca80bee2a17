package dev.mainstay.model;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/** Merges the mappings of a cluster, a pool and a node. */
final class Overrides {
  private Overrides() {}

  /** An unmodifiable copy in the order of its keys. */
  static <V> Map<String, V> sorted(Map<String, V> map) {
    return Collections.unmodifiableMap(new TreeMap<>(map));
  }

  /** The entries of both. An entry of {@code later} replaces the one with the same key. */
  static <V> Map<String, V> merge(Map<String, V> earlier, Map<String, V> later) {
    Map<String, V> merged = new TreeMap<>(earlier);
    merged.putAll(later);
    return merged;
  }

  /** The same for plain YAML values, whose nested mappings are merged too. */
  static Map<String, Object> mergeDeeply(Map<?, ?> earlier, Map<?, ?> later) {
    Map<String, Object> merged = new TreeMap<>();
    earlier.forEach((key, value) -> merged.put(key.toString(), value));
    later.forEach((key, value) ->
        merged.put(
            key.toString(),
            earlier.get(key) instanceof Map<?, ?> old && value instanceof Map<?, ?> nested
                ? mergeDeeply(old, nested)
                : value));
    return merged;
  }
}
