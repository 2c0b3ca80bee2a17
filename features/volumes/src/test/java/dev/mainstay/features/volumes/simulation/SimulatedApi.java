package dev.mainstay.features.volumes.simulation;

import static dev.mainstay.features.volumes.VolumeObjects.node;
import static dev.mainstay.features.volumes.VolumeObjects.yaml;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.fixture.FakeApi;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.features.volumes.PersistentVolumes;
import dev.mainstay.features.volumes.Transfer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Mutable: the objects in etcd, and the requests that concern volumes. */
public final class SimulatedApi {
  /** By resource and then by name. All namespaced objects of one resource share a namespace. */
  private Map<String, Map<String, ObjectNode>> objects = new TreeMap<>();

  /** Whether a quota forbids new claims, and whether it even rejects a dry run. */
  boolean rejectsClaims;

  boolean rejectsDryRuns;

  /** The Nodes whose kubelets do not respond. */
  Predicate<String> isDown = _ -> false;

  private final LongSupplier now;
  private int uids;

  SimulatedApi(LongSupplier now, List<String> nodes) {
    this.now = now;
    nodes.forEach(name -> all("nodes").put(name, node(name, "", "")));
    all("storageclasses")
        .put(
            "local-path",
            yaml(
                "{metadata: {name: local-path}, provisioner: rancher.io/local-path, reclaimPolicy:"
                    + " Delete}"));
    for (String name : List.of("shop", "local-path-storage")) {
      all("namespaces")
          .put(
              name,
              yaml(
                  "metadata: {name: %s, labels: {pod-security.kubernetes.io/enforce: privileged}}",
                  name));
    }
  }

  Map<String, ObjectNode> all(String resource) {
    return objects.computeIfAbsent(resource, _ -> new TreeMap<>());
  }

  Map<String, ObjectNode> volumes() {
    return all("persistentvolumes");
  }

  Map<String, ObjectNode> claims() {
    return all("persistentvolumeclaims");
  }

  /** The records of transfers. */
  List<Transfer> transfers() {
    return Transfer.parse(List.copyOf(all("configmaps").values()));
  }

  public Map<String, Map<String, ObjectNode>> backUp() {
    return copy(objects);
  }

  public void restore(Map<String, Map<String, ObjectNode>> backup) {
    objects = copy(backup);
  }

  private static Map<String, Map<String, ObjectNode>> copy(
      Map<String, Map<String, ObjectNode>> from) {
    Map<String, Map<String, ObjectNode>> copy = new TreeMap<>();
    from.forEach((resource, byName) ->
        byName.forEach((name, object) ->
            copy.computeIfAbsent(resource, _ -> new TreeMap<>()).put(name, object.deepCopy())));
    return copy;
  }

  ObjectNode create(String resource, ObjectNode object) {
    object
        .withObject("/metadata")
        .put("uid", "%08x".formatted(++uids))
        .put("creationTimestamp", Instant.ofEpochSecond(now.getAsLong()).toString());
    all(resource).put(Fields.text(object, "/metadata/name"), object);
    return object;
  }

  /** What {@code api/read} and {@code api/write} print. */
  String respond(String input) {
    return FakeApi.requests(input).stream().map(this::respond).collect(Collectors.joining());
  }

  private String respond(ApiRequest request) {
    String[] path =
        request
            .toString()
            .replaceFirst("^\\w+ /(api|apis/[^/]+)/v1/(namespaces/[^/]+/)?", "")
            .split("/", -1);
    Map<String, ObjectNode> all = all(path[0]);
    JsonNode body = JsonMapper.shared().readTree(request.body());
    boolean isDryRun = request.path().contains("dryRun");
    if (path.length == 1) {
      return request.method().equals("GET")
          ? response(200, JsonMapper.shared().valueToTree(Map.of("items", all.values())))
          : post(path[0], (ObjectNode) body, isDryRun);
    }
    if (request.path().endsWith("/proxy/healthz") && isDown.test(path[1])) {
      return response(503, yaml("{}"));
    }
    if (path[1].equals("local-path-config")) {
      return response(
          200,
          yaml(
              "data: {config.json: '{\"nodePathMap\": [{\"paths\": [\"%s\"]}]}'}",
              SimulatedDisk.PARENT));
    }
    if (request.header().contains("apply-patch")) {
      all.put(path[1], (ObjectNode) body);
    }
    ObjectNode object = all.get(path[1]);
    if (object == null) {
      return response(404, yaml("{}"));
    }
    if (request.header().contains("merge-patch")) {
      merge(object, body);
      if (Fields.isTerminating(object) && body.path("metadata").has("finalizers")) {
        all.remove(path[1]);
      }
    } else if (request.method().equals("DELETE") && path[0].equals("persistentvolumes")) {
      assertThat(PersistentVolumes.reclaimPolicy(new LocalVolume(object)))
          .as("the policy of a volume that Mainstay deletes")
          .isEqualTo("Retain");
      object.withObject("/metadata").put("deletionTimestamp", "now");
    } else if (request.method().equals("DELETE")
        || (request.method().equals("POST") && !isDryRun)) {
      all.remove(path[1]);
    }
    return response(200, object);
  }

  private String post(String resource, ObjectNode body, boolean isDryRun) {
    if (resource.equals("persistentvolumeclaims")) {
      if (isDryRun ? rejectsDryRuns : rejectsClaims) {
        return response(403, yaml("message: exceeded quota"));
      }
      body.withObject("/metadata").put("namespace", "shop");
    } else {
      assertThat(PersistentVolumes.startsEmpty(new LocalVolume(body)))
          .as("whether a new volume can start empty")
          .isFalse();
    }
    return all(resource).containsKey(Fields.text(body, "/metadata/name"))
        ? response(409, body)
        : response(201, isDryRun ? body : create(resource, body));
  }

  private static void merge(ObjectNode object, JsonNode patch) {
    patch.forEachEntry((key, value) -> {
      if (value.isObject()) {
        merge(object.withObjectProperty(key), value);
      } else if (value.isNull()) {
        object.remove(key);
      } else {
        object.set(key, value);
      }
    });
  }

  private static String response(int status, JsonNode body) {
    return body + "\n--" + status + "\n";
  }
}
