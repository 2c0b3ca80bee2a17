package dev.mainstay.features.volumes.placement;

import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.model.Quantity;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;

/** Computes the resources that pods request. */
final class Requests {
  private Requests() {}

  /**
   * The first resource of which {@code node} has too little for {@code pod}, beside {@code others}.
   */
  static Optional<String> missing(Pod pod, Node node, List<Pod> others) {
    Map<String, BigDecimal> used = new HashMap<>();
    others.forEach(
        other -> of(other).forEach((name, amount) -> used.merge(name, amount, BigDecimal::add)));
    return of(pod).entrySet().stream()
        .filter(request -> request.getValue().signum() > 0)
        .filter(request ->
            request
                    .getValue()
                    .add(used.getOrDefault(request.getKey(), BigDecimal.ZERO))
                    .compareTo(
                        amount(node.status().allocatable().getOrDefault(request.getKey(), "")))
                > 0)
        .map(Map.Entry::getKey)
        .findFirst();
  }

  private static Map<String, BigDecimal> of(Pod pod) {
    Map<String, BigDecimal> sum = new TreeMap<>(Map.of("pods", BigDecimal.ONE));
    Pod.Spec spec = pod.spec();
    spec.containers()
        .forEach(container -> merge(sum, container.resources().requests(), BigDecimal::add));
    for (Pod.Container container : spec.initContainers()) {
      // A sidecar keeps running.
      merge(
          sum,
          container.resources().requests(),
          container.restartPolicy().isEmpty() ? BigDecimal::max : BigDecimal::add);
    }
    merge(sum, spec.resources().requests(), (_, ofPod) -> ofPod);
    merge(sum, spec.overhead(), BigDecimal::add);
    return sum;
  }

  private static void merge(
      Map<String, BigDecimal> sum,
      Map<String, String> requests,
      BiFunction<BigDecimal, BigDecimal, BigDecimal> how) {
    requests.forEach((name, quantity) -> sum.merge(name, amount(quantity), how));
  }

  private static BigDecimal amount(String text) {
    return Quantity.parse(text)
        .map(Quantity::amount)
        .orElseGet(
            () -> text.matches("\\d{1,30}(e\\d{1,2})?") ? new BigDecimal(text) : BigDecimal.ZERO);
  }
}
