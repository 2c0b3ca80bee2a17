package dev.mainstay.server.accounts;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.model.Message;
import dev.mainstay.server.audit.AuditLog;
import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.http.Reply;
import dev.mainstay.server.http.RequestError;
import dev.mainstay.server.http.Routes;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.Documents;
import dev.mainstay.server.storage.RandomText;
import dev.mainstay.server.storage.Vault;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/** The routes that start and end sessions, and that change a user's own password. */
public final class SignIn {
  private static final String OIDC_COOKIE = "mainstay_oidc";
  private static final Duration OIDC_VALIDITY = Duration.ofMinutes(10);

  private final Accounts accounts;
  private final SignInLimit limit;
  private final AuditLog audit;
  private final Clock clock;

  /** What the browser keeps, encrypted, while the user is at the identity provider. */
  record Pending(Oidc.Attempt attempt, String next, Instant expiresAt) {}

  public SignIn(Accounts accounts, Database database, AuditLog audit, Clock clock) {
    this.accounts = accounts;
    this.limit = new SignInLimit(database, clock);
    this.audit = audit;
    this.clock = clock;
  }

  public void addTo(Routes routes) {
    routes.form("/login", Access.PUBLIC, this::withPassword);
    routes.page("/login/link", Access.PUBLIC, this::withLink);
    routes.form("/logout", Access.SIGNED_IN, this::signOut);
    routes.form("/account/password", Access.SIGNED_IN, this::changePassword);
  }

  /** Adds the routes of OpenID Connect. {@code url} supplies the URL that users open. */
  public void addTo(Routes routes, Oidc oidc, Vault vault, Supplier<String> url) {
    Supplier<URI> callback = () -> URI.create(url.get() + "/login/oidc/callback");
    routes.page(
        "/login/oidc",
        Access.PUBLIC,
        call -> {
          Pending pending =
              new Pending(Oidc.Attempt.create(), next(call), clock.instant().plus(OIDC_VALIDITY));
          return Reply.redirect(oidc.authorizationUrl(pending.attempt(), callback.get()).toString())
              .withCookie(
                  OIDC_COOKIE, vault.seal(OIDC_COOKIE, Documents.write(pending)), OIDC_VALIDITY);
        });
    routes.page(
        "/login/oidc/callback",
        Access.PUBLIC,
        call -> {
          Pending pending = pending(call, vault);
          Oidc.Identity identity =
              oidc.identify(pending.attempt(), callback.get(), call.input().verbatim("code"));
          Optional<String> oldName = accounts.users().replaceOpaqueName(identity);
          String user = accounts.users().ofOidc(identity.id(), identity.name(), identity.groups());
          oldName.ifPresent(
              old -> audit.record(user, call.address(), "", "user.rename", "was " + old));
          return startSession(call, user, "OpenID Connect", pending.next())
              .withCookie(OIDC_COOKIE, "", Duration.ZERO);
        });
  }

  private Pending pending(Call call, Vault vault) {
    if (call.input().verbatim("code").isBlank()) {
      throw new Rejected(
          RequestError.SIGN_IN_FAILED,
          "the identity provider refused the sign-in",
          "Ask its administrator for access to this application.");
    }
    return vault
        .tryUnseal(OIDC_COOKIE, call.cookie(OIDC_COOKIE))
        .map(text -> Documents.read(text, Pending.class))
        .filter(pending -> pending.expiresAt().isAfter(clock.instant()))
        .filter(pending -> pending.attempt().state().equals(call.input().verbatim("state")))
        .orElseThrow(() ->
            new Rejected(
                RequestError.SIGN_IN_FAILED,
                "this sign-in has expired, or was started in another browser",
                "Sign in again."));
  }

  private Reply withPassword(Call call) {
    String user = call.input().text("user").toLowerCase(Locale.ROOT);
    verify(call, user, call.input().verbatim("password"));
    return startSession(call, user, "password", next(call));
  }

  private void verify(Call call, String user, String password) {
    // People type passwords into the wrong field, so an unknown name is not stored.
    String recorded = accounts.users().find(user).map(Users.User::name).orElse("(unknown user)");
    String counted = RandomText.digest(user);
    limit.count(counted, call.address());
    if (!accounts.users().hasPassword(user, password)) {
      audit.record(recorded, call.address(), "", "sign-in.failed", "wrong password");
      throw new Rejected(
          RequestError.SIGN_IN_FAILED,
          "the user name or the password is wrong",
          "Check both, then try again.");
    }
    limit.succeeded(counted, call.address());
  }

  private Reply withLink(Call call) {
    String user =
        accounts
            .credentials()
            .redeemLink(call.input().verbatim("secret"))
            .orElseThrow(() ->
                new Rejected(
                    RequestError.SIGN_IN_FAILED,
                    "this link has expired or was already used",
                    Message.of(
                            "Run %s on the console's machine to create a new link.",
                            mainstay("serve login"))
                        .toString()));
    return startSession(call, user, "one-time link", "/");
  }

  private Reply startSession(Call call, String user, String method, String next) {
    audit.record(user, call.address(), "", "sign-in", method);
    return Reply.redirect(next)
        .withCookie(
            Call.SESSION, accounts.credentials().startSession(user), Credentials.SESSION_VALIDITY);
  }

  /** The page to open after signing in. It is always a path on this server. */
  public static String next(Call call) {
    return Optional.of(call.input().verbatim("next"))
        .filter(path -> path.length() < 200 && path.matches("(/[\\w-]+)+"))
        .orElse("/");
  }

  private Reply signOut(Call call) {
    accounts.credentials().endSession(call.cookie(Call.SESSION));
    return Reply.redirect("/login").withCookie(Call.SESSION, "", Duration.ZERO);
  }

  private Reply changePassword(Call call) {
    String user = call.caller().name();
    boolean hadPassword = accounts.users().find(user).filter(Users.User::hasPassword).isPresent();
    if (hadPassword) {
      verify(call, user, call.input().verbatim("current"));
    }
    accounts.users().setPassword(user, call.input().verbatim("password"));
    if (hadPassword) {
      accounts.credentials().revokeAll(user, call.cookie(Call.SESSION));
    } else {
      accounts.credentials().endOtherSessions(user, call.cookie(Call.SESSION));
    }
    audit.record(call, "user.password", user);
    return Reply.redirect("/account?saved=true");
  }
}
