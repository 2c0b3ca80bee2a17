package dev.mainstay.server.accounts;

import dev.mainstay.server.http.Caller;
import dev.mainstay.server.http.Gate;
import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.http.Role;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.RandomText;
import dev.mainstay.server.storage.Row;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Sessions, API tokens and one-time sign-in links. Only the digests of their secrets are stored.
 */
public final class Credentials implements Gate.Identities {
  static final Duration SESSION_VALIDITY = Duration.ofHours(12);
  private static final Duration LINK_VALIDITY = Duration.ofMinutes(15);

  private final Database database;
  private final Users users;
  private final Grants grants;
  private final Clock clock;

  private enum Kind {
    SESSION,
    TOKEN,
    LINK
  }

  /** A token has the roles of its user, limited to {@code role} and {@code cluster}. */
  public record Token(String id, String name, String cluster, Role role, Instant expiresAt) {}

  /** A token and its secret, which cannot be shown again. */
  public record NewToken(Token token, String secret) {}

  public Credentials(Database database, Users users, Grants grants, Clock clock) {
    this.database = database;
    this.users = users;
    this.grants = grants;
    this.clock = clock;
  }

  @Override
  public Optional<Caller> ofSession(String secret) {
    return find(Kind.SESSION, secret);
  }

  @Override
  public Optional<Caller> ofToken(String secret) {
    return find(Kind.TOKEN, secret);
  }

  private Optional<Caller> find(Kind kind, String secret) {
    return database
        .first(
            "SELECT * FROM credentials WHERE digest = ? AND kind = ? AND expires_at > ?",
            row -> Map.entry(row.text("user_name"), token(row)),
            RandomText.digest(secret),
            kind,
            clock.instant())
        .flatMap(found ->
            users
                .find(found.getKey())
                .map(grants::callerOf)
                .map(caller ->
                    caller.limitedTo(found.getValue().role(), found.getValue().cluster())));
  }

  String startSession(String user) {
    return issue(Kind.SESSION, user, "", Caller.ALL, Role.ADMIN, SESSION_VALIDITY).secret();
  }

  void endSession(String secret) {
    database.update(
        "DELETE FROM credentials WHERE digest = ? AND kind = ?",
        RandomText.digest(secret),
        Kind.SESSION);
  }

  /** Ends the sessions of {@code user}, except the one with the secret {@code kept}. */
  void endOtherSessions(String user, String kept) {
    database.update(
        "DELETE FROM credentials WHERE user_name = ? AND kind = ? AND digest <> ?",
        user,
        Kind.SESSION,
        RandomText.digest(kept));
  }

  String issueLink(String user) {
    return issue(Kind.LINK, user, "", Caller.ALL, Role.ADMIN, LINK_VALIDITY).secret();
  }

  /** The user of a link. Only the first call finds it. */
  Optional<String> redeemLink(String secret) {
    return database.first(
        "DELETE FROM credentials WHERE digest = ? AND kind = ? AND expires_at > ? RETURNING"
            + " user_name",
        row -> row.text("user_name"),
        RandomText.digest(secret),
        Kind.LINK,
        clock.instant());
  }

  NewToken issueToken(String user, String name, String cluster, Role role, Duration validity) {
    return issue(Kind.TOKEN, user, name, cluster, role, validity);
  }

  public List<Token> tokens(String user) {
    return database.list(
        "SELECT * FROM credentials WHERE user_name = ? AND kind = ? AND expires_at > ? ORDER BY"
            + " created_at",
        Credentials::token,
        user,
        Kind.TOKEN,
        clock.instant());
  }

  void revokeToken(String user, String id) {
    if (!database.update(
        "DELETE FROM credentials WHERE user_name = ? AND id = ? AND kind = ?",
        user,
        id,
        Kind.TOKEN)) {
      throw Rejected.notFound("the token " + id);
    }
  }

  private NewToken issue(
      Kind kind, String user, String name, String cluster, Role role, Duration validity) {
    Instant now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
    // The prefix lets secret scanners recognize a token.
    String secret = (kind == Kind.TOKEN ? "mst_" : "") + RandomText.secret();
    Token token = new Token(RandomText.id(), name, cluster, role, now.plus(validity));
    database.update("DELETE FROM credentials WHERE expires_at <= ?", now);
    database.update(
        "INSERT INTO credentials VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)",
        token.id(),
        RandomText.digest(secret),
        kind,
        user,
        name,
        cluster,
        role,
        now,
        token.expiresAt());
    return new NewToken(token, secret);
  }

  private static Token token(Row row) {
    return new Token(
        row.text("id"),
        row.text("name"),
        row.text("cluster"),
        row.word("role", Role.class),
        row.time("expires_at"));
  }
}
