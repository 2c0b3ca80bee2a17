package dev.mainstay.features.addons.objects;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.ObjectId;
import dev.mainstay.cluster.remote.Scripts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The kinds that a cluster serves. */
public final class ApiKinds {
  /**
   * The stable kinds of the default Kubernetes version, which stand in for a cluster that is new.
   */
  public static final ApiKinds STANDARD =
      new ApiKinds(
          Scripts.resource("addons/objects/standard-kinds.txt")
              .lines()
              .map(line -> line.split(" ", -1))
              .map(words -> new ApiKind(words[0], words[1], words[2], words.length > 3))
              .toList(),
          Set.of());

  private final List<ApiKind> all;
  private final Map<String, List<ApiKind>> byKind;
  private final Set<String> unavailableGroups;

  private ApiKinds(List<ApiKind> all, Set<String> unavailableGroups) {
    this.all = List.copyOf(all);
    this.byKind =
        all.stream().collect(Collectors.groupingBy(kind -> kind.group() + "/" + kind.kind()));
    this.unavailableGroups = unavailableGroups;
  }

  /** Reads the responses to {@link ApiRequest#discover}. */
  public static ApiKinds parse(List<JsonNode> documents) {
    List<ApiKind> all = new ArrayList<>();
    Set<String> unavailable = new HashSet<>();
    for (JsonNode group :
        documents.stream().flatMap(document -> document.path("items").valueStream()).toList()) {
      String name = group.at("/metadata/name").asString("");
      for (JsonNode version : group.path("versions")) {
        if (version.path("freshness").asString("").equals("Stale")) {
          unavailable.add(name);
        }
        for (JsonNode resource : version.path("resources")) {
          all.add(
              new ApiKind(
                  (name.isEmpty() ? "" : name + "/") + version.path("version").asString(""),
                  resource.at("/responseKind/kind").asString(""),
                  resource.path("resource").asString(""),
                  resource.path("scope").asString("").equals("Namespaced")));
        }
      }
    }
    return new ApiKinds(all, unavailable);
  }

  public List<ApiKind> all() {
    return all;
  }

  /** The kinds after the CRDs among {@code objects} have been applied. */
  public ApiKinds with(Collection<KubeObject> objects) {
    List<ApiKind> changed = new ArrayList<>(all);
    for (KubeObject object : objects) {
      if (object.id().isCrd()) {
        changed.removeIf(kind -> object.id().name().equals(kind.crd().name()));
        changed.addAll(ApiKind.definedBy(object));
      }
    }
    return new ApiKinds(changed, unavailableGroups);
  }

  /** The kind of {@code object} in its own API version. */
  public Optional<ApiKind> of(KubeObject object) {
    return versions(object.id())
        .filter(kind -> kind.apiVersion().equals(object.apiVersion()))
        .findFirst();
  }

  /** The same, or else in the cluster's preferred version. */
  public Optional<ApiKind> inAnyVersion(KubeObject object) {
    return of(object).or(() -> versions(object.id()).findFirst());
  }

  /** Whether an aggregated API server is down, so that the kinds of this group are unknown. */
  public boolean isUnavailable(String group) {
    return unavailableGroups.contains(group);
  }

  /** {@code object}, with no namespace in its ID if its kind has none. */
  public KubeObject scoped(KubeObject object) {
    return versions(object.id()).allMatch(ApiKind::isNamespaced) ? object : object.in("");
  }

  /**
   * {@code objects} by their {@link #scoped} ID, in order. The last definition of an object wins.
   */
  public Map<ObjectId, KubeObject> byId(Collection<KubeObject> objects) {
    Map<ObjectId, KubeObject> byId = new LinkedHashMap<>();
    objects.stream().map(this::scoped).forEach(object -> byId.put(object.id(), object));
    return byId;
  }

  private Stream<ApiKind> versions(ObjectId id) {
    return byKind.getOrDefault(id.group() + "/" + id.kind(), List.of()).stream();
  }
}
