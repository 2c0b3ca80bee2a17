package dev.mainstay.bundle.make;

import dev.mainstay.bundle.go.GoComponent;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Mutable and thread-safe: reports the progress of a build twice a minute. It estimates the
 * remaining time from the speed at which this machine has compiled packages so far.
 */
final class BuildEstimate {
  private static final long INTERVAL = Duration.ofSeconds(30).toNanos();
  private static final double MINUTE = Duration.ofMinutes(1).toNanos();
  private static final double TOTAL =
      Stream.of(GoComponent.values()).mapToInt(component -> cost(component).seconds()).sum();

  private final LongSupplier nanos;
  private final Consumer<String> notes;
  private final long start;
  private long reported;

  // These three are in the seconds of a Cost.
  private double ofFinishedComponents;
  private double ofCurrentComponent;
  private double compiled;

  /** What a component takes with empty caches on two cores, after the components before it. */
  private record Cost(int packages, int seconds) {}

  BuildEstimate(LongSupplier nanos, Consumer<String> notes) {
    this.nanos = nanos;
    this.notes = notes;
    this.start = nanos.getAsLong();
    this.reported = start;
  }

  private static Cost cost(GoComponent component) {
    return switch (component) {
      case CNI_PLUGINS -> new Cost(250, 30);
      case CNI_FLANNEL -> new Cost(10, 2);
      case CRICTL -> new Cost(600, 80);
      case ETCD -> new Cost(500, 50);
      case CONTAINERD -> new Cost(800, 75);
      case FLANNEL -> new Cost(400, 55);
      case RUNC -> new Cost(100, 15);
      case COREDNS -> new Cost(800, 80);
      case KUBERNETES -> new Cost(2300, 350);
    };
  }

  /** The compiler has started another package of {@code component}. */
  synchronized void compiling(GoComponent component) {
    Cost cost = cost(component);
    double step = (double) cost.seconds() / cost.packages();
    compiled += step;
    ofCurrentComponent = Math.min(ofCurrentComponent + step, cost.seconds());
    long now = nanos.getAsLong();
    if (now - reported >= INTERVAL) {
      reported = now;
      double done = ofFinishedComponents + ofCurrentComponent;
      double minutes = (TOTAL - done) / compiled * (now - start) / MINUTE;
      String share = Math.min(99, (int) (100 * done / TOTAL)) + "% compiled";
      // Until then, most of the time was spent on downloads or on linking cached packages.
      boolean isSpeedKnown = compiled > TOTAL / 20;
      notes.accept(
          isSpeedKnown
              ? share + ", about " + Math.max(1, Math.round(minutes)) + " min left"
              : share);
    }
  }

  synchronized void finished(GoComponent component) {
    ofFinishedComponents += cost(component).seconds();
    ofCurrentComponent = 0;
  }
}
