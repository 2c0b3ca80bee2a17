package dev.mainstay.server.timeline;

import dev.mainstay.cluster.history.Failover;
import java.util.List;
import java.util.Set;

/**
 * One sign of a fault.
 *
 * @param subject the short name of a node, or a part of the cluster such as {@code etcd}
 * @param text one line that starts with the subject
 */
record Symptom(Source source, String subject, String text) {
  /** Who noticed it. An earlier source explains a fault better than a later one. */
  enum Source {
    CHECK,
    CONTROLLER,
    PROXY
  }

  /** The symptom that a failover event reports or ends. */
  static Symptom ofFailover(TimelineEvent event) {
    String node = event.node().orElseThrow();
    String what =
        event.what().equals(Failover.API_SERVER_DOWN)
            ? "The API server was unavailable."
            : event.what();
    return new Symptom(
        FailoverReports.isFromProxy(event) ? Source.PROXY : Source.CONTROLLER,
        node,
        node + ": " + what);
  }

  /** The root causes of a health event, with the main one first; none if it reports no problem. */
  static List<Symptom> ofCheck(TimelineEvent event) {
    if (!Set.of("degraded", "down", "unreachable", "unknown").contains(event.state())) {
      return List.of();
    }
    return event
        .causes()
        .orElseGet(() -> List.of(event.detail().isEmpty() ? event.what() : event.detail()))
        .stream()
        .map(cause -> new Symptom(Source.CHECK, cause.split("[.: ]", 2)[0], cause))
        .toList();
  }

  /** The wording may vary while a symptom lasts. */
  boolean isLike(Symptom other) {
    return source == other.source && subject.equals(other.subject);
  }
}
