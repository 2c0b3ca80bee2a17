package dev.mainstay.server.timeline;

import dev.mainstay.operations.json.PlanJson;
import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Field;
import dev.mainstay.server.http.Routes;
import dev.mainstay.server.runs.Run;
import dev.mainstay.server.runs.RunKind;
import dev.mainstay.server.runs.Runs;
import dev.mainstay.server.storage.Database;
import dev.mainstay.server.storage.Words;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists the stored events of a cluster together with the server's own runs. */
public record TimelineApi(Database database, Runs runs) {
  private static final int PAGE = 100;
  private static final int ENTRIES_PER_PAGE = 25;

  /**
   * Events, newest first.
   *
   * @param next the value of {@code skip} for the next page, if there is one
   */
  public record TimelineEvents(List<TimelineEvent> events, Optional<Long> next) {}

  /** Ongoing incidents, and then all other entries, newest first. {@code next} is as for events. */
  public record TimelineEntries(List<TimelineEntry> entries, Optional<Long> next) {}

  public void addTo(Routes routes) {
    routes
        .api(
            "GET",
            "/clusters/{cluster}/timeline",
            Access.VIEWER,
            "List the health changes, failovers, actions of autopilot and runs, newest first.")
        .optional(
            "kind",
            Field.Type.TEXT,
            "One of: " + String.join(", ", Words.all(TimelineEvent.Kind.class)) + ".")
        .optional("skip", Field.Type.NUMBER, "The value of next in the previous page.")
        .returns(TimelineEvents.class, this::list);
    routes
        .api(
            "GET",
            "/clusters/{cluster}/timeline/entries",
            Access.VIEWER,
            "List the incidents, and the events that belong to none. Ongoing incidents come first.")
        .optional("skip", Field.Type.NUMBER, "The value of next in the previous page.")
        .returns(TimelineEntries.class, this::entries);
  }

  public TimelineEvents list(Call call) {
    Optional<TimelineEvent.Kind> kind =
        call.input().optionalChoice("kind", TimelineEvent.Kind.class);
    List<TimelineEvent> events =
        events(call.cluster()).reversed().stream()
            .filter(event -> kind.isEmpty() || kind.get() == event.kind())
            .toList();
    return page(call, events, PAGE, TimelineEvents::new);
  }

  public TimelineEntries entries(Call call) {
    Instant checkedAt =
        Instant.ofEpochMilli(
            database.number(
                "SELECT checked_at AS n FROM checks WHERE cluster = ?", call.cluster()));
    return page(
        call,
        FindIncidents.in(events(call.cluster()), checkedAt),
        ENTRIES_PER_PAGE,
        TimelineEntries::new);
  }

  /**
   * All retained events, oldest first. They are grouped before paging, so no page splits an
   * incident.
   */
  private List<TimelineEvent> events(String cluster) {
    return FailoverReports.reconcile(
        Stream.concat(
                new EventStore(database).list(cluster).stream(),
                runs.started(cluster).stream().map(run -> TimelineEvent.of(run, choice(run))))
            .sorted(Comparator.comparing(TimelineEvent::at))
            .toList());
  }

  /**
   * Only the plan says which backup or copy a run has used, because a request can leave that open.
   */
  private String choice(Run run) {
    if (!List.of(RunKind.VOLUME_RESTORE, RunKind.VOLUME_UNDO, RunKind.VOLUME_DISCARD)
        .contains(run.request().kind())) {
      return "";
    }
    return runs.review(run).stream()
        .flatMap(review -> review.plan().phases().stream())
        .flatMap(phase -> phase.steps().stream())
        .map(PlanJson.StepJson::what)
        .collect(Collectors.joining("; "));
  }

  private static <T, P> P page(
      Call call, List<T> all, int size, BiFunction<List<T>, Optional<Long>, P> constructor) {
    long skip = Math.clamp(call.input().number("skip").orElse(0L), 0, all.size());
    return constructor.apply(
        all.stream().skip(skip).limit(size).toList(),
        Optional.of(skip + size).filter(next -> next < all.size()));
  }
}
