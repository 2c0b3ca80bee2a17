package dev.mainstay.controller.api;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The metadata of an object. A missing text is empty. */
public record Metadata(
    String name,
    String namespace,
    String uid,
    String resourceVersion,
    String generateName,
    String creationTimestamp,
    String deletionTimestamp,
    Map<String, String> labels,
    Map<String, String> annotations,
    List<Owner> ownerReferences) {
  /** An object that owns another one. */
  public record Owner(
      String apiVersion, String kind, String name, String uid, boolean controller) {}

  /** {@code NAMESPACE/NAME}. */
  public String qualifiedName() {
    return namespace + "/" + name;
  }

  public boolean isTerminating() {
    return !deletionTimestamp.isEmpty();
  }

  public Optional<Owner> controller() {
    return ownerReferences.stream().filter(Owner::controller).findFirst();
  }

  /** Whether one of its owners has one of these kinds. */
  public boolean isOwnedBy(String... kinds) {
    return ownerReferences.stream().map(Owner::kind).anyMatch(List.of(kinds)::contains);
  }

  public boolean hasLabels(Map<String, String> wanted) {
    return labels.entrySet().containsAll(wanted.entrySet());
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
