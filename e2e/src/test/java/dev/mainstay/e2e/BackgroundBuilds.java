package dev.mainstay.e2e;

import dev.mainstay.e2e.Program.Result;
import dev.mainstay.e2e.Program.Running;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Builds the bundles that the last test classes need, using idle CPU time while the first ones run.
 * A test that needs a bundle still asks for it, and either finds it or waits for this build.
 */
final class BackgroundBuilds implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofHours(1);

  /** Nothing before a run has begun them. */
  private static final AtomicReference<@Nullable CompletableFuture<Void>> FINISHED =
      new AtomicReference<>();

  private @Nullable Running running;
  private boolean closed;

  BackgroundBuilds(Program today) {
    CompletableFuture<Void> finished = new CompletableFuture<>();
    FINISHED.set(finished);
    Thread.ofPlatform()
        .daemon()
        .name("builds")
        .start(() -> {
          try {
            run(today, "bundle", "build", "--kubernetes", UpgradeE2E.NEXT);
            run(FirstRelease.program(), "bundle", "build");
          } catch (RuntimeException | AssertionError failed) {
            // GrowE2E finds it out
            System.out.println("e2e: in the background: " + failed);
          } finally {
            finished.complete(null);
          }
        });
  }

  /**
   * Waits for these builds, and for the checks that ./check runs in parallel. Neither has to
   * succeed.
   */
  static void awaitIdleMachine() {
    Optional.ofNullable(FINISHED.get()).ifPresent(CompletableFuture::join);
    Optional.ofNullable(System.getenv("MAINSTAY_OTHER_CHECKS"))
        .map(Long::parseLong)
        .flatMap(ProcessHandle::of)
        // the ID of a finished process may have been reused
        .filter(checks -> checks.info().commandLine().orElse("").endsWith("/check --fast"))
        .ifPresent(checks -> checks.onExit().join());
  }

  private void run(Program program, String... arguments) {
    Running started;
    synchronized (this) {
      if (closed) {
        throw new IllegalStateException("nobody waits for it any more");
      }
      started = program.whenIdle().start(arguments);
      running = started;
    }
    Result result = started.await(LIMIT);
    System.out.println("e2e: in the background: " + result);
  }

  /** Ends what nobody waits for any more, with the compilers that it started. */
  @Override
  public synchronized void close() {
    closed = true;
    if (running != null) {
      running.process().descendants().forEach(ProcessHandle::destroyForcibly);
      running.process().destroyForcibly();
    }
  }
}
