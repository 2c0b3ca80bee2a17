package dev.mainstay.features.volumes.placement;

import dev.mainstay.controller.api.Pod;
import dev.mainstay.model.Quantity;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongBinaryOperator;

/** Amounts by the name of their resource, in thousandths of its unit. */
public record Requests(Map<String, Long> amounts) {
  public static final Requests NONE = new Requests(Map.of());

  /** Sums of such amounts cannot overflow on one node. */
  private static final BigDecimal HIGHEST = BigDecimal.valueOf(Long.MAX_VALUE >> 2);

  /** The amounts of {@code quantities}. One that cannot be read is zero. */
  public static Requests of(Map<String, String> quantities) {
    Map<String, Long> amounts = new HashMap<>();
    quantities.forEach((name, text) -> amounts.put(name, amount(text)));
    return new Requests(amounts);
  }

  /**
   * What the scheduler reserves for {@code pod}. See
   * https://kubernetes.io/docs/concepts/workloads/pods/sidecar-containers/#resource-sharing-within-containers
   */
  public static Requests of(Pod pod) {
    Pod.Spec spec = pod.spec();
    Requests running = NONE;
    Requests starting = NONE;
    for (Pod.Container container : spec.initContainers()) {
      Requests withIt = running.plus(of(container.resources().requests()));
      starting = starting.max(withIt);
      running = container.restartPolicy().isEmpty() ? running : withIt;
    }
    for (Pod.Container container : spec.containers()) {
      running = running.plus(of(container.resources().requests()));
    }
    return running
        .max(starting)
        .merge(of(spec.resources().requests()), (_, ofPod) -> ofPod)
        .plus(of(spec.overhead()))
        .plus(new Requests(Map.of("pods", 1000L)));
  }

  public Requests plus(Requests other) {
    return merge(other, Long::sum);
  }

  public Requests minus(Requests other) {
    return merge(other, (own, less) -> own - less);
  }

  public Requests max(Requests other) {
    return merge(other, Math::max);
  }

  private Requests merge(Requests other, LongBinaryOperator how) {
    if (other.amounts.isEmpty()) {
      return this;
    }
    Map<String, Long> all = new HashMap<>(amounts);
    other.amounts.forEach((name, amount) -> all.put(name, how.applyAsLong(get(name), amount)));
    return new Requests(all);
  }

  public long get(String resource) {
    return amounts.getOrDefault(resource, 0L);
  }

  /**
   * The first resource of which {@code allocatable} has too little for these beside {@code used}.
   */
  Optional<String> missing(Requests used, Requests allocatable) {
    for (Map.Entry<String, Long> request : amounts.entrySet()) {
      String name = request.getKey();
      if (request.getValue() > 0 && request.getValue() + used.get(name) > allocatable.get(name)) {
        return Optional.of(name);
      }
    }
    return Optional.empty();
  }

  /** The highest part that these take of any resource in {@code allocatable}. */
  public double shareOf(Requests allocatable) {
    double share = 0;
    for (Map.Entry<String, Long> request : amounts.entrySet()) {
      share =
          Math.max(
              share, request.getValue() / (double) Math.max(1, allocatable.get(request.getKey())));
    }
    return share;
  }

  private static long amount(String text) {
    return Quantity.parse(text)
        .map(Quantity::amount)
        .orElseGet(
            () -> text.matches("\\d{1,30}(e\\d{1,2})?") ? new BigDecimal(text) : BigDecimal.ZERO)
        .movePointRight(3)
        .min(HIGHEST)
        .setScale(0, RoundingMode.CEILING)
        .longValue();
  }
}
