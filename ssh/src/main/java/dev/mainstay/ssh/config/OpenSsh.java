package dev.mainstay.ssh.config;

import dev.mainstay.model.Failure;
import dev.mainstay.ssh.SshError;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;

/**
 * Queries the installed OpenSSH client for the options of a host.
 *
 * @param arguments the arguments that select the configuration file
 */
record OpenSsh(List<String> arguments) {
  /** Match exec runs the user's own commands, which may take any time. */
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Whether {@code file} is in the home directory that this process was started with. */
  static boolean readsByDefault(Path file) {
    return file.equals(Path.of(System.getenv().getOrDefault("HOME", "/"), ".ssh", "config"))
        && file.startsWith(System.getProperty("user.home"));
  }

  /**
   * What {@code ssh -G} prints; empty where ssh is not installed.
   *
   * @throws Failure.Unreachable if ssh rejects the configuration
   */
  Optional<Options> options(String alias, Optional<String> user, Optional<Integer> port) {
    List<String> command = new ArrayList<>(List.of("ssh", "-G", "-T"));
    command.addAll(arguments);
    user.ifPresent(name -> command.addAll(List.of("-l", name)));
    port.ifPresent(number -> command.addAll(List.of("-p", number.toString())));
    command.addAll(List.of("--", alias));
    try {
      Path output = Files.createTempFile("mainstay-ssh", ".txt");
      try {
        return run(command, output, alias);
      } finally {
        Files.deleteIfExists(output);
      }
    } catch (IOException notInstalled) {
      return Optional.empty();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new CancellationException();
    }
  }

  // output goes to a file: a daemon that Match exec starts would keep a pipe open
  private static Optional<Options> run(List<String> command, Path output, String alias)
      throws IOException, InterruptedException {
    Process ssh =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      ssh.getOutputStream().close();
      boolean finished = ssh.waitFor(TIMEOUT);
      String printed = new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
      if (!finished || ssh.exitValue() != 0) {
        throw new Failure.Unreachable(
            SshError.SSH_CONFIG_INVALID,
            "`ssh -G " + alias + "` failed: " + (finished ? printed.strip() : "it timed out"),
            "Correct your ssh_config, or set " + SshConfig.VARIABLE + "=none to ignore it.",
            false);
      }
      return Optional.of(parse(printed));
    } finally {
      ssh.destroyForcibly();
    }
  }

  /** Values are printed without quotes, so only lists of files are split at spaces. */
  static Options parse(String printed) {
    Options options = new Options();
    printed
        .lines()
        .map(line -> line.split(" ", 2))
        .filter(parts -> parts.length == 2)
        .forEach(parts ->
            options.add(
                parts[0],
                parts[0].endsWith("knownhostsfile")
                    ? List.of(parts[1].split(" (?=[/~%])", -1))
                    : List.of(parts[1])));
    return options;
  }
}
