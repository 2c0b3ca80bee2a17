package dev.mainstay.e2e;

import static java.util.stream.Collectors.joining;

import dev.mainstay.cli.SameProcess;
import dev.mainstay.model.storage.WholeFile;
import dev.mainstay.ssh.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Runs Mainstay either as a separate process, in the same way as ./mainstay, or in this process,
 * which is faster.
 */
final class Program {
  private static final Duration LIMIT = Duration.ofMinutes(20);

  /** A bundle may have to be built from source. */
  private static final Duration BUNDLE_LIMIT = Duration.ofMinutes(45);

  private static final ObjectMapper JSON = new ObjectMapper();

  /**
   * The last lines of ./mainstay, which would first build what is newer than Maven's build, for the
   * command {@code $1}; prints one argument a line.
   */
  private static final String LAUNCHER =
      """
      set -eu
      . dev/jdk.sh; . dev/java.sh; . dev/class-cache.sh; . dev/build.sh
      find_jdk; cache_if_stale "$PWD" 2> /dev/null; jvm "$1"; class_path "$PWD/cli/target"; add_server "$1"
      use_class_cache "$PWD/cli/target"
      printf '%s\n' "${JVM[@]}" -cp "$CLASS_PATH" dev.mainstay.cli.Main
      """;

  /** How each command was started. */
  private static final Map<String, List<String>> STARTS = new ConcurrentHashMap<>();

  private final Map<String, String> environment;
  private final Function<String, List<String>> launcher;
  private final boolean isHere;

  Program(Map<String, String> environment) {
    this(environment, Program::launcherOf, false);
  }

  /** This checkout's, run in this process but for what is started to be killed. */
  static Program here() {
    return here(Map.of());
  }

  static Program here(Map<String, String> environment) {
    return new Program(environment, Program::launcherOf, true);
  }

  /**
   * Another program than this checkout's.
   *
   * @param launcher the words that start it for a command
   */
  Program(Map<String, String> environment, Function<String, List<String>> launcher) {
    this(environment, launcher, false);
  }

  private Program(
      Map<String, String> environment, Function<String, List<String>> launcher, boolean isHere) {
    this.environment = Map.copyOf(environment);
    this.launcher = launcher;
    this.isHere = isHere;
  }

  /** The same program, started by the command {@code wrapper}. */
  Program under(String... wrapper) {
    return new Program(
        environment,
        command -> Stream.concat(Stream.of(wrapper), launcher.apply(command).stream()).toList());
  }

  /** What a run came to. */
  record Result(int exit, String out, String err, Duration elapsed) {
    JsonNode json() {
      return JSON.readTree(out);
    }

    /** What a report of many tests keeps is the first line: it ends with what was said last. */
    @Override
    public String toString() {
      String last = err.lines().skip(Math.max(0, err.lines().count() - 4)).collect(joining(" | "));
      return "exit %d after %d ms: %s%n%s%n%s".formatted(exit, elapsed.toMillis(), last, out, err);
    }
  }

  /** A run that goes on; its output goes to files. */
  record Running(Process process, Path out, Path err, long start) {
    Result await() {
      return await(LIMIT);
    }

    Result await(Duration limit) {
      try {
        if (!process.waitFor(limit.toSeconds(), TimeUnit.SECONDS)) {
          String stuck = threads(process.pid());
          process.destroyForcibly().waitFor();
          throw new AssertionError(
              "not done within %s\n%s\n%s".formatted(limit, Files.readString(err), stuck));
        }
        Result result =
            new Result(
                process.exitValue(),
                Files.readString(out),
                Files.readString(err),
                Duration.ofNanos(System.nanoTime() - start));
        Files.delete(out);
        Files.delete(err);
        return result;
      } catch (IOException broken) {
        throw new UncheckedIOException(broken);
      } catch (InterruptedException interrupted) {
        process.destroyForcibly();
        throw new AssertionError("interrupted", interrupted);
      }
    }

    /** Ends it as {@code kill -9} does. */
    void kill() {
      process.destroyForcibly();
      await();
    }
  }

  /** Where the threads of a process are, the virtual ones too. */
  private static String threads(long pid) throws IOException {
    Path dump = Files.createTempDirectory("mainstay-e2e").resolve("threads");
    try {
      local(
          Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
          String.valueOf(pid),
          "Thread.dump_to_file",
          dump.toString());
      return Files.readString(dump);
    } finally {
      Files.deleteIfExists(dump);
      Files.delete(dump.getParent());
    }
  }

  /** Writes a script that starts the program as it is built, for other scripts. */
  static Path script(Path file) throws IOException {
    WholeFile.write(
        file,
        launcherOf("playground").stream()
            .map(Shell::quote)
            .collect(joining(" ", "#!/bin/sh\nexec ", " \"$@\"\n")),
        "rwx------");
    return file;
  }

  private static List<String> launcherOf(String command) {
    return STARTS.computeIfAbsent(command, Program::launch);
  }

  private static List<String> launch(String command) {
    // Maven runs tests in their module's folder
    return local("env", "--chdir=..", "bash", "-c", LAUNCHER, "mainstay", command).lines().toList();
  }

  Running start(String... arguments) {
    // a shell's background jobs ignore Ctrl-C, and so would what they start
    List<String> line = new ArrayList<>(List.of("env", "--default-signal=INT"));
    line.addAll(launcher.apply(arguments[0]));
    line.addAll(List.of(arguments));
    try {
      Path out = Files.createTempFile("mainstay-e2e", ".out");
      Path err = Files.createTempFile("mainstay-e2e", ".err");
      ProcessBuilder builder =
          new ProcessBuilder(line)
              .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
              .redirectOutput(out.toFile())
              .redirectError(err.toFile());
      builder.environment().putAll(environment);
      long start = System.nanoTime();
      return new Running(builder.start(), out, err, start);
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  Result run(String... arguments) {
    boolean isBundle = arguments[0].equals("bundle");
    return isHere && !isBundle
        ? look(arguments)
        : said(start(arguments).await(isBundle ? BUNDLE_LIMIT : LIMIT), arguments);
  }

  /** The same in this process, for looks that tests take again and again. */
  Result look(String... arguments) {
    long start = System.nanoTime();
    FutureTask<SameProcess.Ended> run =
        new FutureTask<>(() -> SameProcess.run(environment, arguments));
    Thread.ofPlatform().daemon().start(run);
    try {
      SameProcess.Ended ended = run.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
      return said(
          new Result(
              ended.exit(), ended.out(), ended.err(), Duration.ofNanos(System.nanoTime() - start)),
          arguments);
    } catch (TimeoutException stuck) {
      try {
        String threads = threads(ProcessHandle.current().pid());
        // it may hold the cluster's lock
        run.cancel(true);
        throw new AssertionError("not done within %s\n%s".formatted(LIMIT, threads));
      } catch (IOException broken) {
        throw new UncheckedIOException(broken);
      }
    } catch (ExecutionException broken) {
      throw new AssertionError(broken.getCause());
    } catch (InterruptedException interrupted) {
      throw new AssertionError("interrupted", interrupted);
    }
  }

  private static Result said(Result result, String... arguments) {
    System.out.printf(
        "e2e: mainstay %s: exit %d, %.1f s%n",
        String.join(" ", arguments), result.exit(), result.elapsed().toMillis() / 1000.0);
    return result;
  }

  /** What a local command prints; for tools that the tests need beside the program. */
  static String local(String... command) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      int exit = process.waitFor();
      if (exit != 0) {
        throw new AssertionError(String.join(" ", command) + ": exit " + exit + ": " + out);
      }
      return out;
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    } catch (InterruptedException interrupted) {
      throw new AssertionError("interrupted", interrupted);
    }
  }
}
