package dev.mainstay.server.accounts;

import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.http.RequestError;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.Documents;
import dev.mainstay.server.storage.Row;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The accounts. The name of a user from OpenID Connect starts with {@code oidc:}. */
public final class Users {
  private static final String OIDC = "oidc:";

  /** The provider does not report removed users, so their tokens must lose the roles of groups. */
  private static final Duration GROUP_VALIDITY = Duration.ofDays(7);

  /** The columns that contain the name of a user, each with its table. */
  private static final Map<String, String> NAME_COLUMNS =
      Map.of(
          "user_name",
          "credentials",
          "subject",
          "grants",
          "created_by",
          "schedules",
          "updated_by",
          "secrets",
          "author",
          "revisions",
          "requested_by",
          "runs",
          "approved_by",
          "runs");

  private final Database database;
  private final Clock clock;
  private final Passwords passwords = new Passwords();

  /** {@code groups} are those of the user's last sign-in with OpenID Connect. */
  public record User(String name, boolean hasPassword, List<String> groups, Instant createdAt) {
    public boolean isLocal() {
      return !name.startsWith(OIDC);
    }
  }

  public Users(Database database, Clock clock) {
    this.database = database;
    this.clock = clock;
  }

  public List<User> list() {
    return database.list("SELECT * FROM users ORDER BY name", this::user);
  }

  public Optional<User> find(String name) {
    return database.first("SELECT * FROM users WHERE name = ?", this::user, name);
  }

  /**
   * The users that a name from another system can mean. Case and the prefix {@code oidc:} are
   * ignored.
   */
  public List<String> matching(String name) {
    return list().stream()
        .map(User::name)
        .filter(own -> own.equalsIgnoreCase(name) || own.equalsIgnoreCase(OIDC + name))
        .toList();
  }

  private User user(Row row) {
    boolean isRecent = row.time("oidc_signed_in_at").plus(GROUP_VALIDITY).isAfter(clock.instant());
    return new User(
        row.text("name"),
        !row.text("password").isEmpty(),
        isRecent ? List.of(row.document("oidc_groups", String[].class)) : List.of(),
        row.time("created_at"));
  }

  /** Creates a local user. Returns false if the name is taken. */
  boolean create(String name, Optional<String> password) {
    if (!name.matches("[a-z0-9][a-z0-9._@-]{0,49}")) {
      throw Rejected.invalid(
          "\"" + name + "\" is not a valid user name",
          "Use up to 50 lower-case letters, digits and the characters . _ @ -");
    }
    return database.update(
        "INSERT INTO users VALUES (?, ?, '', '[]', 0, ?) ON CONFLICT DO NOTHING",
        name,
        password.map(passwords::hash).orElse(""),
        clock.instant());
  }

  void setPassword(String name, String password) {
    if (!database.update(
        "UPDATE users SET password = ? WHERE name = ? AND oidc_identity = ''",
        passwords.hash(password),
        name)) {
      throw Rejected.notFound("the local user " + name);
    }
  }

  boolean hasPassword(String name, String password) {
    return passwords.matches(
        password, database.text("SELECT password FROM users WHERE name = ?", name).orElse(""));
  }

  /**
   * Creates or updates the user of an identity, and returns the name. It never changes a name, and
   * no other identity can take it.
   */
  String ofOidc(String identity, String wantedName, List<String> groups) {
    database.update(
        "INSERT INTO users VALUES (?, '', ?, '[]', 0, ?) ON CONFLICT DO NOTHING",
        OIDC + wantedName,
        identity,
        clock.instant());
    database.update(
        "UPDATE users SET oidc_groups = ?, oidc_signed_in_at = ? WHERE oidc_identity = ?",
        Documents.write(groups),
        clock.instant(),
        identity);
    return database
        .text("SELECT name FROM users WHERE oidc_identity = ?", identity)
        .orElseThrow(() ->
            new Rejected(
                RequestError.SIGN_IN_FAILED,
                "the user " + OIDC + wantedName + " belongs to another identity",
                "Ask an administrator to delete that user."));
  }

  /**
   * Renames a user who is named after the subject of {@code identity}, if its readable name is
   * free. Returns the old name. The user keeps all roles and tokens, and remains the author of all
   * changes.
   */
  Optional<String> replaceOpaqueName(Oidc.Identity identity) {
    String old = OIDC + identity.subject();
    String name = OIDC + identity.name();
    return database.inTransaction(() -> {
      if (!database.update(
          "INSERT INTO users SELECT ?, '', '', oidc_groups, oidc_signed_in_at, created_at FROM"
              + " users WHERE name = ? AND oidc_identity = ? ON CONFLICT DO NOTHING",
          name,
          old,
          identity.id())) {
        return Optional.empty();
      }
      NAME_COLUMNS.forEach((column, table) ->
          database.update(
              "UPDATE %1$s SET %2$s = ? WHERE %2$s = ?".formatted(table, column), name, old));
      for (String table : List.of("runs", "revisions")) {
        database.update(
            "UPDATE " + table + " SET authors = REPLACE(authors, ?, ?)",
            Documents.write(old),
            Documents.write(name));
      }
      database.update("DELETE FROM users WHERE name = ?", old);
      database.update("UPDATE users SET oidc_identity = ? WHERE name = ?", identity.id(), name);
      return Optional.of(old);
    });
  }

  /** Also ends the user's sessions, tokens and roles. */
  void delete(String name) {
    database.transaction(() -> {
      if (!database.update("DELETE FROM users WHERE name = ?", name)) {
        throw Rejected.notFound("the user " + name);
      }
      database.update("DELETE FROM grants WHERE subject = ?", name);
    });
  }
}
