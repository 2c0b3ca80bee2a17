package dev.mainstay.cluster.nodes.data;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.api.Metadata;
import dev.mainstay.controller.api.Pod;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Finds the pods that use claims. */
public final class Pods {
  private Pods() {}

  /** Those of {@code pods} that use one of {@code claims}, and have not exited. */
  public static List<Pod> using(Collection<ClaimName> claims, List<Pod> pods) {
    return pods.stream()
        .filter(
            pod -> !pod.hasExited() && ClaimName.usedBy(pod).stream().anyMatch(claims::contains))
        .toList();
  }

  /**
   * Splits {@code claims} into the smallest groups that no pod connects. A group must stay on one
   * node.
   */
  public static List<List<ClaimName>> groups(List<ClaimName> claims, List<Pod> pods) {
    List<List<ClaimName>> groups =
        claims.stream().map(List::of).collect(Collectors.toCollection(ArrayList::new));
    for (Pod pod : using(claims, pods)) {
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

  /** All pods in the namespaces of {@code claims}. */
  public static List<Pod> beside(Collection<ClaimName> claims, ApiLists api) {
    List<ApiRequest> requests =
        claims.stream()
            .map(claim -> ApiRequest.get(ApiKind.POD.path(claim.namespace())))
            .distinct()
            .toList();
    return GoJson.each(
        api.itemsOfEach(requests).stream().flatMap(List::stream).toList(), Pod.class);
  }

  /** The path of a controller, if its resource has the usual plural. */
  public static String controllerPath(Metadata.Owner reference, String namespace) {
    String singular = reference.kind().toLowerCase(Locale.ROOT);
    String plural =
        singular.matches(".*(s|x|ch|sh)")
            ? singular + "es"
            : singular.replaceFirst("(?<=[^aeiou])y$", "ie") + "s";
    return new ApiKind(reference.apiVersion(), reference.kind(), plural, true)
        .path(namespace, reference.name());
  }
}
