package dev.mainstay.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** A real PostgreSQL server on loopback, which all tests of this process share. */
public final class Postgres {
  private static final AtomicInteger DATABASES = new AtomicInteger();
  private static final int PORT = start();

  private Postgres() {}

  /** The URL of a new, empty database. */
  public static String newDatabase() {
    String name = "test" + DATABASES.incrementAndGet();
    try (var connection =
            DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + PORT + "/postgres?user=mainstay");
        var statement = connection.createStatement()) {
      statement.execute("CREATE DATABASE " + name);
    } catch (SQLException failed) {
      throw new IllegalStateException(failed);
    }
    return "postgresql://mainstay@127.0.0.1:" + PORT + "/" + name;
  }

  private static int start() {
    int port = RunningServer.freePort();
    // The server stops when this process closes the script's input, also if it is killed.
    String script =
        """
        PATH=$PATH:$(ls -d /usr/lib/postgresql/*/bin | tail -n 1)
        data=$(mktemp -d /tmp/mainstay-postgres.XXXXXX)
        trap 'pg_ctl -D "$data" -m immediate stop > /dev/null; rm -rf "$data"' EXIT
        cd "$data"
        initdb -D "$data" -U mainstay -A trust -E UTF8 --no-locale --no-sync > /dev/null
        pg_ctl -D "$data" -l "$data/log" -w -o "-p $1 -h 127.0.0.1 -k $data -F" start > /dev/null
        echo started
        read -r _ || true
        """;
    List<String> command =
        new ArrayList<>(List.of("bash", "-euc", script, "postgres", String.valueOf(port)));
    if (System.getProperty("user.name").equals("root")) {
      command.addAll(0, List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"));
    }
    try {
      Process process =
          new ProcessBuilder(command)
              .directory(Path.of("/").toFile())
              .redirectErrorStream(true)
              .start();
      assertThat(process.inputReader(UTF_8).readLine()).isEqualTo("started");
      return port;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
