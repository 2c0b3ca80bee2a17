package dev.mainstay.features.autopilot.scaling;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.logbook.LogbookStore;
import dev.mainstay.features.volumes.placement.Requests;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * What autopilot has learned from the nodes that it has removed. It is stored in a ConfigMap.
 * Without it, a group at zero grows by a single node first.
 *
 * @param shapes by {@link Group#shapeKey}
 * @param ignored until when some pods get no node, by {@link Demand#key}
 */
public record Memory(Map<String, Shape> shapes, Map<String, Instant> ignored) {
  static final Memory NONE = new Memory(Map.of(), Map.of());
  static final String NAME = "mainstay-scaling";
  static final ApiRequest LIST =
      ApiRequest.get(ApiKind.CONFIG_MAP.path("kube-system"))
          .with("fieldSelector", "metadata.name=" + NAME);

  private static final String KEY = "memory.json";

  /** What a new node of one type has, apart from the settings of its group. */
  public record Shape(Map<String, String> labels, Requests allocatable) {}

  /** A damaged ConfigMap counts as none. */
  static Memory of(List<JsonNode> configMaps) {
    return configMaps.stream()
        .findFirst()
        .flatMap(one -> LogbookStore.parse(one.path("data").path(KEY).asString(""), Memory.class))
        .orElse(NONE);
  }

  /** The request that stores it. */
  public ApiRequest store() {
    ObjectNode object = ApiKind.CONFIG_MAP.named("kube-system", NAME).tree().deepCopy().asObject();
    object.putObject("data").put(KEY, JsonMapper.shared().writeValueAsString(this));
    return ApiRequest.patch(
            ApiKind.CONFIG_MAP.path("kube-system", NAME), "apply-patch+yaml", object)
        .with("fieldManager", "mainstay")
        .with("force", "true");
  }
}
