package dev.mainstay.server.timeline;

import dev.mainstay.cluster.history.Failover;
import dev.mainstay.server.runs.RunKind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Mutable: groups events into incidents. Incidents are not stored, because a node that was
 * unreachable delivers its events late.
 *
 * <ol>
 *   <li>A symptom continues the incident of its subject, even shortly after a recovery.
 *   <li>Symptoms that begin together are one incident. Any other symptom starts a new one.
 *   <li>An incident ends when checks no longer report it. If no check has seen it, it ends when its
 *       failovers are reverted.
 *   <li>A run or an alert belongs to the open incident whose subject it names. Otherwise it belongs
 *       to the newest one that checks report, if that changed within an hour before or after it.
 *   <li>What happened to the volumes of a lost node belongs to the last incident of that node.
 * </ol>
 */
final class FindIncidents {
  /** A restore can finish long after the checks have stopped reporting the replaced node. */
  private static final Duration LONGEST_RESTORE = Duration.ofDays(1);

  private final List<IncidentBuilder> incidents = new ArrayList<>();
  private final List<IncidentBuilder> recent = new ArrayList<>();
  private final Map<String, IncidentBuilder> lastOfNode = new HashMap<>();
  private final List<TimelineEntry> entries = new ArrayList<>();

  /** The runs that name no subject, each with the incident that it may belong to. */
  private final List<Map.Entry<TimelineEvent, IncidentBuilder>> candidates = new ArrayList<>();

  private FindIncidents() {}

  /**
   * Returns the ongoing incidents and then all other entries, each newest first.
   *
   * @param events oldest first
   * @param checkedAt the time of the last check
   */
  static List<TimelineEntry> in(List<TimelineEvent> events, Instant checkedAt) {
    FindIncidents found = new FindIncidents();
    events.forEach(found::add);
    found.candidates.forEach(run ->
        found.addTo(
            Optional.of(run.getValue())
                .filter(incident -> incident.changedAround(run.getKey().at())),
            run.getKey()));
    found.incidents.forEach(
        incident -> found.entries.add(TimelineEntry.of(incident.build(checkedAt))));
    found.entries.sort(
        Comparator.comparing(TimelineEntry::isOngoing).thenComparing(TimelineEntry::at));
    return found.entries.reversed();
  }

  private void add(TimelineEvent event) {
    recent.removeIf(incident -> incident.hasExpired(event.at()));
    switch (event.kind()) {
      case HEALTH -> addCheck(event);
      case FAILOVER -> addFailover(event);
      case RUN, AUTOPILOT -> addRun(event);
    }
  }

  private void addCheck(TimelineEvent event) {
    List<Symptom> causes = Symptom.ofCheck(event);
    List<IncidentBuilder> open = recent.stream().filter(IncidentBuilder::isOpen).toList();
    if (causes.isEmpty() && open.isEmpty()) {
      entries.add(TimelineEntry.of(event));
    }
    addCauses(causes, event);
    // A check that could not inspect the cluster proves no recovery.
    if (event.state().equals("unreachable") || event.state().equals("unknown")) {
      return;
    }
    for (IncidentBuilder incident : open) {
      boolean isOver =
          causes.isEmpty() || (incident.isConfirmed() && causes.stream().noneMatch(incident::has));
      incident.resolve(
          symptom ->
              isOver
                  || (symptom.source() == Symptom.Source.CHECK
                      && causes.stream().noneMatch(symptom::isLike)),
          event);
    }
  }

  private void addCauses(List<Symptom> causes, TimelineEvent event) {
    // A cause with a new subject explains a failover, or takes the place of a cause that is gone.
    Optional<IncidentBuilder> related =
        newest(incident -> incident.isOpen() && causes.stream().noneMatch(incident::has));
    for (Symptom cause : causes) {
      IncidentBuilder incident = incidentOf(cause, event.at(), related);
      if (!incident.has(cause)) {
        related = Optional.of(incident);
      }
      incident.add(cause, event);
    }
  }

  private void addFailover(TimelineEvent event) {
    Symptom symptom = Symptom.ofFailover(event);
    IncidentBuilder last = lastOfNode.get(symptom.subject());
    if (event.isFault()) {
      IncidentBuilder incident = incidentOf(symptom, event.at(), Optional.empty());
      incident.add(symptom, event);
      lastOfNode.put(symptom.subject(), incident);
    } else if (event.what().equals(Failover.VIRTUAL_IP_MOVED)) {
      addTo(newest(incident -> incident.hasJustChanged(event.at())), event);
    } else if (last != null && last.has(symptom)) {
      last.resolve(symptom::isLike, event);
    } else {
      addTo(newest(incident -> incident.isAbout(symptom.subject())), event);
    }
  }

  private void addRun(TimelineEvent event) {
    List<String> words = List.of(event.detail().split("[^a-z0-9-]+", -1));
    // A backup repairs nothing, and scheduled ones would displace the runs that do.
    boolean isBackup =
        List.of(RunKind.BACKUP.title(), RunKind.VOLUME_BACKUP.title()).contains(event.what())
            || event.what().matches(".* (etcd|volumes) backup");
    if (isBackup) {
      entries.add(TimelineEntry.of(event));
      return;
    }
    Optional<IncidentBuilder> named =
        event
            .lostNode()
            .flatMap(node -> lastAbout(node, event.at().minus(LONGEST_RESTORE)))
            .or(() ->
                newest(
                    incident -> incident.isOpen() && words.stream().anyMatch(incident::isAbout)));
    Optional<IncidentBuilder> confirmed = newest(IncidentBuilder::isConfirmed);
    if (named.isEmpty() && confirmed.isPresent()) {
      candidates.add(Map.entry(event, confirmed.get()));
    } else {
      addTo(named, event);
    }
  }

  private Optional<IncidentBuilder> lastAbout(String node, Instant since) {
    return incidents.reversed().stream()
        .filter(incident -> incident.isAbout(node) && !incident.hasExpired(since))
        .findFirst();
  }

  private void addTo(Optional<IncidentBuilder> incident, TimelineEvent event) {
    incident.ifPresentOrElse(found -> found.add(event), () -> entries.add(TimelineEntry.of(event)));
  }

  private IncidentBuilder incidentOf(
      Symptom symptom, Instant at, Optional<IncidentBuilder> related) {
    return newest(incident -> incident.has(symptom))
        .or(() -> newest(incident -> incident.isContinuedBy(symptom, at)))
        .or(() -> related)
        .or(() -> newest(incident -> incident.hasJustStarted(at)))
        .orElseGet(() -> start(at));
  }

  private IncidentBuilder start(Instant at) {
    IncidentBuilder incident = new IncidentBuilder(at);
    incidents.add(incident);
    recent.add(incident);
    return incident;
  }

  private Optional<IncidentBuilder> newest(Predicate<IncidentBuilder> condition) {
    return recent.reversed().stream().filter(condition).findFirst();
  }
}
