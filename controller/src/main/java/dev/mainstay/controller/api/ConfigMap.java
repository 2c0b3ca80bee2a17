package dev.mainstay.controller.api;

import static java.util.Objects.requireNonNullElse;

import java.util.Map;

/** A ConfigMap. */
public record ConfigMap(Metadata metadata, Map<String, String> data) {
  public ConfigMap {
    data = requireNonNullElse(data, Map.of());
  }
}
