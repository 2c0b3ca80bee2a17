package dev.mainstay.controller.api;

import java.util.Map;
import static java.util.Objects.requireNonNullElse;
/** A ConfigMap. */
public record ConfigMap(Metadata metadata, Map<String, String> data) {
  public ConfigMap {
    data = requireNonNullElse(data, Map.of());
  }
}
