package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Debian's docker-registry on this machine's address in the playground's network, with the pause
 * image. Port 5000 needs TLS, a client certificate and a password. Port 5001 is plain HTTP.
 */
final class TestRegistry implements AutoCloseable {
  /** It has characters that TOML and shells treat specially. */
  static final String PASSWORD = "sesame\"\\$x'7";

  private static final String BCRYPT =
      "$2b$04$9KEdHfZYEkoElfs7ABt42uU7VGdL46IE6bfP3VwwgqR524qaY0Kde";
  private static final Path CACHE =
      Path.of(
          System.getenv()
              .getOrDefault("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache"),
          "mainstay");

  private final String address;
  private final List<Process> servers = new ArrayList<>();

  /** Puts ca.pem, client.pem and client.key into {@code directory}, and starts the registry. */
  TestRegistry(Cluster cluster, Path directory) throws IOException {
    this.address = cluster.on("m1", "ip -4 route show default | cut -d' ' -f3").strip();
    Files.writeString(directory.resolve("htpasswd"), "ci:" + BCRYPT + "\n");
    Program.local(
        "sh",
        "-ec",
        """
        cd "$1"
        issue() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 "$@" 2> /dev/null; }
        issue -subj /CN=ca -keyout ca.key -out ca.pem
        issue -subj /CN=server -keyout server.key -out server.pem -CA ca.pem -CAkey ca.key -addext "subjectAltName=IP:$2"
        issue -subj /CN=client -keyout client.key -out client.pem -CA ca.pem -CAkey ca.key
        echo "{version: 0.1, storage: {filesystem: {rootdirectory: data}}, http: {addr: '$2:5001'}}" > plain.yml
        echo "{version: 0.1, storage: {filesystem: {rootdirectory: data}}, auth: {htpasswd: {realm: test, path: htpasswd}},
          http: {addr: '$2:5000', tls: {certificate: server.pem, key: server.key, clientcas: [ca.pem]}}}" > secure.yml
        """,
        "sh",
        directory.toString(),
        address);
    for (String name : List.of("plain", "secure")) {
      servers.add(
          new ProcessBuilder(
                  cached("docker-registry/usr/bin/docker-registry").toString(),
                  "serve",
                  name + ".yml")
              .directory(directory.toFile())
              .redirectErrorStream(true)
              .redirectOutput(directory.resolve(name + ".log").toFile())
              .start());
    }
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    await()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(() ->
            cluster.on(
                "m1",
                "ctr -n k8s.io images push --plain-http %s:5001/team/pause:1 $(ctr -n k8s.io images ls -q | grep /pause: | head -n 1)"
                    .formatted(address)));
  }

  /** A file that ./check has downloaded. */
  static Path cached(String path) {
    assertThat(CACHE.resolve(path)).as("./check downloads this file").exists();
    return CACHE.resolve(path);
  }

  String secure() {
    return address + ":5000";
  }

  String plain() {
    return address + ":5001";
  }

  @Override
  public void close() {
    servers.forEach(Process::destroyForcibly);
  }
}
