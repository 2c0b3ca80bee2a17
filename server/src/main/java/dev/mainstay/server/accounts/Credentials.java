package dev.mainstay.server.accounts;

import dev.mainstay.server.http.Caller;
import dev.mainstay.server.http.Gate;
import dev.mainstay.server.http.Role;
import dev.mainstay.server.http.Token;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.RandomText;
import dev.mainstay.server.storage.Row;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/**
 * Sessions, API tokens and one-time sign-in links. Only the digests of their secrets are stored.
 */
public record Credentials(Database database, Users users, Grants grants, Clock clock)
    implements Gate.Identities {
  static final Duration SESSION_VALIDITY = Duration.ofHours(12);
  private static final Duration LINK_VALIDITY = Duration.ofMinutes(15);

  private enum Kind {
    SESSION,
    TOKEN,
    LINK
  }

  /** A token and the name of its user. */
  public record UserToken(String user, Token token) {}

  /** A token and its secret, which cannot be shown again. */
  public record NewToken(Token token, String secret) {}

  @Override
  public Optional<Gate.Identity> ofSession(String secret) {
    return find(Kind.SESSION, secret);
  }

  @Override
  public Optional<Gate.Identity> ofToken(String secret) {
    return find(Kind.TOKEN, secret);
  }

  private Optional<Gate.Identity> find(Kind kind, String secret) {
    return database
        .first(
            "SELECT * FROM credentials WHERE digest = ? AND kind = ? AND expires_at > ?",
            Credentials::userToken,
            RandomText.digest(secret),
            kind,
            clock.instant())
        .flatMap(found ->
            users
                .find(found.user())
                .map(grants::callerOf)
                .map(caller ->
                    new Gate.Identity(
                        caller.limitedTo(found.token().role(), found.token().cluster()),
                        Optional.of(found.token()).filter(_ -> kind == Kind.TOKEN))));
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

  /**
   * Revokes the sessions, tokens and links of {@code user}, except the session with the secret
   * {@code kept}.
   */
  void revokeAll(String user, String kept) {
    database.update(
        "DELETE FROM credentials WHERE user_name = ? AND NOT (kind = ? AND digest = ?)",
        user,
        Kind.SESSION,
        RandomText.digest(kept));
  }

  String issueLink(String user) {
    return issue(Kind.LINK, user, "", Caller.ALL, Role.ADMIN, LINK_VALIDITY).secret();
  }

  /** The user of a link. Only the first call finds it. */
  Optional<String> redeemLink(String secret) {
    return database.text(
        "DELETE FROM credentials WHERE digest = ? AND kind = ? AND expires_at > ? RETURNING"
            + " user_name",
        RandomText.digest(secret),
        Kind.LINK,
        clock.instant());
  }

  NewToken issueToken(String user, String name, String cluster, Role role, Duration validity) {
    return issue(Kind.TOKEN, user, name, cluster, role, validity);
  }

  /** The tokens that have not expired, by user and then by age. */
  public List<UserToken> tokens() {
    return database.list(
        "SELECT * FROM credentials WHERE kind = ? AND expires_at > ? ORDER BY user_name,"
            + " created_at",
        Credentials::userToken,
        Kind.TOKEN,
        clock.instant());
  }

  public List<Token> tokens(String user) {
    return tokens().stream()
        .filter(owned -> owned.user().equals(user))
        .map(UserToken::token)
        .toList();
  }

  void revoke(Token token) {
    database.update("DELETE FROM credentials WHERE id = ?", token.id());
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

  private static UserToken userToken(Row row) {
    return new UserToken(
        row.text("user_name"),
        new Token(
            row.text("id"),
            row.text("name"),
            row.text("cluster"),
            row.word("role", Role.class),
            row.time("expires_at")));
  }
}
