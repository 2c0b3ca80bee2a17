package dev.mainstay.cli.commands.serve;

import dev.mainstay.cli.terminal.Session;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Mutable (filled by picocli): where the server keeps its data. */
final class StorageOptions {
  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "The console's directory (default: ~/.local/share/mainstay/server).")
  @Nullable Path data;

  @Option(
      names = "--database",
      paramLabel = "URL",
      description =
          "Use PostgreSQL instead of SQLite: postgresql://USER@HOST:PORT/NAME. Set the password in"
              + " MAINSTAY_DATABASE_PASSWORD.")
  @Nullable String database;

  /** These options, with those before the subcommand as their defaults. */
  StorageOptions orElse(StorageOptions earlier) {
    StorageOptions both = new StorageOptions();
    both.data = data == null ? earlier.data : data;
    both.database = database == null ? earlier.database : database;
    return both;
  }

  Path directory(Session session) {
    Path base = Path.of(session.environment().getOrDefault("XDG_DATA_HOME", ""));
    return data != null
        ? data
        : (base.isAbsolute() ? base : session.home().resolve(".local/share"))
            .resolve("mainstay/server");
  }
}
