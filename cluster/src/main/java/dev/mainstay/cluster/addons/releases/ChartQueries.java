package dev.mainstay.cluster.addons.releases;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.addons.objects.ApiKind;
import dev.mainstay.cluster.addons.objects.ApiKinds;
import dev.mainstay.cluster.addons.objects.ApiRequest;
import dev.mainstay.cluster.addons.objects.ApiResponse;
import dev.mainstay.cluster.addons.objects.KubeObject;
import dev.mainstay.cluster.addons.objects.LiveObjects;
import dev.mainstay.cluster.addons.objects.ObjectId;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.Secret;
import dev.mainstay.ssh.Stdin;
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
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/** Reaches the Kubernetes API through one master. A query that fails never yields a result. */
public final class ChartQueries {
  /**
   * From this number of objects of one kind in a namespace, one list is faster than single reads.
   */
  private static final int LIST_THRESHOLD = 4;

  private final RemoteScripts remote;
  private final NodeSpec master;
  private final Duration deadline;

  public ChartQueries(RemoteScripts remote, NodeSpec master) {
    this(remote, master, Duration.ofMinutes(5));
  }

  /** {@code deadline} applies to each batch of requests. */
  public ChartQueries(RemoteScripts remote, NodeSpec master, Duration deadline) {
    this.deadline = deadline;
    this.remote = remote;
    this.master = master;
  }

  /** The releases that Mainstay installed. */
  public List<Release> releases() throws InterruptedException {
    JsonNode list = json(check(remote.look(master, "addons/releases/list", List.of(), deadline)));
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
                        ApiRequest.get(new ApiKind("v1", "Pod", "pods", true).path(namespace)),
                        ApiRequest.get(new ApiKind("v1", "Event", "events", true).path(namespace))
                            .with("fieldSelector", "type=Warning")))
                .toList())
        .stream()
        .flatMap(list -> KubeObject.itemsOf(list.body()).stream())
        .toList();
  }

  public JsonNode get(ApiRequest request) throws InterruptedException {
    return body(read(List.of(request)).getFirst());
  }

  /** The result of a query that must succeed. */
  JsonNode body(ApiResponse response) {
    if (!response.isSuccess()) {
      throw failed(response + " " + response.message());
    }
    return response.body();
  }

  /** Sends queries and dry runs. Returns their responses in the same order. */
  public List<ApiResponse> read(List<ApiRequest> requests) throws InterruptedException {
    return send(
        requests,
        (digest, input) ->
            remote.look(master, "addons/releases/read", List.of(digest), input, deadline));
  }

  /** Sends requests under the master's step lock, for which it waits up to {@code timeout}. */
  public List<ApiResponse> write(List<ApiRequest> requests, Duration timeout)
      throws InterruptedException {
    return send(
        requests,
        (digest, input) ->
            remote.tryRun(
                master,
                "addons/releases/write",
                List.of(digest, String.valueOf(timeout.toSeconds())),
                input,
                deadline.plus(timeout)));
  }

  private interface Script {
    Output run(String digest, Stdin input) throws InterruptedException;
  }

  private List<ApiResponse> send(List<ApiRequest> requests, Script script)
      throws InterruptedException {
    if (requests.isEmpty()) {
      return List.of();
    }
    // The digest of the input is on a command line, and must not allow guessing a secret.
    String input =
        requests.stream()
            .map(request ->
                String.join(
                    "\t", request.method(), request.path(), request.header(), request.body()))
            .collect(Collectors.joining("\n", UUID.randomUUID() + "\n", "\n"));
    String output = check(script.run(HostFile.sha256(input), Stdin.of(Secret.of(input))));
    List<ApiResponse> responses = new ArrayList<>();
    StringBuilder body = new StringBuilder();
    for (String line : output.split("\n", -1)) {
      if (line.startsWith("--") && line.matches("--\\d{3}") && responses.size() < requests.size()) {
        responses.add(
            new ApiResponse(
                requests.get(responses.size()),
                Integer.parseInt(line.substring(2)),
                json(body.toString())));
        body.setLength(0);
      } else {
        body.append(line);
      }
    }
    if (responses.size() < requests.size()) {
      throw failed("the responses of the API server are incomplete");
    }
    return responses;
  }

  private static JsonNode json(String text) {
    try {
      return JsonMapper.shared().readTree(text);
    } catch (JacksonException notJson) {
      return MissingNode.getInstance();
    }
  }

  /** A failure never quotes standard output, which contains Secrets. */
  private String check(Output output) {
    if (!output.isSuccess()) {
      throw failed(
          RemoteScripts.message(
              new Output(output.exit(), "exit status " + output.exit(), output.stderr()), 3));
    }
    return output.stdout();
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
