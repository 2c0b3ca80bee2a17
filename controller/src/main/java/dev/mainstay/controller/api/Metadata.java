package dev.mainstay.controller.api;

import static java.util.Objects.requireNonNullElse;

import java.util.List;
import java.util.Map;

/** The metadata of an object. A missing text is empty. */
public record Metadata(
    String name,
    String namespace,
    String uid,
    String resourceVersion,
    String deletionTimestamp,
    Map<String, String> labels,
    Map<String, String> annotations,
    List<Owner> ownerReferences) {
  /** An object that owns another one. */
  public record Owner(String apiVersion, String kind, boolean controller) {}

  public Metadata {
    name = requireNonNullElse(name, "");
    namespace = requireNonNullElse(namespace, "");
    uid = requireNonNullElse(uid, "");
    resourceVersion = requireNonNullElse(resourceVersion, "");
    deletionTimestamp = requireNonNullElse(deletionTimestamp, "");
    labels = requireNonNullElse(labels, Map.of());
    annotations = requireNonNullElse(annotations, Map.of());
    ownerReferences = requireNonNullElse(ownerReferences, List.of());
  }

  /** Empty if the label is missing. */
  public String label(String key) {
    return labels.getOrDefault(key, "");
  }

  /** Empty if the annotation is missing. */
  public String annotation(String key) {
    return annotations.getOrDefault(key, "");
  }
}
