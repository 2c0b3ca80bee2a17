package dev.mainstay.cluster.nodes.labels;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponse;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.Failure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Changes the labels, annotations, taints and provider IDs of Nodes.
 *
 * @param arguments the changes in kubectl's syntax, as the plan shows them. Each one is {@code
 *     label|annotate|taint NODE KEY=VALUE|KEY- ... --} or {@code provider-id NODE ID --}
 */
public record ChangeLabels(List<String> arguments) implements RunnableAction {
  private static final int MAX_ATTEMPTS = 10;

  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    send(context.api("labeling nodes"));
    return true;
  }

  void send(KubeClient api) throws InterruptedException {
    for (Map.Entry<String, Map<String, List<String>>> node : byNodeAndVerb().entrySet()) {
      String path = ApiKind.NODE.path("", node.getKey());
      Map<String, List<String>> changes = node.getValue();
      // A cloud controller reads the ID as soon as the Node has its taint.
      for (String id : changes.getOrDefault("provider-id", List.of())) {
        setProviderId(api, path, id);
      }
      ObjectNode patch = JsonMapper.shared().createObjectNode();
      addPairs(patch, "/metadata/labels", changes.getOrDefault("label", List.of()));
      addPairs(patch, "/metadata/annotations", changes.getOrDefault("annotate", List.of()));
      List<String> taints = changes.getOrDefault("taint", List.of());
      if (!taints.isEmpty()) {
        sendWithTaints(api, path, patch, taints);
      } else if (!patch.isEmpty()) {
        api.change(List.of(ApiRequest.merge(path, patch)));
      }
    }
  }

  private Map<String, Map<String, List<String>>> byNodeAndVerb() {
    Map<String, Map<String, List<String>>> changes = new LinkedHashMap<>();
    List<String> rest = arguments;
    while (!rest.isEmpty()) {
      int end = rest.indexOf("--");
      changes
          .computeIfAbsent(rest.get(1), _ -> new LinkedHashMap<>())
          .computeIfAbsent(rest.getFirst(), _ -> new ArrayList<>())
          .addAll(rest.subList(2, end));
      rest = rest.subList(end + 1, rest.size());
    }
    return changes;
  }

  private static void setProviderId(KubeClient api, String path, String id)
      throws InterruptedException {
    ObjectNode patch = JsonMapper.shared().createObjectNode();
    patch.putObject("spec").put("providerID", id);
    try {
      api.change(List.of(ApiRequest.merge(path, patch)));
    } catch (Failure.Failed rejected) {
      // A cloud controller may have set its own ID since the plan was made. That ID is immutable.
      if (api.get(ApiRequest.get(path)).at("/spec/providerID").asString("").isEmpty()) {
        throw rejected;
      }
    }
  }

  private static void addPairs(ObjectNode patch, String pointer, List<String> changes) {
    for (String change : changes) {
      String[] pair = change.split("=", 2);
      if (pair.length == 2) {
        patch.withObject(pointer).put(pair[0], pair[1]);
      } else {
        patch.withObject(pointer).putNull(change.substring(0, change.length() - 1));
      }
    }
  }

  /** A patch replaces all taints, so it must not overwrite what a controller has just changed. */
  private static void sendWithTaints(
      KubeClient api, String path, ObjectNode patch, List<String> changes)
      throws InterruptedException {
    ApiResponse response;
    int attempts = 0;
    do {
      JsonNode node = api.get(ApiRequest.get(path));
      patch
          .withObject("/metadata")
          .put("resourceVersion", Fields.text(node, "/metadata/resourceVersion"));
      patch.putObject("spec").putArray("taints").addAll(taints(node, changes));
      response = api.write(ApiRequest.merge(path, patch));
      attempts++;
    } while (response.isConflict() && attempts < MAX_ATTEMPTS);
    api.require(response);
  }

  /** Each change is {@code KEY[=VALUE]:EFFECT} or {@code KEY[:EFFECT]-}. New taints come first. */
  private static List<JsonNode> taints(JsonNode node, List<String> changes) {
    List<JsonNode> added = new ArrayList<>();
    List<JsonNode> kept = new ArrayList<>(node.at("/spec/taints").values());
    for (String change : changes) {
      String[] parts = change.replaceFirst("-$", "").split(":", 2);
      String[] pair = parts[0].split("=", 2);
      for (List<JsonNode> taints : List.of(added, kept)) {
        taints.removeIf(taint ->
            taint.path("key").asString("").equals(pair[0])
                && (parts.length == 1 || taint.path("effect").asString("").equals(parts[1])));
      }
      if (!change.endsWith("-")) {
        added.add(
            JsonMapper.shared()
                .createObjectNode()
                .put("key", pair[0])
                .put("value", pair.length == 2 ? pair[1] : "")
                .put("effect", parts[1]));
      }
    }
    return Stream.concat(added.stream(), kept.stream()).toList();
  }
}
