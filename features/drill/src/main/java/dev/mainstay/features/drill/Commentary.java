package dev.mainstay.features.drill;

import dev.mainstay.features.drill.RunDrill.Listener;
import dev.mainstay.features.drill.RunDrill.View;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Mutable: reports events to a listener, and sends it the current measurements several times a
 * second, even while the drill waits.
 */
final class Commentary implements AutoCloseable {
  private static final Duration TICK = Duration.ofMillis(250);

  private final Listener listener;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread thread;

  /** Starts reporting. {@code views} returns one view for each node at a given time. */
  Commentary(Listener listener, Stopwatch stopwatch, Function<Duration, List<View>> views) {
    this.listener = listener;
    this.thread = Thread.ofVirtual().name("commentary").start(() -> run(stopwatch, views));
  }

  private void run(Stopwatch stopwatch, Function<Duration, List<View>> views) {
    try {
      do {
        Duration now = stopwatch.now();
        looks(now, views.apply(now));
      } while (!closed.await(TICK.toMillis(), TimeUnit.MILLISECONDS));
    } catch (InterruptedException stopped) {
      // nobody listens any more
    }
  }

  private synchronized void looks(Duration at, List<View> views) {
    listener.looks(at, views);
  }

  synchronized void happened(Duration at, String what) {
    listener.happened(at, what);
  }

  @Override
  public void close() {
    closed.countDown();
    try {
      thread.join();
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }
}
