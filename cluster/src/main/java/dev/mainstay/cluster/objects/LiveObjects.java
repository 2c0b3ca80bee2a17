package dev.mainstay.cluster.objects;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The objects that a query found in the cluster.
 *
 * @param byId objects that are not namespaced have an empty namespace here
 */
public record LiveObjects(Map<ObjectId, KubeObject> byId) {
  public LiveObjects {
    byId = Map.copyOf(byId);
  }

  /** Reads kubectl's output: nothing, one object, or a list. */
  public static LiveObjects parse(String json) {
    JsonNode answer = JsonMapper.shared().readTree(json);
    List<KubeObject> objects =
        answer.path("kind").asString("").equals("List") || !answer.isObject()
            ? KubeObject.itemsOf(answer)
            : List.of(KubeObject.of(answer, "", ""));
    return new LiveObjects(
        objects.stream()
            .collect(Collectors.toMap(KubeObject::id, object -> object, (first, _) -> first)));
  }

  /** The live counterpart of an object in a manifest. */
  public Optional<KubeObject> find(KubeObject manifest) {
    return Optional.ofNullable(byId.get(manifest.id()))
        .or(() -> Optional.ofNullable(byId.get(manifest.id().in(""))));
  }
}
