package dev.mainstay.features.addons.releases;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponse;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.ObjectId;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.features.addons.objects.ApiKinds;
import dev.mainstay.features.addons.objects.LiveObjects;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Reaches the Kubernetes API through one master. A query that fails never yields a result. */
public final class ChartQueries {
  /**
   * From this number of objects of one kind in a namespace, one list is faster than single reads.
   */
  private static final int LIST_THRESHOLD = 4;

  private static final ApiRequest RELEASES =
      ApiRequest.get(Revision.SECRETS.path(""))
          .with("labelSelector", "owner=helm,mainstay.dev/addon=true,status!=superseded");

  private final NodeSpec master;
  private final KubeClient api;

  public ChartQueries(RemoteScripts remote, NodeSpec master) {
    this(remote, master, Duration.ofMinutes(1));
  }

  /** {@code timeout} applies to each request. */
  public ChartQueries(RemoteScripts remote, NodeSpec master, Duration timeout) {
    this.master = master;
    this.api =
        new KubeClient(
                remote,
                List.of(master),
                (_, output) ->
                    failed(
                        output.stderr().isBlank()
                            ? "exit status " + output.exit()
                            : RemoteScripts.message(output, 3)))
            .within(timeout);
  }

  /** The releases that Mainstay installed. */
  public List<Release> releases() throws InterruptedException {
    JsonNode list = get(RELEASES);
    if (!list.has("items")) {
      throw failed("the list of Helm releases is incomplete");
    }
    return Release.parse(list);
  }

  /** One release, whoever installed it. */
  public Optional<Release> release(ReleaseName name) throws InterruptedException {
    return Release.parse(get(revisions(name, "status!=superseded"))).stream().findFirst();
  }

  /** The same, after waiting up to {@code timeout} for the Helm of an earlier run. */
  public Optional<Release> idleRelease(ReleaseName name, Duration timeout)
      throws InterruptedException {
    return Release.parse(
            body(write(List.of(revisions(name, "status!=superseded")), timeout).getFirst()))
        .stream()
        .findFirst();
  }

  /** Whether any revision has succeeded. */
  public boolean wasDeployed(Release release) throws InterruptedException {
    return release.base().status().equals(Revision.DEPLOYED)
        || !get(revisions(release.name(), "status=superseded")).path("items").isEmpty();
  }

  private static ApiRequest revisions(ReleaseName name, String selector) {
    return ApiRequest.get(Revision.SECRETS.path(name.namespace()))
        .with("labelSelector", "owner=helm,name=" + name.name() + "," + selector);
  }

  /**
   * The live form of each of {@code manifests}. An object of a kind that is not served is absent.
   */
  public LiveObjects find(ApiKinds served, Collection<KubeObject> manifests)
      throws InterruptedException {
    Map<ObjectId, Optional<KubeObject>> found = new HashMap<>();
    Map<ObjectId, Failure> unknown = new HashMap<>();
    Map<ObjectId, ApiKind> unread = new LinkedHashMap<>();
    for (KubeObject manifest : manifests) {
      if (served.isUnavailable(manifest.id().group())) {
        unknown.put(manifest.id(), failed("the API " + manifest.apiVersion() + " is unavailable"));
        continue;
      }
      served
          .inAnyVersion(manifest)
          .filter(_ -> !manifest.id().name().isEmpty())
          .ifPresentOrElse(
              kind -> unread.put(manifest.id(), kind),
              () -> found.put(manifest.id(), Optional.empty()));
    }
    for (KubeObject listed : listManagedByHelm(unread)) {
      if (unread.remove(listed.id(), served.of(listed).orElseThrow())) {
        found.put(listed.id(), Optional.of(listed));
      }
    }
    Iterator<ApiResponse> responses =
        read(unread.entrySet().stream()
                .map(entry -> ApiRequest.get(entry.getValue().path(entry.getKey())))
                .toList())
            .iterator();
    for (ObjectId id : unread.keySet()) {
      ApiResponse response = responses.next();
      if (response.isSuccess() || response.isNotFound()) {
        found.put(
            id, Optional.of(response.body()).filter(_ -> response.isSuccess()).map(KubeObject::of));
      } else {
        unknown.put(id, failed(response + " " + response.message()));
      }
    }
    return new LiveObjects(found, unknown);
  }

  /** Only a shortcut: the objects that these lists do not return are then read one by one. */
  private List<KubeObject> listManagedByHelm(Map<ObjectId, ApiKind> objects)
      throws InterruptedException {
    Map<String, List<ApiKind>> byPath = new TreeMap<>();
    objects.forEach((id, kind) ->
        byPath.computeIfAbsent(kind.path(id.namespace()), _ -> new ArrayList<>()).add(kind));
    byPath.values().removeIf(kinds -> kinds.size() < LIST_THRESHOLD);
    Iterator<ApiResponse> responses =
        read(byPath.keySet().stream()
                .map(path ->
                    ApiRequest.get(path).with("labelSelector", "app.kubernetes.io/managed-by=Helm"))
                .toList())
            .iterator();
    List<KubeObject> listed = new ArrayList<>();
    byPath
        .values()
        .forEach(kinds -> listed.addAll(kinds.getFirst().itemsOf(responses.next().body())));
    return listed;
  }

  /**
   * The pods and the warning events in the namespaces of {@code objects}, as far as they can be
   * read.
   */
  public List<KubeObject> podsAndEvents(Collection<KubeObject> objects)
      throws InterruptedException {
    return read(
            objects.stream()
                .map(object -> object.id().namespace())
                .distinct()
                .filter(namespace -> !namespace.isEmpty())
                .flatMap(namespace ->
                    Stream.of(
                        ApiRequest.get(ApiKind.POD.path(namespace)),
                        ApiRequest.get(new ApiKind("v1", "Event", "events", true).path(namespace))
                            .with("fieldSelector", "type=Warning")))
                .toList())
        .stream()
        .flatMap(list -> KubeObject.itemsOf(list.body()).stream())
        .toList();
  }

  public JsonNode get(ApiRequest request) throws InterruptedException {
    return body(api.read(request));
  }

  /** The result of a query that must succeed. */
  JsonNode body(ApiResponse response) {
    if (!response.isSuccess()) {
      throw failed(response + " " + response.message());
    }
    return response.body();
  }

  /** Like {@link #read}, but throws if a request gets no response, which is not a rejection. */
  public List<ApiResponse> dryRun(List<ApiRequest> requests) throws InterruptedException {
    List<ApiResponse> responses = read(requests);
    for (ApiResponse response : responses) {
      if (response.status() == 0) {
        throw api.failure(response);
      }
    }
    return responses;
  }

  /** Sends queries, and returns their responses in the same order. */
  public List<ApiResponse> read(List<ApiRequest> requests) throws InterruptedException {
    return api.read(requests);
  }

  /** Sends requests under the master's step lock, for which it waits up to {@code timeout}. */
  public List<ApiResponse> write(List<ApiRequest> requests, Duration timeout)
      throws InterruptedException {
    return api.writeWhenIdle(requests, timeout);
  }

  private Failure failed(String why) {
    return new Failure.Failed(
        ChartError.ADDON_QUERY_FAILED,
        master.name().value(),
        "cannot inspect the add-ons: " + why.strip(),
        Message.of(
            "Run %s to check the API servers, then run the same command again.",
            mainstay("status")));
  }
}
