package dev.mainstay.controller.acme;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Runs lego in a {@code directory} that only the agent can read, and that the caller deletes. */
record Lego(Path directory, AcmeSettings settings, InetSocketAddress listener) {
  static final Duration TIMEOUT = Duration.ofMinutes(3);

  private static final String PROGRAM = "/usr/local/lib/mainstay/lego/bin/lego";

  /**
   * lego creates this key if it is missing. With a known key, the server finds the existing
   * account.
   */
  Path accountKey() {
    String server = URI.create(settings.server()).getAuthority().replace(':', '_');
    return directory.resolve(
        "accounts", server, settings.email(), "keys", settings.email() + ".key");
  }

  Path chain(String domain) {
    return directory.resolve("certificates", domain + ".crt");
  }

  Path key(String domain) {
    return directory.resolve("certificates", domain + ".key");
  }

  /** Orders a certificate with a new key, and returns the error if that fails. */
  Optional<String> order(String domain) throws IOException, InterruptedException {
    Path log = directory.resolve("lego.log");
    String host = listener.getAddress().getHostAddress();
    ProcessBuilder command =
        new ProcessBuilder(
                PROGRAM,
                "--accept-tos",
                "--email=" + settings.email(),
                "--server=" + settings.server(),
                "--path=" + directory,
                "--key-type=ec256",
                "--cert.timeout=90",
                "--http",
                "--http.port="
                    + (host.contains(":") ? "[" + host + "]" : host)
                    + ":"
                    + listener.getPort(),
                "--domains=" + domain,
                "run")
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    if (!settings.ca().isEmpty()) {
      command
          .environment()
          .put(
              "LEGO_CA_CERTIFICATES",
              Files.writeString(directory.resolve("ca.pem"), settings.ca()).toString());
    }
    Process lego = command.start();
    if (!lego.waitFor(TIMEOUT)) {
      lego.destroyForcibly().waitFor();
      return Optional.of("the order did not finish within " + TIMEOUT.toMinutes() + " minutes");
    }
    return lego.exitValue() == 0
        ? Optional.empty()
        : Optional.of(error(new String(Files.readAllBytes(log), UTF_8)));
  }

  /** The error may quote the response of any web server, so it is shortened to printable text. */
  static String error(String output) {
    List<String> lines = output.lines().filter(line -> !line.isBlank()).toList();
    String line =
        lines.reversed().stream()
            .filter(one -> one.contains("acme: error") || one.startsWith("panic: "))
            .findFirst()
            .orElse(lines.isEmpty() ? "lego has failed without a message" : lines.getLast())
            .replaceFirst("^[\\d/]{10} [\\d:]{8} ", "")
            .replaceFirst("^.*?urn:ietf:params:acme:error:", "")
            .replaceAll("[^ -~]", " ")
            .strip();
    return line.substring(0, Math.min(line.length(), 500));
  }
}
