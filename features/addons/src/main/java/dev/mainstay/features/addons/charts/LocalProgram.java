package dev.mainstay.features.addons.charts;

import dev.mainstay.features.addons.releases.HelmOutput;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs Helm or Kustomize on the control machine, with limits on its time and its output. */
final class LocalProgram {
  private static final Duration DEADLINE = Duration.ofMinutes(2);
  private static final int MAX_OUTPUT = 128 << 20;

  /** The program has reported an error, which may quote secrets. */
  static final class Failed extends Exception {
    private Failed(String message) {
      super(message);
    }
  }

  private LocalProgram() {}

  /** Returns the standard output. */
  static String run(ProcessBuilder builder, String input)
      throws IOException, InterruptedException, Failed {
    Process process = builder.start();
    try (ExecutorService streams = Executors.newVirtualThreadPerTaskExecutor()) {
      try {
        Future<byte[]> output = streams.submit(() -> read(process.getInputStream()));
        Future<byte[]> errors = streams.submit(() -> read(process.getErrorStream()));
        // The program may fail before it reads its input. Its own message then says why.
        var _ =
            streams.submit(() -> {
              try (OutputStream in = process.getOutputStream()) {
                in.write(input.getBytes(StandardCharsets.UTF_8));
              }
              return true;
            });
        if (!process.waitFor(DEADLINE)) {
          throw new Failed(
              "the program did not finish within " + DEADLINE.toMinutes() + " minutes");
        }
        if (process.exitValue() != 0) {
          throw new Failed(HelmOutput.error(new String(errors.get(), StandardCharsets.UTF_8)));
        }
        return new String(output.get(), StandardCharsets.UTF_8);
      } finally {
        process.destroyForcibly();
      }
    } catch (ExecutionException unreadable) {
      throw new IOException(unreadable.getCause());
    }
  }

  /** Closing the stream makes the program fail if it prints more than the limit. */
  private static byte[] read(InputStream stream) throws IOException {
    try (stream) {
      byte[] bytes = stream.readNBytes(MAX_OUTPUT + 1);
      if (bytes.length > MAX_OUTPUT) {
        throw new IOException("its output is larger than " + (MAX_OUTPUT >> 20) + " MiB");
      }
      return bytes;
    }
  }
}
