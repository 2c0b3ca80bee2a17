package dev.mainstay.features.volumes.placement;

import dev.mainstay.model.Quantity;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import tools.jackson.databind.JsonNode;

/** Computes the resources that pods request. */
final class Requests {
  private Requests() {}

  /**
   * The first resource of which {@code node} has too little for {@code pod}, beside {@code others}.
   */
  static Optional<String> missing(JsonNode pod, JsonNode node, List<JsonNode> others) {
    Map<String, BigDecimal> used = new HashMap<>();
    others.forEach(
        other -> of(other).forEach((name, amount) -> used.merge(name, amount, BigDecimal::add)));
    return of(pod).entrySet().stream()
        .filter(request -> request.getValue().signum() > 0)
        .filter(request ->
            request
                    .getValue()
                    .add(used.getOrDefault(request.getKey(), BigDecimal.ZERO))
                    .compareTo(amount(node.at("/status/allocatable").path(request.getKey())))
                > 0)
        .map(Map.Entry::getKey)
        .findFirst();
  }

  private static Map<String, BigDecimal> of(JsonNode pod) {
    Map<String, BigDecimal> sum = new TreeMap<>(Map.of("pods", BigDecimal.ONE));
    JsonNode spec = pod.path("spec");
    spec.path("containers")
        .forEach(container -> merge(sum, container.at("/resources/requests"), BigDecimal::add));
    for (JsonNode container : spec.path("initContainers")) {
      // A sidecar keeps running.
      merge(
          sum,
          container.at("/resources/requests"),
          container.has("restartPolicy") ? BigDecimal::add : BigDecimal::max);
    }
    merge(sum, spec.at("/resources/requests"), (_, ofPod) -> ofPod);
    merge(sum, spec.path("overhead"), BigDecimal::add);
    return sum;
  }

  private static void merge(
      Map<String, BigDecimal> sum,
      JsonNode requests,
      BiFunction<BigDecimal, BigDecimal, BigDecimal> how) {
    requests.forEachEntry((name, quantity) -> sum.merge(name, amount(quantity), how));
  }

  private static BigDecimal amount(JsonNode quantity) {
    String text = quantity.asString("");
    return Quantity.parse(text)
        .map(Quantity::amount)
        .orElseGet(
            () -> text.matches("\\d{1,30}(e\\d{1,2})?") ? new BigDecimal(text) : BigDecimal.ZERO);
  }
}
