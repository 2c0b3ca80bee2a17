package dev.mainstay.cluster.nodes.data;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.Fields;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Reads the pods that use claims. Pure. */
public final class Pods {
  private Pods() {}

  /** Those of {@code pods} that use one of {@code claims}, and have not exited. */
  public static List<JsonNode> using(Collection<ClaimName> claims, List<JsonNode> pods) {
    return pods.stream()
        .filter(pod -> !hasExited(pod) && ClaimName.usedBy(pod).stream().anyMatch(claims::contains))
        .toList();
  }

  /**
   * Splits {@code claims} into the smallest groups that no pod connects. A group must stay on one
   * node.
   */
  public static List<List<ClaimName>> groups(List<ClaimName> claims, List<JsonNode> pods) {
    List<List<ClaimName>> groups =
        claims.stream().map(List::of).collect(Collectors.toCollection(ArrayList::new));
    for (JsonNode pod : using(claims, pods)) {
      List<List<ClaimName>> connected =
          groups.stream()
              .filter(group -> !Collections.disjoint(group, ClaimName.usedBy(pod)))
              .toList();
      groups.removeAll(connected);
      groups.add(
          claims.stream()
              .filter(claim -> connected.stream().anyMatch(group -> group.contains(claim)))
              .toList());
    }
    groups.sort(Comparator.comparingInt(group -> claims.indexOf(group.getFirst())));
    return groups;
  }

  public static boolean hasExited(JsonNode pod) {
    return List.of("Succeeded", "Failed").contains(Fields.text(pod, "/status/phase"));
  }

  /** It also applies to a Node. */
  public static boolean isReady(JsonNode object) {
    return Fields.isReady(object) && !isTerminating(object);
  }

  public static boolean isTerminating(JsonNode object) {
    return object.path("metadata").has("deletionTimestamp");
  }

  /** Empty if it is not scheduled. */
  public static String node(JsonNode pod) {
    return Fields.text(pod, "/spec/nodeName");
  }

  public static String path(JsonNode pod) {
    return ApiKind.POD.path(Fields.namespace(pod), Fields.name(pod));
  }

  /** The reference to the controller of a pod or a claim. */
  public static Optional<JsonNode> controller(JsonNode object) {
    return object
        .at("/metadata/ownerReferences")
        .valueStream()
        .filter(owner -> owner.path("controller").asBoolean(false))
        .findFirst();
  }

  /** The path of that controller, if its resource has the usual plural. */
  public static String controllerPath(JsonNode reference, String namespace) {
    String kind = Fields.text(reference, "/kind");
    String singular = kind.toLowerCase(Locale.ROOT);
    String plural =
        singular.matches(".*(s|x|ch|sh)")
            ? singular + "es"
            : singular.replaceFirst("(?<=[^aeiou])y$", "ie") + "s";
    return new ApiKind(Fields.text(reference, "/apiVersion"), kind, plural, true)
        .path(namespace, Fields.text(reference, "/name"));
  }

  /** Whether the machine of {@code node} is confirmed to be off. */
  public static boolean isFenced(JsonNode node) {
    return node.at("/spec/taints")
            .findValuesAsString("key")
            .contains("node.kubernetes.io/out-of-service")
        && !isReady(node);
  }
}
