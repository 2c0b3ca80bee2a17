package dev.mainstay.cli.terminal;

import dev.mainstay.engine.StopSignal;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Mutable: while it is open, Ctrl-C and SIGTERM request a stop, and the process does not exit until
 * it is closed.
 */
public final class OnInterrupt implements AutoCloseable {
  private final StopSignal stop;
  private final CountDownLatch ended = new CountDownLatch(1);

  /**
   * Begins to listen.
   *
   * @param stop what the work has to look at
   * @param saying tells the user
   * @param patience how long the process waits at the most
   */
  public OnInterrupt(StopSignal stop, Runnable saying, Duration patience) {
    this.stop = stop;
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> stopAndWait(saying, patience), "interrupt"));
  }

  private void stopAndWait(Runnable saying, Duration patience) {
    if (ended.getCount() == 0) {
      return;
    }
    stop.request();
    saying.run();
    try {
      boolean _ = ended.await(patience.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException killed) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    ended.countDown();
  }
}
