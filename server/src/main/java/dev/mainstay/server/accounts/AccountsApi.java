package dev.mainstay.server.accounts;

import static dev.mainstay.server.http.Field.Type.TEXT;

import dev.mainstay.server.audit.AuditLog;
import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Caller;
import dev.mainstay.server.http.Input;
import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.http.Reply;
import dev.mainstay.server.http.RequestError;
import dev.mainstay.server.http.Role;
import dev.mainstay.server.http.Routes;
import dev.mainstay.server.http.Token;
import dev.mainstay.server.storage.Words;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The operations on users, roles and tokens.
 *
 * @param onDeleted receives the name of a deleted user
 */
public record AccountsApi(
    Accounts accounts,
    AuditLog audit,
    Predicate<String> clusterExists,
    Consumer<String> onDeleted) {
  private static final String SUBJECT =
      "The name of a user, or group:NAME for a group from OpenID Connect.";
  private static final String ROLE = "viewer, planner, operator or admin.";

  /** All users, sorted by name. */
  public record UserList(List<Users.User> users) {}

  /** Roles, sorted by subject. */
  public record GrantList(List<Grants.Grant> grants) {}

  /** The caller's tokens that have not expired. */
  public record TokenList(List<Token> tokens) {}

  /** The tokens of all users that have not expired. */
  public record UserTokenList(List<Credentials.UserToken> tokens) {}

  /** {@code showToken} renders a new token for the browser. */
  public void addTo(Routes routes, Function<Credentials.NewToken, Reply> showToken) {
    routes
        .api("GET", "/account", Access.SIGNED_IN, "Show the name and the roles of the caller.")
        .returns(Caller.class, Call::caller);
    routes
        .api("GET", "/tokens", Access.SIGNED_IN, "List the caller's tokens.")
        .returns(
            TokenList.class,
            call -> new TokenList(accounts.credentials().tokens(call.caller().name())));
    // Only a session can create a token, or a token could extend its own validity and roles.
    routes.form("/tokens", Access.SIGNED_IN, call -> showToken.apply(createToken(call)));
    routes
        .api("DELETE", "/tokens/{id}", Access.SIGNED_IN, "Revoke one of the caller's tokens.")
        .changes(this::revokeOwnToken, "/account");
    routes
        .api("GET", "/users/tokens", Access.SERVER_ADMIN, "List the tokens of all users.")
        .returns(UserTokenList.class, _ -> new UserTokenList(accounts.credentials().tokens()));
    routes
        .api("DELETE", "/users/tokens/{id}", Access.SERVER_ADMIN, "Revoke a token of any user.")
        .changes(call -> revokeToken(call, token(call, _ -> true)), "/admin");

    routes
        .api("GET", "/users", Access.SERVER_ADMIN, "List the users.")
        .returns(UserList.class, _ -> new UserList(accounts.users().list()));
    routes
        .api("POST", "/users", Access.SERVER_ADMIN, "Create a local user.")
        .required("name", TEXT, "The name of the user.")
        .required("password", TEXT, "At least 12 characters.")
        .optional("role", TEXT, "A role in all clusters: " + ROLE)
        .changes(this::createUser, "/admin");
    routes
        .api(
            "PUT",
            "/users/password",
            Access.SERVER_ADMIN,
            "Set the password of a local user, and revoke the user's sessions and tokens.")
        .required("name", TEXT, "The name of the user.")
        .required("password", TEXT, "At least 12 characters.")
        .changes(this::resetPassword, "/admin?saved=true");
    routes
        .api(
            "DELETE",
            "/users",
            Access.SERVER_ADMIN,
            "Delete a user with all sessions, tokens, roles and scheduled drills.")
        .required("name", TEXT, "The name of the user.")
        .changes(this::deleteUser, "/admin");

    addGrants(routes, "/grants", Access.SERVER_ADMIN, "all clusters", "/admin");
    addGrants(
        routes,
        "/clusters/{cluster}/grants",
        Access.ADMIN,
        "a cluster",
        "/clusters/{cluster}/settings");
  }

  private void addGrants(Routes routes, String path, Access access, String scope, String page) {
    routes
        .api("GET", path, access, "List the roles in " + scope + ".")
        .returns(GrantList.class, call -> new GrantList(accounts.grants().in(scope(call))));
    routes
        .api("PUT", path, access, "Set a role in " + scope + ".")
        .required("subject", TEXT, SUBJECT)
        .required("role", TEXT, ROLE)
        .changes(
            call ->
                grant(call, call.input().text("subject"), call.input().choice("role", Role.class)),
            page);
    routes
        .api("DELETE", path, access, "Remove a role in " + scope + ".")
        .required("subject", TEXT, SUBJECT)
        .changes(this::revoke, page);
  }

  private static String scope(Call call) {
    return call.parameters().getOrDefault("cluster", Caller.ALL);
  }

  private Credentials.NewToken createToken(Call call) {
    Input input = call.input();
    long days = input.number("days").orElse(90L);
    if (days < 1 || days > 365) {
      throw Rejected.invalid(
          "a token is valid for 1 to 365 days", "Choose a number in that range.");
    }
    String cluster = input.optional("cluster").orElse(Caller.ALL);
    if (!cluster.equals(Caller.ALL)) {
      call.caller().require(Role.VIEWER, cluster);
      if (!clusterExists.test(cluster)) {
        throw Rejected.notFound("cluster " + cluster);
      }
    }
    Credentials.NewToken created =
        accounts
            .credentials()
            .issueToken(
                call.caller().name(),
                input.text("name"),
                cluster,
                input.choice("role", Role.class),
                Duration.ofDays(days));
    audit.record(
        call,
        "token.create",
        "%s (%s): %s in %s"
            .formatted(
                created.token().id(),
                created.token().name(),
                Words.of(created.token().role()),
                cluster));
    return created;
  }

  private Credentials.UserToken token(Call call, Predicate<String> isOwner) {
    return accounts.credentials().tokens().stream()
        .filter(
            owned -> owned.token().id().equals(call.parameter("id")) && isOwner.test(owned.user()))
        .findFirst()
        .orElseThrow(() -> Rejected.notFound("the token " + call.parameter("id")));
  }

  private void revokeOwnToken(Call call) {
    Credentials.UserToken owned = token(call, call.caller().name()::equals);
    if (call.token().filter(used -> !used.includes(owned.token())).isPresent()) {
      throw new Rejected(
          RequestError.PERMISSION_DENIED,
          "a token cannot revoke a token that has a higher role or other clusters",
          "Revoke it on your account page.");
    }
    revokeToken(call, owned);
  }

  private void revokeToken(Call call, Credentials.UserToken owned) {
    accounts.credentials().revoke(owned.token());
    audit.record(call, "token.revoke", owned.token().label() + " of " + owned.user());
  }

  private void createUser(Call call) {
    String name = call.input().text("name");
    Optional<Role> role = call.input().optionalChoice("role", Role.class);
    if (!accounts.users().create(name, Optional.of(call.input().verbatim("password")))) {
      throw Rejected.conflict("the user " + name + " already exists", "Choose another name.");
    }
    audit.record(call, "user.create", name);
    role.ifPresent(its -> grant(call, name, its));
  }

  private void resetPassword(Call call) {
    String name = call.input().text("name");
    accounts.users().setPassword(name, call.input().verbatim("password"));
    accounts.credentials().revokeAll(name, call.cookie(Call.SESSION));
    audit.record(call, "user.password", name);
  }

  private void deleteUser(Call call) {
    String name = call.input().text("name");
    refuseOwn(call, name);
    accounts.users().delete(name);
    audit.record(call, "user.delete", name);
    onDeleted.accept(name);
  }

  private void grant(Call call, String subject, Role role) {
    if (!subject.matches(Grants.GROUP + ".+") && accounts.users().find(subject).isEmpty()) {
      throw Rejected.invalid(
          "there is no user named " + subject,
          "Create the user first. A user from OpenID Connect exists after the first sign-in. For a"
              + " group, write group:NAME.");
    }
    refuseOwn(call, subject);
    accounts.grants().set(new Grants.Grant(subject, scope(call), role));
    audit.record(call, "role.set", subject + ": " + Words.of(role));
  }

  private void revoke(Call call) {
    String subject = call.input().text("subject");
    refuseOwn(call, subject);
    accounts.grants().remove(subject, scope(call));
    audit.record(call, "role.remove", subject);
  }

  /** Keeps the last administrator from locking everyone out. */
  private static void refuseOwn(Call call, String subject) {
    if (subject.equals(call.caller().name()) && scope(call).equals(Caller.ALL)) {
      throw Rejected.conflict(
          "you cannot delete your own account or change your own role",
          "Ask another administrator.");
    }
  }
}
