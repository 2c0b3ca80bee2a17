package dev.mainstay.cli.terminal;

import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Mutable: for a command that runs until Ctrl-C or SIGTERM. These signals are its normal end, so
 * the process exits with 0 and not with the number of the signal.
 */
public final class UntilStopped implements AutoCloseable {

  private static final Duration CLOSING = Duration.ofSeconds(15);

  private final Terminal terminal;
  private final CountDownLatch asked = new CountDownLatch(1);
  private final CountDownLatch ended = new CountDownLatch(1);
  private final Thread command;
  private final Duration closing;
  private boolean serving;
  private volatile OptionalInt code = OptionalInt.empty();

  public UntilStopped(Terminal terminal, Thread command) {
    this(terminal, command, CLOSING);
  }

  /** {@code closing} is how long the command may take to finish after a signal. */
  public UntilStopped(Terminal terminal, Thread command, Duration closing) {
    this.closing = closing;
    this.terminal = terminal;
    this.command = command;
    Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "interrupt"));
  }

  private void stop() {
    if (ended.getCount() == 0) {
      return;
    }
    synchronized (this) {
      asked.countDown();
      if (!serving) {
        command.interrupt();
      }
    }
    try {
      boolean inTime = ended.await(closing.toSeconds(), TimeUnit.SECONDS);
      if (inTime && code.isPresent()) {
        terminal.out().flush();
        terminal.err().flush();
        Runtime.getRuntime().halt(code.getAsInt()); // the only way for a hook to set the exit code
      }
    } catch (InterruptedException killed) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * From now on a signal only ends {@link #await}, and no longer interrupts the command.
   *
   * @throws InterruptedException if a signal has already arrived
   */
  public synchronized void serve() throws InterruptedException {
    if (isAsked()) {
      throw new InterruptedException();
    }
    serving = true;
  }

  public boolean isAsked() {
    return asked.getCount() == 0;
  }

  /** Waits for a signal; false if none arrived in time. */
  public boolean await(Duration most) throws InterruptedException {
    Duration longest = Duration.ofDays(36_500); // fits into a long of nanoseconds
    Duration time = most.compareTo(longest) < 0 ? most : longest;
    return asked.await(time.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** The exit code of a process that is stopped by a signal. */
  public void endWith(int exitCode) {
    code = OptionalInt.of(exitCode);
  }

  @Override
  public void close() {
    ended.countDown();
  }
}
