package dev.mainstay.server.clusters;

import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.Documents;
import dev.mainstay.server.storage.Row;
import dev.mainstay.server.storage.Vault;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The clusters that the server knows, and the revisions of their files. A revision never changes.
 */
public final class Clusters {
  private final Database database;
  private final Vault vault;
  private final Clock clock;

  /**
   * One cluster.
   *
   * @param revision the one that checks and all operations use. Another revision takes its place
   *     only when an approved apply starts.
   */
  public record Cluster(String name, long revision, boolean needsSecondPerson) {}

  /** A revision without its files. */
  public record Revision(long number, String author, String message, Instant createdAt) {}

  public Clusters(Database database, Vault vault, Clock clock) {
    this.database = database;
    this.vault = vault;
    this.clock = clock;
  }

  public List<String> names() {
    return database.list("SELECT name FROM clusters ORDER BY name", row -> row.text("name"));
  }

  public Optional<Cluster> find(String name) {
    return database.first(
        "SELECT * FROM clusters WHERE name = ?",
        row -> new Cluster(name, row.number("revision"), row.flag("needs_second_person")),
        name);
  }

  /** Throws {@link Rejected} if it does not exist. */
  public Cluster get(String name) {
    return find(name).orElseThrow(() -> Rejected.notFound("cluster " + name));
  }

  /** Returns false if the name is taken. */
  boolean create(String name, FileSet files, String author, String message) {
    return database.inTransaction(() -> {
      boolean isNew =
          database.update(
              "INSERT INTO clusters VALUES (?, 1, 0, ?) ON CONFLICT DO NOTHING",
              name,
              clock.instant());
      if (isNew) {
        addRevision(name, files, author, message);
      }
      return isNew;
    });
  }

  /** Forgets the cluster with everything that belongs to it, except its audit log. */
  void delete(String name) {
    locked(
        name,
        _ -> {
          if (database.number(
                  "SELECT COUNT(*) AS n FROM runs WHERE cluster = ? AND state IN ('queued',"
                      + " 'running')",
                  name)
              > 0) {
            throw Rejected.conflict(
                "cluster " + name + " has a run that is queued or running",
                "Stop the run, or wait until it finishes.");
          }
          // A later cluster with this name must not inherit any access.
          for (String table : List.of("grants", "credentials", "webhooks")) {
            database.update("DELETE FROM " + table + " WHERE cluster = ?", name);
          }
          return database.update("DELETE FROM clusters WHERE name = ?", name);
        });
  }

  /** Runs {@code work} in a transaction, during which no other one changes the cluster. */
  public <T> T locked(String name, Function<Cluster, T> work) {
    return database.inTransaction(() -> {
      database.update("UPDATE clusters SET revision = revision WHERE name = ?", name);
      return work.apply(get(name));
    });
  }

  void setNeedsSecondPerson(String name, boolean isNeeded) {
    database.update("UPDATE clusters SET needs_second_person = ? WHERE name = ?", isNeeded, name);
  }

  public void setRevision(String name, long number) {
    database.update("UPDATE clusters SET revision = ? WHERE name = ?", number, name);
  }

  Revision addRevision(String name, FileSet files, String author, String message) {
    return locked(
        name,
        _ -> {
          long number =
              database.number("SELECT MAX(number) AS n FROM revisions WHERE cluster = ?", name) + 1;
          database.update(
              "INSERT INTO revisions VALUES (?, ?, ?, ?, ?, ?, ?)",
              name,
              number,
              author,
              message,
              clock.instant(),
              files.digest(),
              vault.seal(purpose(name, number), Documents.write(files)));
          return revision(name, number);
        });
  }

  boolean hasRevisionWith(String name, FileSet files) {
    return database.number(
            "SELECT COUNT(*) AS n FROM revisions WHERE cluster = ? AND digest = ?",
            name,
            files.digest())
        > 0;
  }

  /** Up to 50 revisions with a number below {@code before}, newest first. */
  public List<Revision> revisions(String name, long before) {
    return database.list(
        "SELECT number, author, message, created_at FROM revisions WHERE cluster = ? AND number < ?"
            + " ORDER BY number DESC LIMIT 50",
        Clusters::revision,
        name,
        before);
  }

  /** Throws {@link Rejected} if it does not exist. */
  public Revision revision(String name, long number) {
    return database
        .first(
            "SELECT number, author, message, created_at FROM revisions WHERE cluster = ? AND number"
                + " = ?",
            Clusters::revision,
            name,
            number)
        .orElseThrow(() -> Rejected.notFound("revision " + number));
  }

  private static Revision revision(Row row) {
    return new Revision(
        row.number("number"), row.text("author"), row.text("message"), row.time("created_at"));
  }

  /** Throws {@link Rejected} if the revision does not exist. */
  public FileSet files(String name, long number) {
    return database
        .first(
            "SELECT files FROM revisions WHERE cluster = ? AND number = ?",
            row -> row.text("files"),
            name,
            number)
        .map(sealed -> Documents.read(vault.unseal(purpose(name, number), sealed), FileSet.class))
        .orElseThrow(() -> Rejected.notFound("revision " + number));
  }

  /** Revision 0 has no files. */
  public RevisionDiff diff(String name, long from, long to) {
    return new RevisionDiff(
        from,
        to,
        RevisionDiff.between(from == 0 ? FileSet.EMPTY : files(name, from), files(name, to)));
  }

  private static String purpose(String name, long number) {
    return "revision " + name + " " + number;
  }
}
