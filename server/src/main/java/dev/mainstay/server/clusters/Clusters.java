package dev.mainstay.server.clusters;

import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.Documents;
import dev.mainstay.server.storage.Row;
import dev.mainstay.server.storage.Vault;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Mutable: the clusters that the server knows, and the revisions of their files. A revision never
 * changes.
 */
public final class Clusters {
  private static final String REVISIONS =
      "SELECT number, author, authors, message, created_at, digest FROM revisions WHERE cluster = ?"
          + " AND files <> '' AND ";

  private final Database database;
  private final Vault vault;
  private final Clock clock;

  /**
   * The last comparison, by the digests of both revisions. A run's page is reloaded at each stage,
   * and large revisions are slow to decrypt.
   */
  private volatile Map<List<String>, List<RevisionDiff.ChangedFile>> compared = Map.of();

  /**
   * One cluster.
   *
   * @param revision the one that checks and all operations use. Another revision takes its place
   *     only when an approved apply starts, or when autopilot has changed the cluster.
   */
  public record Cluster(String name, long revision, boolean needsSecondPerson) {}

  /**
   * A revision without its files.
   *
   * @param author the user who stored it
   * @param authors that user, and all others who wrote a part of its change
   */
  public record Revision(
      long number, String author, List<String> authors, String message, Instant createdAt) {}

  public Clusters(Database database, Vault vault, Clock clock) {
    this.database = database;
    this.vault = vault;
    this.clock = clock;
  }

  public List<String> names() {
    return database.texts("SELECT name FROM clusters ORDER BY name");
  }

  Vault vault() {
    return vault;
  }

  /** The digest of the current revision of each cluster, by the cluster's name. */
  public Map<String, String> currentDigests() {
    return database.map(
        "SELECT name, digest FROM clusters JOIN revisions ON cluster = name AND number = revision",
        "name",
        row -> row.text("digest"));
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

  /** Tells a cluster from an earlier one of the same name. Empty if it does not exist. */
  public Optional<Instant> addedAt(String name) {
    return database.first(
        "SELECT created_at FROM clusters WHERE name = ?", row -> row.time("created_at"), name);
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
        addRevision(name, files, List.of(author), message);
      }
      return isNew;
    });
  }

  /** Forgets the cluster with everything that belongs to it, except its audit log. */
  void delete(String name) {
    locked(
        name,
        _ -> {
          if (database.exists("runs WHERE cluster = ? AND state IN ('queued', 'running')", name)) {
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

  /** The first of {@code authors} is the user who stores the revision. */
  public Revision addRevision(String name, FileSet files, List<String> authors, String message) {
    return locked(
        name,
        _ -> {
          long number =
              database.number("SELECT MAX(number) AS n FROM revisions WHERE cluster = ?", name) + 1;
          database.update(
              "INSERT INTO revisions VALUES (?, ?, ?, ?, ?, ?, ?, ?)",
              name,
              number,
              authors.getFirst(),
              message,
              clock.instant(),
              files.digest(),
              vault.seal(purpose(name, number), Documents.write(files)),
              Documents.write(authors));
          return revision(name, number);
        });
  }

  /** The numbers of the revisions with exactly these files, including purged ones. */
  List<Long> revisionsWith(String name, FileSet files) {
    return database.list(
        "SELECT number FROM revisions WHERE cluster = ? AND digest = ? ORDER BY number",
        row -> row.number("number"),
        name,
        files.digest());
  }

  /**
   * Deletes the files of a revision, and the plans and logs that may quote them. Its digest stays,
   * so that no import stores it again.
   */
  void purge(String name, long number) {
    locked(
        name,
        cluster -> {
          revision(name, number);
          if (cluster.revision() == number
              || database.exists(
                  "runs WHERE cluster = ? AND revision = ? AND finished_at = 0", name, number)) {
            throw Rejected.conflict(
                "revision " + number + " is the current one, or has a run that is not finished",
                "Apply another revision or stop that run, then try again.");
          }
          String runs = "cluster = ? AND finished_at > 0 AND ? IN (revision, base_revision)";
          for (String table : List.of("run_steps", "run_log")) {
            database.update(
                "DELETE FROM "
                    + table
                    + " WHERE cluster = ? AND run IN (SELECT number FROM runs WHERE "
                    + runs
                    + ")",
                name,
                name,
                number);
          }
          database.update(
              "UPDATE runs SET review = '', message = ? WHERE " + runs,
              "The plan and the log were purged with revision " + number + ".",
              name,
              number);
          return database.update(
              "UPDATE revisions SET files = '' WHERE cluster = ? AND number = ?", name, number);
        });
  }

  /** Deletes the revisions from before {@code time} that neither the cluster nor a run uses. */
  public void deleteRevisionsBefore(String name, Instant time) {
    locked(
        name,
        cluster -> {
          database.update(
              "UPDATE revisions SET files = '' WHERE cluster = ? AND created_at < ? AND number <> ?"
                  + " AND NOT EXISTS (SELECT 1 FROM runs WHERE runs.cluster = revisions.cluster AND"
                  + " revisions.number IN (runs.revision, runs.base_revision))",
              name,
              time,
              cluster.revision());
          // Imports need their digests, and the highest number must not be used again.
          return database.update(
              "DELETE FROM revisions WHERE cluster = ? AND files = '' AND author <> ? AND number <"
                  + " (SELECT MAX(number) FROM revisions WHERE cluster = ?)",
              name,
              ImportCluster.AUTHOR,
              name);
        });
  }

  /** False if the revision was purged or deleted. */
  public boolean hasRevision(String name, long number) {
    return database.first(REVISIONS + "number = ?", Clusters::revision, name, number).isPresent();
  }

  /** Up to 50 revisions with a number below {@code before}, newest first. */
  public List<Revision> revisions(String name, long before) {
    return database.list(
        REVISIONS + "number < ? ORDER BY number DESC LIMIT 50", Clusters::revision, name, before);
  }

  /** Throws {@link Rejected} if it does not exist. */
  public Revision revision(String name, long number) {
    return database
        .first(REVISIONS + "number = ?", Clusters::revision, name, number)
        .orElseThrow(() -> Rejected.notFound("revision " + number));
  }

  private static Revision revision(Row row) {
    return new Revision(
        row.number("number"),
        row.text("author"),
        List.of(row.document("authors", String[].class)),
        row.text("message"),
        row.time("created_at"));
  }

  /** Throws {@link Rejected} if the revision does not exist. */
  public FileSet files(String name, long number) {
    return database
        .text(
            "SELECT files FROM revisions WHERE cluster = ? AND number = ? AND files <> ''",
            name,
            number)
        .map(sealed -> Documents.read(vault.unseal(purpose(name, number), sealed), FileSet.class))
        .orElseThrow(() -> Rejected.notFound("revision " + number));
  }

  public FileSet currentFiles(String name) {
    return files(name, get(name).revision());
  }

  /** Revision 0 has no files. */
  public RevisionDiff diff(String name, long from, long to) {
    List<String> digests = List.of(from == 0 ? "" : digest(name, from), digest(name, to));
    List<RevisionDiff.ChangedFile> changed = compared.get(digests);
    if (changed == null) {
      changed =
          RevisionDiff.between(from == 0 ? FileSet.EMPTY : files(name, from), files(name, to));
      compared = Map.of(digests, changed);
    }
    return new RevisionDiff(from, to, changed);
  }

  private String digest(String name, long number) {
    return database
        .first(REVISIONS + "number = ?", row -> row.text("digest"), name, number)
        .orElseThrow(() -> Rejected.notFound("revision " + number));
  }

  private static String purpose(String name, long number) {
    return "revision " + name + " " + number;
  }
}
