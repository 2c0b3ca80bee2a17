package dev.mainstay.features.addons.releases;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.ObjectId;
import dev.mainstay.features.addons.objects.ApiKinds;
import dev.mainstay.features.addons.objects.LiveObjects;
import dev.mainstay.model.KubernetesVersion;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * Mutable: the cluster as the next step will find it. It combines the live objects with the changes
 * that are already planned. A cluster that does not exist yet has the standard kinds and no
 * objects.
 */
public final class ClusterView {
  public static final ApiKind NAMESPACES = new ApiKind("v1", "Namespace", "namespaces", false);

  private final Optional<ChartQueries> queries;
  private final ApiKinds served;
  private final Optional<KubernetesVersion> version;

  /** All CRDs and namespaces that exist now, as in {@link Revision#prerequisites}. */
  private final Set<String> prerequisites;

  private final Map<ReleaseName, Optional<Release>> releases = new HashMap<>();
  private final Map<ReleaseName, Set<ObjectId>> contents = new HashMap<>();
  private final Map<ObjectId, Optional<KubeObject>> planned = new HashMap<>();
  private ApiKinds kinds;

  private ClusterView(
      Optional<ChartQueries> queries,
      ApiKinds served,
      Optional<KubernetesVersion> version,
      Set<String> prerequisites) {
    this.queries = queries;
    this.served = served;
    this.kinds = served;
    this.version = version;
    this.prerequisites = prerequisites;
  }

  public static ClusterView ofNewCluster() {
    return new ClusterView(
        Optional.empty(),
        ApiKinds.STANDARD,
        Optional.empty(),
        Set.of(
            "Namespace/default",
            "Namespace/kube-system",
            "Namespace/kube-public",
            "Namespace/kube-node-lease"));
  }

  /** {@code known} are the releases that the caller has just read. */
  public static ClusterView observe(ChartQueries queries, List<Release> known)
      throws InterruptedException {
    List<JsonNode> bodies =
        queries
            .read(
                List.of(
                    ApiRequest.discover("/api"),
                    ApiRequest.discover("/apis"),
                    ApiRequest.get("/version"),
                    ApiRequest.listMetadata(NAMESPACES.path("")),
                    ApiRequest.listMetadata(
                        "/apis/apiextensions.k8s.io/v1/customresourcedefinitions")))
            .stream()
            .map(queries::body)
            .toList();
    Set<String> prerequisites = new HashSet<>();
    KubeObject.itemsOf(bodies.get(3))
        .forEach(item -> prerequisites.add("Namespace/" + item.id().name()));
    KubeObject.itemsOf(bodies.get(4))
        .forEach(item -> prerequisites.add("CustomResourceDefinition/" + item.id().name()));
    ClusterView view =
        new ClusterView(
            Optional.of(queries),
            ApiKinds.parse(bodies.subList(0, 2)),
            KubernetesVersion.parse(bodies.get(2).path("gitVersion").asString("")),
            prerequisites);
    known.forEach(release -> view.releases.put(release.name(), Optional.of(release)));
    return view;
  }

  /** Empty for a new cluster. */
  public Optional<ChartQueries> queries() {
    return queries;
  }

  /** The kinds that the API server serves now. */
  public ApiKinds served() {
    return served;
  }

  /** The kinds after the planned changes. */
  public ApiKinds kinds() {
    return kinds;
  }

  /** Whether the API server already has the minor version of {@code wanted}. */
  public boolean runs(KubernetesVersion wanted) {
    return version.filter(actual -> actual.minor() == wanted.minor()).isPresent();
  }

  /** Whether an earlier step installs something, such as an operator that may create CRDs. */
  public boolean followsInstall() {
    return contents.values().stream().anyMatch(objects -> !objects.isEmpty());
  }

  public boolean hasNamespaceNow(String name) {
    return prerequisites.contains("Namespace/" + name);
  }

  /** Whether the namespace of {@code object} exists, is planned, or is among {@code others}. */
  public boolean hasNamespaceFor(KubeObject object, Collection<KubeObject> others) {
    String name = object.id().namespace();
    return name.isEmpty()
        || hasPrerequisite("Namespace/" + name)
        || others.stream()
            .anyMatch(other -> other.id().isNamespace() && other.id().name().equals(name));
  }

  /** Whether an earlier step applies this object. */
  public boolean isPlanned(ObjectId id) {
    return planned.getOrDefault(id, Optional.empty()).isPresent();
  }

  /** Whether a CRD or a namespace exists or is planned. */
  public boolean hasPrerequisite(String name) {
    return prerequisites.contains(name)
        || planned.keySet().stream().map(Revision::prerequisite).anyMatch(name::equals);
  }

  /** Whether a planned change makes a dry run of {@code object} meaningless. */
  public boolean isAffected(KubeObject object) {
    return planned.containsKey(object.id())
        || kinds.of(object).map(ApiKind::crd).filter(planned::containsKey).isPresent();
  }

  public LiveObjects find(Collection<KubeObject> manifests) throws InterruptedException {
    Map<ObjectId, Optional<KubeObject>> found = new HashMap<>();
    manifests.forEach(manifest ->
        found.put(manifest.id(), planned.getOrDefault(manifest.id(), Optional.empty())));
    if (queries.isEmpty()) {
      return new LiveObjects(found, Map.of());
    }
    LiveObjects live =
        queries
            .get()
            .find(
                served,
                manifests.stream()
                    .filter(manifest -> !planned.containsKey(manifest.id()))
                    .toList());
    found.putAll(live.byId());
    return new LiveObjects(found, live.unknown());
  }

  /** The stored release, whoever installed it. */
  public Optional<Release> release(ReleaseName name) throws InterruptedException {
    if (!releases.containsKey(name) && queries.isPresent()) {
      releases.put(name, queries.get().release(name));
    }
    return releases.getOrDefault(name, Optional.empty());
  }

  /** The release other than {@code own} that still manages {@code live}. */
  public Optional<ReleaseName> otherOwner(KubeObject live, ReleaseName own)
      throws InterruptedException {
    Optional<ReleaseName> owner = ReleaseName.ownerOf(live).filter(name -> !name.equals(own));
    if (owner.isEmpty()) {
      return owner;
    }
    Set<ObjectId> remaining = contents.get(owner.get());
    return remaining != null
        ? owner.filter(_ -> remaining.contains(live.id()))
        : release(owner.get())
            .filter(release ->
                !release.latest().isOurs() || kinds.byId(release.objects()).containsKey(live.id()))
            .map(Release::name);
  }

  public void planApply(Collection<KubeObject> objects) {
    objects.forEach(object -> planned.put(object.id(), Optional.of(object)));
    kinds = kinds.with(objects);
  }

  /**
   * After its step, the release has the objects {@code remaining}, and {@code deleted} are gone.
   */
  public void planRelease(ReleaseName name, Set<ObjectId> remaining, List<KubeObject> deleted) {
    contents.put(name, remaining);
    deleted.forEach(object -> planned.put(object.id(), Optional.empty()));
  }
}
