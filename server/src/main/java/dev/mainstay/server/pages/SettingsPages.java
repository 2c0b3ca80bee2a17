package dev.mainstay.server.pages;

import dev.mainstay.server.access.KubernetesRoles;
import dev.mainstay.server.accounts.Accounts;
import dev.mainstay.server.accounts.Credentials;
import dev.mainstay.server.accounts.Grants;
import dev.mainstay.server.accounts.SignIn;
import dev.mainstay.server.accounts.Users;
import dev.mainstay.server.audit.AuditLog;
import dev.mainstay.server.clusters.Clusters;
import dev.mainstay.server.clusters.ClustersApi;
import dev.mainstay.server.clusters.StateFiles;
import dev.mainstay.server.clusters.Workspaces;
import dev.mainstay.server.health.Observations;
import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Caller;
import dev.mainstay.server.http.Routes;
import dev.mainstay.server.http.Token;
import dev.mainstay.server.notifications.Webhooks;
import dev.mainstay.server.runs.Retention;
import dev.mainstay.server.schedules.Schedules;
import java.util.List;

/** The pages for signing in, for accounts, and for the settings of the server and of clusters. */
public record SettingsPages(
    Templates templates,
    Accounts accounts,
    ClustersApi clusters,
    Workspaces workspaces,
    Schedules schedules,
    Webhooks webhooks,
    AuditLog audit,
    Observations observations,
    Retention retention) {

  /** {@code next} is the page to open afterwards. */
  public record SignInView(String next, boolean hasOidc) {}

  /** The user's own account. */
  public record AccountView(Users.User user, List<Token> tokens, boolean isSaved) {}

  /** The users and webhooks of the server, and the roles in all clusters. */
  public record AdminView(
      List<Users.User> users,
      List<Grants.Grant> grants,
      List<Webhooks.Webhook> webhooks,
      List<Credentials.UserToken> tokens,
      Retention.Periods retention,
      boolean isSaved) {}

  /** The settings of one cluster. */
  public record SettingsView(
      Clusters.Cluster cluster,
      ClustersApi.SecretList secrets,
      List<StateFiles.HostKey> hostKeys,
      List<Grants.Grant> grants) {}

  /** The schedules of one cluster. */
  public record SchedulesView(List<Schedules.Schedule> schedules, NodeChoices choices) {}

  public void addTo(Routes routes, boolean hasOidc) {
    routes.page(
        "/login",
        Access.PUBLIC,
        templates.showing("login", call -> new SignInView(SignIn.next(call), hasOidc)));
    routes.page(
        "/account",
        Access.SIGNED_IN,
        templates.showing(
            "account",
            call ->
                new AccountView(
                    accounts.users().find(call.caller().name()).orElseThrow(),
                    accounts.credentials().tokens(call.caller().name()),
                    call.input().flag("saved"))));
    routes.page(
        "/admin",
        Access.SERVER_ADMIN,
        templates.showing(
            "admin",
            call ->
                new AdminView(
                    accounts.users().list(),
                    accounts.grants().in(Caller.ALL),
                    webhooks.list(),
                    accounts.credentials().tokens(),
                    retention.periods(),
                    call.input().flag("saved"))));
    routes.page(
        "/clusters/{cluster}/access",
        Access.VIEWER,
        templates.showing(
            "access",
            call -> KubernetesRoles.in(workspaces.clusters().currentFiles(call.cluster()))));
    routes.page("/audit", Access.SERVER_ADMIN, templates.showing("audit", audit::list));
    routes.page("/clusters/{cluster}/audit", Access.ADMIN, templates.showing("audit", audit::list));
    routes.page(
        "/clusters/{cluster}/schedules",
        Access.VIEWER,
        templates.showing(
            "schedules",
            call ->
                new SchedulesView(
                    schedules.list(call.cluster()), NodeChoices.of(observations, call.cluster()))));
    routes.page(
        "/clusters/{cluster}/settings",
        Access.ADMIN,
        templates.showing(
            "settings",
            call ->
                new SettingsView(
                    workspaces.clusters().get(call.cluster()),
                    clusters.secrets(call.cluster()),
                    workspaces.stateFiles().hostKeys(call.cluster()),
                    accounts.grants().in(call.cluster()))));
  }
}
