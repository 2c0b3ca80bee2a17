package dev.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.http.Route;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tries every route with every role. The golden file shows who gets through. */
final class AccessIT {
  private static final Pattern DENIED =
      Pattern.compile("sign-in-required|permission-denied|cluster demo does not exist");

  private record Visitor(String name, FormClient browser, ApiClient api) {}

  @Test
  void everyRouteAdmitsExactlyTheRolesThatAreListed(@TempDir Path directory) throws IOException {
    try (RunningServer running = new RunningServer(directory)) {
      running.addCluster("demo");
      running.addCluster("other");
      String url = running.server.url();
      List<Visitor> visitors =
          new ArrayList<>(
              List.of(
                  new Visitor("anonymous", new FormClient(url), new ApiClient(url, "mst_wrong"))));
      for (List<String> user :
          List.of(
              List.of("outsider", "admin", "other"),
              List.of("viewer", "viewer", "demo"),
              List.of("planner", "planner", "demo"),
              List.of("operator", "operator", "demo"),
              List.of("demo-admin", "admin", "demo"))) {
        FormClient browser = running.user(user.get(0), user.get(1), user.get(2));
        visitors.add(new Visitor(user.get(0), browser, browser.api()));
      }
      visitors.add(new Visitor("server-admin", running.browser, running.api));
      running.api.post("/clusters/demo/runs", "kind", "apply");

      StringBuilder table = new StringBuilder();
      // Signing out ends the session, so it comes last.
      for (Route route :
          running.server.routes().stream()
              .sorted(
                  Comparator.comparing((Route its) -> its.path().equals("/logout"))
                      .thenComparing(Route::path))
              .toList()) {
        List<Visitor> admitted =
            visitors.stream().filter(visitor -> isAdmitted(visitor, route)).toList();
        assertThat(visitors).as(route.path()).endsWith(admitted.toArray(Visitor[]::new));
        table.append(
            "%-13s %-6s %s\n".formatted(admitted.getFirst().name(), route.method(), route.path()));
      }
      Golden.check(Path.of("src/test/resources/lowest-role-of-each-route.txt"), table.toString());
    }
  }

  private static boolean isAdmitted(Visitor visitor, Route route) {
    String path =
        route
            .path()
            .replace("{cluster}", "demo")
            .replace("{number}", "1")
            .replaceAll("\\{\\w+}", "missing");
    HttpResponse<String> response =
        route.contract().isPresent()
            ? visitor.api().send(route.method(), path, "")
            : route.method().equals("GET")
                ? visitor.browser().get(path)
                : visitor.browser().submit(path);
    assertThat(response.statusCode()).as("%s: %s", path, response.body()).isNotEqualTo(500);
    assertThat(response.headers().firstValue("Content-Security-Policy").orElse(""))
        .startsWith("default-src 'none'")
        .doesNotContain("unsafe");
    return !response.headers().firstValue("Location").orElse("").startsWith("/login?")
        && !(response.statusCode() >= 400 && DENIED.matcher(response.body()).find());
  }

  @Test
  void rolesAlsoLimitKindsOfRunsTokensAndLists(@TempDir Path directory) {
    try (RunningServer running = new RunningServer(directory)) {
      running.addCluster("demo");
      running.addCluster("other");
      ApiClient operator = running.user("olga", "operator", "demo").api();
      for (String kind : List.of("restore", "recover", "undo", "reset")) {
        operator.fails(
            "permission-denied", "POST", "/clusters/demo/runs", "kind", kind, "backup", "any");
      }
      String reset = ApiClient.pathOf(running.api.post("/clusters/demo/runs", "kind", "reset"));
      operator.fails("permission-denied", "POST", reset + "/approve", "digest", "any");
      operator.fails("permission-denied", "POST", reset + "/stop");
      assertThat(operator.get("/clusters").findValuesAsString("name")).containsExactly("demo");
      assertThat(operator.send("GET", "/metrics", "").body())
          .contains("cluster=\"demo\"")
          .doesNotContain("other\"");

      ApiClient limited = running.browser.api("role", "viewer", "cluster", "demo");
      limited.get("/clusters/demo");
      limited.fails("permission-denied", "POST", "/clusters/demo/check");
      limited.fails("resource-not-found", "GET", "/clusters/other");
      running.browser.api("cluster", "demo").fails("permission-denied", "GET", "/users");

      running.api.call("DELETE", "/clusters/demo?confirm=demo");
      running.addCluster("demo");
      operator.fails("resource-not-found", "GET", "/clusters/demo");
      limited.fails("sign-in-required", "GET", "/clusters/demo");
      running.api.call("DELETE", "/users?name=olga");
      operator.fails("sign-in-required", "GET", "/account");
      running.api.fails("request-conflict", "DELETE", "/users?name=admin");
      assertThat(running.api.get("/audit").findValuesAsString("action"))
          .contains("sign-in", "cluster.remove", "user.delete", "role.set", "run.request");
    }
  }

  @Test
  void aPlannerOnlyProposesAndTokensStayWithinTheirLimits(@TempDir Path directory) {
    try (RunningServer running = new RunningServer(directory)) {
      ApiClient admin = running.api;
      running.addCluster("demo");
      admin.call("PUT", "/clusters/demo", "needsSecondPerson", true);
      FormClient olga = running.user("olga", "admin", "demo");
      ApiClient planner = olga.api("role", "planner", "name", "pull requests");
      String runs = "/clusters/demo/runs";
      planner.fails("invalid-request", "POST", runs, "kind", "apply");
      planner.fails(
          "invalid-request", "POST", runs, "kind", "apply", "authors", List.of("stranger"));
      planner.fails(
          "permission-denied", "POST", runs, "kind", "backup", "authors", List.of("admin"));
      JsonNode drill =
          planner.post(
              runs,
              "kind",
              "drill",
              "fault",
              "etcd-leader",
              "duration",
              "9m",
              "authors",
              List.of("Admin"),
              "message",
              "Quarterly test");
      planner.settled(drill, "plan-failed");
      planner.fails("permission-denied", "POST", runs + "/1/approve", "digest", "any");
      planner.fails(
          "permission-denied",
          "POST",
          ApiClient.pathOf(admin.post(runs, "kind", "apply")) + "/stop");
      assertThat(olga.get(runs + "/1").body())
          .contains("for 9m", "Authors: olga, admin", "Quarterly test");

      ApiClient strong = olga.api();
      String id = admin.get("/users/tokens").at("/tokens/2/token/id").asString();
      planner.fails("permission-denied", "DELETE", "/tokens/" + id);
      for (String task : List.of("drill", "backup")) {
        strong.post(
            "/clusters/demo/schedules",
            "task",
            task,
            "fault",
            "etcd-leader",
            "cron",
            "0 0 1 7 *",
            "timeZone",
            "UTC",
            "confirm",
            "demo");
      }
      admin.call("DELETE", "/users/tokens/" + id);
      strong.fails("sign-in-required", "GET", "/account");
      admin.call("PUT", "/users/password", "name", "olga", "password", RunningServer.PASSWORD);
      planner.fails("sign-in-required", "GET", "/account");
      admin.call("DELETE", "/users?name=olga");
      assertThat(admin.get("/clusters/demo/schedules").findValuesAsString("task"))
          .containsExactly("backup");
      assertThat(
              admin
                  .get("/clusters/demo/audit")
                  .path("entries")
                  .valueStream()
                  .map(JsonNode::toString))
          .anySatisfy(entry ->
              assertThat(entry)
                  .contains("(pull requests)", "request.refused", "/approve: permission-denied"))
          .anySatisfy(entry -> assertThat(entry).contains("run.finish", "1: plan-failed"));
    }
  }
}
