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
}
