package dev.mainstay.e2e;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;

/** Mutable: requests a page from this machine ten times per second, without retries. */
final class Visitor {
  /**
   * What the visitor saw. {@code longestOutage} is the longest time between two correct responses.
   */
  record Tally(int sent, List<String> failures, Duration longestOutage) {}

  private final AtomicBoolean isStopped = new AtomicBoolean();
  private final FutureTask<Tally> tally;

  Visitor(String address, String expected) {
    tally = new FutureTask<>(() -> visit(address, expected));
    Thread.startVirtualThread(tally);
  }

  private Tally visit(String address, String expected) throws InterruptedException {
    List<String> failures = new ArrayList<>();
    int sent = 0;
    long lastGood = System.nanoTime();
    long longest = 0;
    while (!isStopped.get()) {
      String body = WebApp.get(address, "/");
      sent++;
      longest = Math.max(longest, System.nanoTime() - lastGood);
      if (body.equals(expected)) {
        lastGood = System.nanoTime();
      } else {
        failures.add(body);
      }
      Thread.sleep(100);
    }
    return new Tally(sent, failures, Duration.ofNanos(longest));
  }

  Tally stop(String occasion) throws ExecutionException, InterruptedException {
    isStopped.set(true);
    Tally result = tally.get();
    System.out.printf(
        "e2e: %s: %d of %d requests failed, longest outage %d ms%n",
        occasion, result.failures().size(), result.sent(), result.longestOutage().toMillis());
    return result;
  }
}
