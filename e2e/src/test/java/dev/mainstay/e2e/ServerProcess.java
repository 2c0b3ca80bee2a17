package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.e2e.Program.Running;
import dev.mainstay.server.Postgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/** A running {@code mainstay serve}, and the sign-in link that it has printed. */
record ServerProcess(Running running, String link) implements AutoCloseable {

  static ServerProcess start(Program program, Path data, String... options) throws IOException {
    Running running =
        program.start(
            Stream.concat(
                    Stream.of("serve", "--listen", "127.0.0.1:0", "--data", data.toString()),
                    Stream.of(options))
                .toArray(String[]::new));
    await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () -> Files.readString(running.out()).endsWith("\n") || !running.process().isAlive());
    assertThat(running.out()).as(Files.readString(running.err())).isNotEmptyFile();
    return new ServerProcess(running, Files.readString(running.out()).strip());
  }

  /** The same with a new database. Its other files are in {@code directory}. */
  static ServerProcess startOnPostgres(Program program, Path directory, String... options)
      throws IOException {
    return start(
        program,
        directory.resolve("data"),
        Stream.concat(
                Stream.of(
                    "--database",
                    Postgres.newDatabase(),
                    "--key-file",
                    directory.resolve("key").toString(),
                    "--backups",
                    directory.resolve("backups").toString()),
                Stream.of(options))
            .toArray(String[]::new));
  }

  String url() {
    return link.substring(0, link.indexOf("/login/"));
  }

  /** Stops it as systemd would. It must not have logged a failure. */
  @Override
  public void close() {
    if (Files.exists(running.out())) {
      running.process().destroy();
      Program.Result result = running.await();
      assertThat(result.exit()).as(result.toString()).isZero();
      assertThat(result.err()).doesNotContain("failed", "WARNING");
    }
  }
}
