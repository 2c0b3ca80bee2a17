package dev.mainstay.server.storage;

import dev.mainstay.model.Failure;
import java.util.Collections;
import java.util.List;

/** Copies the server's data into an empty database. */
public final class CopyDatabase {
  /** A table follows those that it refers to. The jobs are derived from these tables. */
  static final List<String> TABLES =
      List.of(
          "settings",
          "users",
          "grants",
          "credentials",
          "sign_in_attempts",
          "audit",
          "clusters",
          "revisions",
          "secrets",
          "revocations",
          "state_files",
          "checks",
          "sizes",
          "inspections",
          "autopilot",
          "events",
          "event_cursors",
          "runs",
          "run_steps",
          "run_log",
          "schedules",
          "webhooks",
          "deliveries");

  private CopyDatabase() {}

  /**
   * Copies all rows or none, and returns their number. The source is not changed.
   *
   * @throws Failure.Refused if a server has already used {@code target}
   */
  public static long copy(Database source, Database target) {
    return target.inTransaction(() -> {
      if (TABLES.stream().anyMatch(table -> target.exists(table))) {
        throw new Failure.Refused(
            StorageError.DATABASE_NOT_EMPTY,
            "the target database already contains the data of a console",
            "Nothing was copied. Create an empty database, and pass its URL.");
      }
      return TABLES.stream().mapToLong(table -> copy(source, target, table)).sum();
    });
  }

  private static long copy(Database source, Database target, String table) {
    source
        .jdbi()
        .useHandle(handle ->
            handle
                .createQuery("SELECT * FROM " + table)
                .mapToMap()
                .forEach(row ->
                    target.update(
                        "INSERT INTO %s (%s) VALUES (%s)"
                            .formatted(
                                table,
                                String.join(", ", row.keySet()),
                                String.join(", ", Collections.nCopies(row.size(), "?"))),
                        row.values().toArray())));
    return target.number("SELECT COUNT(*) AS n FROM " + table);
  }
}
