package dev.mainstay.endpoint;

import dev.mainstay.ssh.Channel;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Adds a timeout to a connection attempt that has none of its own. */
final class OpenTimeout {
  private OpenTimeout() {}

  /**
   * What {@code opening} opens. After {@code deadline} it goes on in the background, and a
   * connection that it still opens is closed.
   */
  static Channel call(Duration deadline, Callable<Channel> opening)
      throws IOException, InterruptedException {
    CompletableFuture<Channel> opened = new CompletableFuture<>();
    Thread.ofVirtual()
        .name("open")
        .start(() -> {
          try {
            Channel channel = opening.call();
            if (!opened.complete(channel)) {
              channel.close();
            }
          } catch (Exception failed) {
            opened.completeExceptionally(failed);
          }
        });
    try {
      try {
        return opened.get(deadline.toNanos(), TimeUnit.NANOSECONDS);
      } catch (TimeoutException late) {
        // does nothing where it was opened at the last moment: then that connection is used
        opened.completeExceptionally(
            new IOException("cannot connect within " + deadline.toMillis() + " ms"));
        return opened.get();
      }
    } catch (InterruptedException stopped) {
      if (!opened.completeExceptionally(stopped) && opened.state() == Future.State.SUCCESS) {
        opened.resultNow().close();
      }
      throw stopped;
    } catch (ExecutionException failed) {
      switch (failed.getCause()) {
        case RuntimeException cause -> throw cause;
        case IOException cause -> throw cause;
        case null, default -> throw new IOException(failed.getCause());
      }
    }
  }
}
