package dev.mainstay.server.clusters;

import dev.mainstay.server.storage.Database;

/** What admins have deleted. An import does not bring it back. */
public record Revocations(Database database) {

  /** The names are a stored format. */
  enum Kind {
    CLUSTER,
    SECRET,
    HOST_KEY
  }

  /** Runs {@code deletion}, and records it in the same transaction. */
  void revoke(String cluster, Kind kind, String name, Runnable deletion) {
    database.transaction(() -> {
      deletion.run();
      database.update(
          "INSERT INTO revocations VALUES (?, ?, ?) ON CONFLICT DO NOTHING", cluster, kind, name);
    });
  }

  boolean has(String cluster, Kind kind, String name) {
    return database.exists(
        "revocations WHERE cluster = ? AND kind = ? AND name = ?", cluster, kind, name);
  }
}
