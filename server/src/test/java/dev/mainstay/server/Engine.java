package dev.mainstay.server;

import dev.mainstay.server.storage.Database;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** The databases that the storage tests run on. */
public enum Engine {
  SQLITE,
  POSTGRES;

  /** The URL of a new database; empty for SQLite. */
  public Optional<String> newUrl() {
    return this == POSTGRES ? Optional.of(Postgres.newDatabase()) : Optional.empty();
  }

  public Database open(Path directory) {
    return new ServerStorage(directory, newUrl(), Optional.empty(), Map.of()).openDatabase();
  }
}
