package dev.mainstay.server.accounts;

import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.server.http.Caller;
import dev.mainstay.server.http.Role;
import dev.mainstay.server.storage.Database;
import java.time.Clock;
import java.util.Optional;

/** The stores of this package, and the links that the owner of the server's files can create. */
public record Accounts(Users users, Grants grants, Credentials credentials) {
  /** The local user that a new server creates. */
  public static final String FIRST_ADMIN = "admin";

  public static Accounts in(Database database, Clock clock) {
    Users users = new Users(database, clock);
    Grants grants = new Grants(database);
    return new Accounts(users, grants, new Credentials(database, users, grants, clock));
  }

  /** Whether an administrator of the server has a password or uses OpenID Connect. */
  public boolean canAdminSignIn() {
    return users.list().stream()
        .anyMatch(user ->
            (user.hasPassword() || !user.isLocal()) && grants.callerOf(user).isServerAdmin());
  }

  /**
   * The path of a one-time link that signs {@code user} in. For {@link #FIRST_ADMIN}, it also
   * restores the account and its role, so that a server can always be recovered.
   *
   * @throws Failure.Usage if there is no such user
   */
  public String signInPath(String user) {
    if (user.equals(FIRST_ADMIN)) {
      users.create(user, Optional.empty());
      grants.set(new Grants.Grant(user, Caller.ALL, Role.ADMIN));
    }
    if (users.find(user).isEmpty()) {
      throw new Failure.Usage(
          GeneralError.USAGE,
          "the console has no user named " + user,
          "Leave out `--user` to sign in as " + FIRST_ADMIN + ".");
    }
    return "/login/link?secret=" + credentials.issueLink(user);
  }

  /** Whether {@code user} exists, and has {@code role} in {@code cluster} now. */
  public boolean has(String user, Role role, String cluster) {
    return users
        .find(user)
        .map(grants::callerOf)
        .filter(caller -> caller.has(role, cluster))
        .isPresent();
  }
}
