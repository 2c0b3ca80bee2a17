package dev.mainstay.cluster.hosts.delivery;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Mutable and thread-safe: measures the combined upload speed to all hosts during one run.
 * Artifacts are compressed only on a slow link, because on a fast one compressing takes longer than
 * sending.
 */
final class Line {
  /** Bytes a second: what one processor compresses and hosts unpack is not much more. */
  private static final long SLOW = 15_000_000;

  /** Bytes a second for each host: with less, all that it needs takes longer than a relay. */
  private static final long SLOW_SHARE = 8_000_000;

  /** Beyond, the line is the hosts' own network, through which a relay would send as much. */
  private static final long NEVER_SLOW = 50_000_000;

  /** What lies in buffers on the way says nothing of the line. */
  private static final long BUFFERED = 4_000_000;

  /** The fastest burst shows what the link can carry, without the pauses between files. */
  private static final long BURST = 4 * BUFFERED;

  private static final long LONG_ENOUGH = Duration.ofMillis(500).toNanos();

  /** Bytes a second that even a new JVM on a small machine exceeds. */
  private static final long CLEARLY_SLOW = 5_000_000;

  /** After this many bytes, the JVM has compiled its ciphers. */
  private static final long WARM = 100_000_000;

  private final LongSupplier nanos;
  private final boolean isMeasured;
  private long slow = SLOW;
  private int senders;
  private long began;
  private long sent;
  private long total;
  private long burstBegan;
  private long burst;
  private boolean isFast;
  private boolean isSlow;

  /**
   * @param nanos a clock such as {@link System#nanoTime()}
   */
  Line(LongSupplier nanos) {
    this(nanos, true);
  }

  private Line(LongSupplier nanos, boolean isMeasured) {
    this.nanos = nanos;
    this.isMeasured = isMeasured;
    this.isSlow = !isMeasured;
  }

  /** One that counts as slow however fast it is. */
  static Line slow(LongSupplier nanos) {
    return new Line(nanos, false);
  }

  /** It was slow in the run before, and counts so until it is measured. */
  synchronized void wasSlow() {
    total = WARM;
    isSlow = true;
  }

  /** It would have to carry the same to {@code hosts} hosts, which could get it from each other. */
  synchronized void isSharedBy(int hosts) {
    slow = Math.clamp(SLOW_SHARE * hosts, SLOW, NEVER_SLOW);
  }

  long nanos() {
    return nanos.getAsLong();
  }

  /** One more host is being sent to: what was measured before had another share. */
  synchronized void begin() {
    senders++;
    restart();
  }

  synchronized void end() {
    senders--;
    restart();
  }

  /** Starts a new measurement, because the sender has paused. */
  synchronized void restart() {
    sent = 0;
    began = nanos();
  }

  synchronized void sent(long bytes) {
    long before = sent;
    sent += bytes;
    total += bytes;
    long buffered = BUFFERED * senders;
    // Hosts that are busy with the artifacts do not make the link slower.
    if (!isMeasured || isFast || sent < buffered) {
      return;
    }
    long now = nanos();
    if (before < buffered) {
      began = now;
      sent = buffered;
      burstBegan = now;
      burst = 0;
      return;
    }
    burst += bytes;
    if (burst >= BURST * senders) {
      isFast = burst * 1e9 / Math.max(1, now - burstBegan) >= slow;
      burstBegan = now;
      burst = 0;
    }
    boolean isClearlySlow =
        now - began >= LONG_ENOUGH && (sent - buffered) * 1e9 / (now - began) < CLEARLY_SLOW;
    if (isFast || now - began >= LONG_ENOUGH) {
      isSlow = !isFast && (isClearlySlow || total >= WARM);
    }
  }

  /** False also while nothing is known yet. */
  synchronized boolean isSlow() {
    return isSlow;
  }

  /** False also while nothing is known yet. */
  synchronized boolean isFast() {
    return isFast;
  }
}
