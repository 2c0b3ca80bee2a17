package dev.mainstay.server.pages;

import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Routes;
import dev.mainstay.server.timeline.TimelineApi;
import java.time.Duration;

/** The timeline of a cluster. */
public record TimelinePage(Templates templates, TimelineApi timeline) {
  /** {@code kind} is empty if all events are shown. */
  public record View(TimelineApi.TimelineEvents page, String kind) {}

  public void addTo(Routes routes) {
    routes.page(
        "/clusters/{cluster}/timeline",
        Access.VIEWER,
        call -> templates.page("timeline", call, events(call)));
    routes.page(
        "/clusters/{cluster}/live/timeline",
        Access.VIEWER,
        call -> templates.refreshed(call, events(call)));
  }

  /** Older pages are not refreshed, because each new event would shift them. */
  private Live events(Call call) {
    View view = new View(timeline.list(call), call.input().optional("kind").orElse(""));
    return templates.live(
        "parts/events",
        call,
        view,
        "/clusters/" + call.cluster() + "/live/timeline?kind=" + view.kind(),
        Duration.ofSeconds(call.input().number("skip").orElse(0L) == 0 ? 5 : 0));
  }
}
