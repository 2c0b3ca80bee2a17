package dev.mainstay.server.pages;

import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.ErrorBody;
import dev.mainstay.server.http.Listener;
import dev.mainstay.server.http.Reply;
import dev.mainstay.server.http.Route;
import dev.mainstay.server.storage.RandomText;
import gg.jte.ContentType;
import gg.jte.TemplateEngine;
import gg.jte.output.StringOutput;
import java.time.Duration;
import java.util.Map;
import java.util.function.Predicate;

/** Renders the compiled templates of {@code src/main/jte}. They escape every value. */
public final class Templates implements Listener.ErrorPages {
  private final TemplateEngine engine =
      TemplateEngine.createPrecompiled(null, ContentType.Html, null, "gg.jte.generated.mainstay");
  private final Predicate<String> hasVolumes;

  /** {@code hasVolumes} says whether a cluster has the add-on local-storage. */
  public Templates(Predicate<String> hasVolumes) {
    this.hasVolumes = hasVolumes;
  }

  /** A whole page, whose template has the parameters {@code frame} and {@code view}. */
  Reply page(String template, Call call, Object view) {
    return Reply.html(render(template, Map.of("frame", Frame.of(call, hasVolumes), "view", view)));
  }

  /** A part of a page, whose template has the parameter {@code view}. */
  public Reply part(String template, Object view) {
    return Reply.html(render(template, Map.of("view", view)));
  }

  /** A part of a page that the browser refreshes from {@code path}. */
  Live live(String template, Call call, Object view, String path, Duration every) {
    String html = render(template, Map.of("frame", Frame.of(call), "view", view));
    return new Live(path, every, html, RandomText.digest(html).substring(0, 16));
  }

  /** The response to a refresh. It is empty if the browser already shows that content. */
  Reply refreshed(Call call, Live live) {
    return live.version().equals(call.input().verbatim("seen"))
        ? Reply.NO_CONTENT
        : part("parts/live", live);
  }

  /** Responds with the page that shows {@code view}. */
  Route.Handler<Reply> showing(String template, Route.Handler<?> view) {
    return call -> page(template, call, view.handle(call));
  }

  /** Responds to the refreshes of a live part. */
  Route.Handler<Reply> refreshing(Route.Handler<Live> live) {
    return call -> refreshed(call, live.handle(call));
  }

  @Override
  public String render(ErrorBody.Cause error, boolean isPart) {
    return render(isPart ? "parts/error" : "error", Map.of("view", error));
  }

  private String render(String template, Map<String, Object> parameters) {
    StringOutput output = new StringOutput();
    engine.render(template + ".jte", parameters, output);
    return output.toString();
  }
}
