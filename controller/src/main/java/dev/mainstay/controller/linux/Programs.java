package dev.mainstay.controller.linux;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs programs of the host. */
public final class Programs {
  private static final Duration POLL = Duration.ofMillis(100);

  private Programs() {}

  /** Observes a running program. */
  public interface Watch {
    /** Is called several times a second. If it throws, the program is killed. */
    void check();

    /** Receives each line of the error output, on another thread. */
    default void read(String line) {}
  }

  /** The exit status and both outputs of a program. */
  public record Result(int status, String output, String errors) {}

  /**
   * Writes the standard input of a program. If it throws, the program is killed before it sees the
   * end.
   */
  public interface Input {
    void writeTo(OutputStream in) throws IOException;
  }

  /**
   * Throws {@link IllegalStateException} if the program cannot start, or exceeds {@code timeout}.
   */
  public static Result run(Duration timeout, String input, String... command) {
    return run(timeout, in -> in.write(input.getBytes(UTF_8)), command);
  }

  /** The same with a stream. The result of a program that fails early takes precedence. */
  public static Result run(Duration timeout, Input input, String... command) {
    return run(timeout, input, new ProcessBuilder(command), () -> {});
  }

  /** The same with a {@code watch}, which can end the program early. */
  public static Result run(Duration timeout, Input input, ProcessBuilder program, Watch watch) {
    List<String> command = program.command();
    long start = System.nanoTime();
    Process process = start(program);
    try {
      Future<byte[]> output = inBackground(() -> readAll(process.getInputStream()));
      Future<byte[]> errors = inBackground(() -> readLines(process.getErrorStream(), watch));
      Future<Boolean> writer = inBackground(() -> write(input, process));
      while (!process.waitFor(timeout.compareTo(POLL) < 0 ? timeout : POLL)) {
        if (System.nanoTime() - start >= timeout.toNanos()) {
          throw new TimeoutException();
        }
        watch.check();
      }
      if (!writer.get(5, TimeUnit.SECONDS) && process.exitValue() == 0) {
        throw new IOException("it did not read its input");
      }
      return new Result(
          process.exitValue(),
          new String(output.get(5, TimeUnit.SECONDS), UTF_8),
          new String(errors.get(5, TimeUnit.SECONDS), UTF_8));
    } catch (TimeoutException late) {
      throw new IllegalStateException(
          command.getFirst() + " did not finish within " + timeout.toSeconds() + " s", late);
    } catch (IOException | ExecutionException failed) {
      if (failed.getCause() instanceof IllegalStateException ofInput) {
        throw ofInput;
      }
      throw new IllegalStateException(
          "cannot run " + command.getFirst() + ": " + failed.getMessage(), failed);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(command.getFirst() + " was interrupted", interrupted);
    } finally {
      if (process.isAlive()) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
      }
    }
  }

  /** The standard output. Also throws if the exit status is not 0. */
  public static String output(Duration timeout, String input, String... command) {
    Result result = run(timeout, input, command);
    if (result.status() != 0) {
      throw new IllegalStateException(
          command[0] + " exited with status " + result.status() + ": " + result.errors());
    }
    return result.output();
  }

  /** False if the pipe broke. */
  private static boolean write(Input input, Process process) {
    try {
      input.writeTo(process.getOutputStream());
      process.getOutputStream().close();
      return true;
    } catch (IOException broken) {
      process.toHandle().destroyForcibly();
      return false;
    } catch (RuntimeException failed) {
      process.toHandle().destroyForcibly();
      throw failed;
    }
  }

  static Process start(ProcessBuilder program) {
    try {
      return program.start();
    } catch (IOException failed) {
      throw new IllegalStateException(failed.getMessage(), failed);
    }
  }

  private static byte[] readLines(InputStream stream, Watch watch) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    try (stream) {
      for (int next; (next = stream.read()) >= 0; ) {
        all.write(next);
        if (next == '\n') {
          watch.read(line.toString(UTF_8));
          line.reset();
        } else {
          line.write(next);
        }
      }
    }
    return all.toByteArray();
  }

  private static byte[] readAll(InputStream stream) throws IOException {
    try (stream) {
      return stream.readAllBytes();
    }
  }

  /** Uses a platform thread, because a process's streams block the carrier of a virtual thread. */
  private static <T> Future<T> inBackground(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    Thread.ofPlatform().daemon().start(task);
    return task;
  }
}
