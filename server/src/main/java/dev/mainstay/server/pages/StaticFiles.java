package dev.mainstay.server.pages;

import dev.mainstay.model.ResourceText;
import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Reply;
import dev.mainstay.server.http.Routes;
import java.util.function.Supplier;

/**
 * The scripts, styles and documents that are part of the program. Nothing is loaded from elsewhere.
 */
public final class StaticFiles {
  private StaticFiles() {}

  public static void addTo(Routes routes) {
    add(routes, "/static/mainstay.css", "text/css", () -> resource("mainstay.css"));
    add(routes, "/static/monitoring.css", "text/css", () -> resource("monitoring.css"));
    add(routes, "/static/mainstay.js", "text/javascript", () -> resource("mainstay.js"));
    add(routes, "/static/icon.svg", "image/svg+xml", () -> resource("icon.svg"));
    add(routes, "/static/htmx.js", "text/javascript", StaticFiles::htmx);
    add(routes, "/api/openapi.json", "application/json", () -> resource("openapi.json"));
    routes.page("/healthz", Access.PUBLIC, _ -> Reply.of("text/plain", "ok\n"));
  }

  private static void add(Routes routes, String path, String type, Supplier<String> content) {
    routes.page(
        path,
        Access.PUBLIC,
        _ ->
            Reply.of(type + "; charset=utf-8", content.get())
                .withHeader("Cache-Control", "max-age=300"));
  }

  private static String htmx() {
    String version =
        resource("/META-INF/maven/org.webjars.npm/htmx.org/pom.properties")
            .replaceFirst("(?s).*version=(\\S+).*", "$1");
    return resource("/META-INF/resources/webjars/htmx.org/" + version + "/dist/htmx.min.js");
  }

  private static String resource(String name) {
    return ResourceText.of(StaticFiles.class, name);
  }
}
