package dev.mainstay.server.pages;

import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Routes;
import dev.mainstay.server.timeline.TimelineApi;
import dev.mainstay.server.timeline.TimelineEntry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The timeline of a cluster. */
public record TimelinePage(Templates templates, TimelineApi timeline) {
  /** {@code kind} is empty if events of all kinds are shown, grouped into incidents. */
  public record View(List<TimelineEntry> entries, Optional<Long> next, String kind) {}

  public void addTo(Routes routes) {
    routes.page(
        "/clusters/{cluster}/timeline", Access.VIEWER, templates.showing("timeline", this::events));
    routes.page(
        "/clusters/{cluster}/live/timeline", Access.VIEWER, templates.refreshing(this::events));
  }

  /** Older pages are not refreshed, because each new event would shift them. */
  private Live events(Call call) {
    View view = view(call);
    Duration every = Duration.ofSeconds(call.input().number("skip").orElse(0L) == 0 ? 5 : 0);
    return templates.live(
        "parts/events", call, view, call.inCluster("/live/timeline?kind=" + view.kind()), every);
  }

  private View view(Call call) {
    Optional<String> kind = call.input().optional("kind");
    if (kind.isEmpty()) {
      TimelineApi.TimelineEntries page = timeline.entries(call);
      return new View(page.entries(), page.next(), "");
    }
    TimelineApi.TimelineEvents page = timeline.list(call);
    return new View(
        page.events().stream().map(TimelineEntry::of).toList(), page.next(), kind.get());
  }
}
