package dev.mainstay.controller.volumes.restic;

import dev.mainstay.controller.linux.Programs;
import dev.mainstay.controller.volumes.bucket.BucketFailure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;

/**
 * Runs restic for one repository. It would repeat a failing request for 15 minutes, so it is killed
 * long before that, with a {@link BucketFailure}.
 *
 * @param directory has its cache
 * @param variables name the repository and the credentials
 * @param silence how long a request may make no progress
 */
record Restic(
    List<String> program, Path directory, Map<String, String> variables, Duration silence) {
  private static final Duration TIMEOUT = Duration.ofDays(1);

  /** restic has exited with an error. */
  static final class Failed extends IllegalStateException {
    private Failed(Programs.Result result) {
      super(ResticErrors.describe(result.status(), result.errors()));
    }
  }

  /** Mutable and thread-safe: the requests that keep failing. */
  private final class Retries implements Programs.Watch {
    private final Map<String, Long> since = new HashMap<>();
    private final Map<String, String> causes = new HashMap<>();

    @Override
    public synchronized void read(String line) {
      Matcher retry = ResticErrors.RETRY.matcher(line);
      Matcher recovery = ResticErrors.RECOVERY.matcher(line);
      if (retry.matches()) {
        since.putIfAbsent(retry.group(1), System.nanoTime());
        causes.put(retry.group(1), retry.group(2));
      } else if (recovery.matches()) {
        since.remove(recovery.group(1));
      } else {
        // restic has given that request up, and decides itself whether it can continue.
        since.keySet().removeIf(request -> line.startsWith(request + " failed: "));
      }
    }

    @Override
    public synchronized void check() {
      since.forEach((request, start) -> {
        if (System.nanoTime() - start > silence.multipliedBy(2).toNanos()) {
          throw new BucketFailure(
              ResticErrors.ofBucket(causes.getOrDefault(request, "")) + ", in " + request);
        }
      });
    }
  }

  Restic with(Map<String, String> more) {
    Map<String, String> all = new HashMap<>(variables);
    all.putAll(more);
    return new Restic(program, directory, all, silence);
  }

  /** The standard output. Throws {@link Failed} unless restic succeeds. */
  String run(String... arguments) {
    return require(tryRun(List.of(arguments)));
  }

  Programs.Result tryRun(List<String> arguments) {
    return tryRun(arguments, _ -> {}, TIMEOUT, directory);
  }

  Programs.Result tryRun(
      List<String> arguments, Programs.Input input, Duration timeout, Path workingDirectory) {
    return Programs.run(timeout, input, process(arguments, workingDirectory), new Retries());
  }

  /** For an output that may not fit in memory. */
  Programs.Result tryRunWithoutOutput(List<String> arguments) {
    return Programs.run(
        TIMEOUT,
        _ -> {},
        process(arguments, directory).redirectOutput(ProcessBuilder.Redirect.DISCARD),
        new Retries());
  }

  private ProcessBuilder process(List<String> arguments, Path workingDirectory) {
    List<String> command = new ArrayList<>(program);
    command.addAll(
        List.of(
            "--option=s3.bucket-lookup=path",
            // The S3 library would hide its own retries.
            "--option=s3.retries=1",
            "--stuck-request-timeout=" + silence.toMillis() + "ms",
            "--retry-lock=" + silence.multipliedBy(4).toSeconds() + "s",
            "--cache-dir=" + directory));
    command.addAll(arguments);
    ProcessBuilder builder = new ProcessBuilder(command).directory(workingDirectory.toFile());
    // A user's own settings for restic must not select another repository or other credentials.
    builder.environment().keySet().removeIf(name -> name.matches("AWS_.*|RESTIC_(?!PASSWORD$).*"));
    builder.environment().putAll(variables);
    return builder;
  }

  static String require(Programs.Result result) {
    if (result.status() != 0) {
      throw new Failed(result);
    }
    return result.output();
  }

  @Override
  public String toString() {
    return program.getLast();
  }
}
