package dev.mainstay.bundle;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Mutable, thread-safe: tracks the progress and duration of each part while a bundle is created.
 */
public final class Parts {
  /** A report more often than this tells nobody anything. */
  private static final long REPORT_NANOS = Duration.ofMillis(200).toNanos();

  private final BundleProgress progress;
  private final List<Part> parts = new ArrayList<>();

  public Parts(BundleProgress progress) {
    this.progress = progress;
  }

  /** The work of one part. */
  @FunctionalInterface
  public interface Work<T> {
    public T run(Part part) throws IOException, InterruptedException;
  }

  /** Mutable: one part. */
  public final class Part {
    private final String name;
    private final long began = System.nanoTime();
    private long reported = began;
    private long done;
    private long total = BundleProgress.UNKNOWN;
    private Duration time = Duration.ZERO;

    private Part(String name) {
      this.name = name;
    }

    /** What the part will give, if that is known before. */
    public void expect(long bytes) {
      synchronized (Parts.this) {
        total = bytes;
      }
    }

    /** {@code bytes} more are there; negative when some have to be done again. */
    public void add(long bytes) {
      synchronized (Parts.this) {
        done += bytes;
        long now = System.nanoTime();
        if (now - reported >= REPORT_NANOS) {
          reported = now;
          progress.part(name, done, total, elapsed());
        }
      }
    }

    private Duration elapsed() {
      return Duration.ofNanos(System.nanoTime() - began);
    }
  }

  /** Runs {@code work} as the part {@code name}. */
  public <T> T run(String name, Work<T> work) throws IOException, InterruptedException {
    Part part;
    synchronized (this) {
      part = new Part(name);
      parts.add(part);
      progress.part(name, 0, BundleProgress.UNKNOWN, Duration.ZERO);
    }
    T result = work.run(part);
    synchronized (this) {
      part.time = part.elapsed();
      progress.part(name, part.done, part.done, part.time);
    }
    return result;
  }

  /** See {@link BundleProgress#note}. */
  public synchronized void note(String text) {
    progress.note(text);
  }

  /** Tells that all parts ended well. */
  public synchronized void finish() {
    progress.finished(
        parts.stream().map(part -> new PartTime(part.name, part.time, part.done)).toList());
  }
}
