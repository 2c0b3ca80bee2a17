package dev.mainstay.server.timeline;

import dev.mainstay.cluster.history.Failover;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares what several nodes have reported about failovers.
 *
 * <p>A proxy cannot tell a failed master from a failure of its own network: a node whose cable is
 * cut reports every master as down. A report is therefore doubtful if its proxy lost another master
 * at the same time, or if the masters declared its node dead. Unless a report that is not doubtful
 * confirms it, it becomes an event about the reporting node.
 */
final class FailoverReports {
  static final String DISCONNECTED = "The node lost its connections to API servers.";
  static final String RECONNECTED = "The node reconnected to API servers.";
  private static final Set<String> FROM_PROXIES =
      Set.of(Failover.API_SERVER_DOWN, Failover.API_SERVER_UP, DISCONNECTED, RECONNECTED);
  private static final Duration SAME_FAILOVER = Duration.ofSeconds(30);
  private static final Duration SIMULTANEOUS = Duration.ofSeconds(5);

  private final NavigableMap<Instant, List<TimelineEvent>> faults;
  private final Set<TimelineEvent> doubtful;

  private FailoverReports(List<TimelineEvent> events) {
    faults =
        events.stream()
            .filter(TimelineEvent::isFault)
            .collect(Collectors.groupingBy(TimelineEvent::at, TreeMap::new, Collectors.toList()));
    doubtful = events.stream().filter(this::isDoubtful).collect(Collectors.toSet());
  }

  /** Lists each failover once, for the node that had the fault. Both lists are oldest first. */
  static List<TimelineEvent> reconcile(List<TimelineEvent> stored) {
    return combined(new FailoverReports(stored).attributed(stored));
  }

  static boolean isFromProxy(TimelineEvent event) {
    return FROM_PROXIES.contains(event.what());
  }

  private List<TimelineEvent> attributed(List<TimelineEvent> stored) {
    List<TimelineEvent> events = new ArrayList<>();
    Set<String> brokenLinks = new HashSet<>();
    for (TimelineEvent event : stored) {
      if (!isFromProxy(event)) {
        events.add(event);
        continue;
      }
      String observer = event.by().getFirst();
      String link = observer + " " + event.node().orElseThrow();
      if (brokenLinks.remove(link) && !event.isFault()) {
        events.add(
            TimelineEvent.of(new Failover(event.at(), observer, RECONNECTED, true), observer));
      } else if (doubtful.contains(event) && !isConfirmed(event)) {
        brokenLinks.add(link);
        events.add(
            TimelineEvent.of(new Failover(event.at(), observer, DISCONNECTED, false), observer));
      } else {
        events.add(event);
      }
    }
    return events;
  }

  private boolean isDoubtful(TimelineEvent report) {
    if (!report.isFault() || !isFromProxy(report) || isAboutObserver(report, report)) {
      return false;
    }
    boolean lostAnotherMaster =
        faultsAround(report, SIMULTANEOUS)
            .filter(FailoverReports::isFromProxy)
            .anyMatch(other ->
                other.by().equals(report.by())
                    && !other.node().equals(report.node())
                    && !isAboutObserver(other, report));
    return lostAnotherMaster
        || faultsAround(report, SAME_FAILOVER)
            .anyMatch(other -> !isFromProxy(other) && isAboutObserver(other, report));
  }

  /** Whether {@code event} is about the node that made {@code report}. */
  private static boolean isAboutObserver(TimelineEvent event, TimelineEvent report) {
    return report.by().contains(event.node().orElseThrow());
  }

  private boolean isConfirmed(TimelineEvent report) {
    return faultsAround(report, SAME_FAILOVER)
        .anyMatch(other -> other.node().equals(report.node()) && !doubtful.contains(other));
  }

  private Stream<TimelineEvent> faultsAround(TimelineEvent event, Duration distance) {
    return faults.subMap(event.at().minus(distance), event.at().plus(distance)).values().stream()
        .flatMap(List::stream);
  }

  /** Several nodes see the same failover. It is listed once, at the time of the first report. */
  private static List<TimelineEvent> combined(List<TimelineEvent> reports) {
    List<TimelineEvent> events = new ArrayList<>();
    Map<String, Integer> lastOfNode = new HashMap<>();
    for (TimelineEvent event : reports) {
      int last = event.node().map(lastOfNode::get).orElse(-1);
      if (last >= 0
          && events.get(last).what().equals(event.what())
          && events.get(last).at().plus(SAME_FAILOVER).isAfter(event.at())) {
        events.set(last, events.get(last).alsoSeenBy(event.by()));
      } else {
        event.node().ifPresent(node -> lastOfNode.put(node, events.size()));
        events.add(event);
      }
    }
    return events;
  }
}
