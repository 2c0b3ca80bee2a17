package dev.mainstay.server;

import dev.mainstay.model.Failure;
import dev.mainstay.server.accounts.Accounts;
import dev.mainstay.server.audit.AuditLog;
import dev.mainstay.server.storage.CopyDatabase;
import dev.mainstay.server.storage.DataDirectory;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.StorageError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;

/**
 * Where a server keeps its data.
 *
 * @param databaseUrl of PostgreSQL; empty for SQLite in the data directory
 * @param keyFile empty for the one in the data directory
 * @param environment of the process
 */
public record ServerStorage(
    Path dataDirectory,
    Optional<String> databaseUrl,
    Optional<Path> keyFile,
    Map<String, String> environment) {

  DataDirectory directory() {
    return DataDirectory.create(dataDirectory);
  }

  Database openDatabase() {
    return databaseUrl
        .map(this::postgres)
        .orElseGet(() -> Database.sqlite(directory().sqliteFile()));
  }

  private Database postgres(String url) {
    return Database.postgres(
        url, Optional.ofNullable(environment.get("MAINSTAY_DATABASE_PASSWORD")));
  }

  /** The file with the key that encrypts the secrets in the database. */
  public Path key() {
    return keyFile.orElseGet(() -> directory().keyFile());
  }

  /** A one-time link that signs {@code user} in. The server may be running. */
  public String signInLink(String user, Clock clock) {
    requireData();
    try (Database database = openDatabase()) {
      String url = database.setting("url").orElse("");
      String link = url + Accounts.in(database, clock).signInPath(user);
      new AuditLog(database, clock).record("(command line)", "", "", "sign-in.link", user);
      return link;
    }
  }

  /**
   * Copies the SQLite database to the empty PostgreSQL database at {@code url}, and returns the
   * number of rows.
   */
  public long copyTo(String url) {
    requireData();
    try (FileChannel _ = directory().lock();
        Database source = openDatabase();
        Database target = postgres(url)) {
      return CopyDatabase.copy(source, target);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private void requireData() {
    if (databaseUrl.isEmpty() && !Files.exists(new DataDirectory(dataDirectory).sqliteFile())) {
      throw new Failure.Failed(
          StorageError.DATABASE_UNAVAILABLE,
          dataDirectory + " contains no database of a console",
          "Pass the console's directory with `--data`, and run the command as the console's user.");
    }
  }

  @Override
  public String toString() {
    return dataDirectory.toString();
  }
}
