package dev.mainstay.cluster.hosts.delivery;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.engine.Apply.Progress;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Mutable: periodically reports how much of a host's artifacts has arrived and how long the rest
 * will take.
 */
final class DeliveryProgress {
  private static final long MEGABYTE = 1_000_000;
  private static final Duration WORTH_SAYING = Duration.ofMinutes(1);
  private static final long SILENCE = Duration.ofSeconds(8).toNanos();

  private final LongSupplier nanos;
  private final Progress progress;
  private final long total;
  private final long began;
  private long told;
  private long toldAt;

  DeliveryProgress(List<Artifact> artifacts, LongSupplier nanos, Progress progress) {
    this.nanos = nanos;
    this.progress = progress;
    this.total = artifacts.stream().mapToLong(Artifact::size).sum();
    this.began = nanos.getAsLong();
    this.toldAt = began;
  }

  /** By now {@code done} bytes are there, counted unpacked. */
  void at(long done) {
    long now = nanos.getAsLong();
    if (done - told <= total / 20 && now - toldAt < SILENCE) {
      return;
    }
    told = done;
    toldAt = now;
    Duration left = Duration.ofNanos(Math.round((double) (now - began) * (total - done) / done));
    progress.at(
        "%d of %d MB%s"
            .formatted(
                done / MEGABYTE,
                total / MEGABYTE,
                left.compareTo(WORTH_SAYING) < 0
                    ? ""
                    : ", about %d min left".formatted(Math.ceilDiv(left.toSeconds(), 60))));
  }
}
