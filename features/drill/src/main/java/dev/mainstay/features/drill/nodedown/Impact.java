package dev.mainstay.features.drill.nodedown;

import dev.mainstay.model.Worded;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * One row of the report.
 *
 * @param outages when requests failed or the pod was missing, since the fault and in order of their
 *     start
 * @param sent the number of requests; 0 for a pod
 * @param note why the row has no figure; empty if it has one
 */
public record Impact(
    Subject subject, Finding finding, List<Outage> outages, int sent, String note) {
  /** What a row measures. JSON and the output of the scripts have its word. */
  public enum Subject implements Worded {
    API_NEW,
    API_OPEN,
    DNS,
    SERVICE,
    URL,
    DEPLOYMENT,
    STATEFULSET;

    public boolean isPod() {
      return this == DEPLOYMENT || this == STATEFULSET;
    }
  }

  /** Whether a row has a figure. */
  public enum Finding implements Worded {
    MEASURED,
    /** The measurement ended first, so the figure is a lower bound. */
    NOT_RECOVERED,
    /** Nothing failed, but the target had no part in it. */
    NOT_EXERCISED,
    NOT_MEASURED
  }

  /** The period of one failed request, or of a missing pod. */
  public record Outage(Duration from, Duration until) {}

  public Impact {
    outages = List.copyOf(outages);
  }

  static Impact notMeasured(Subject subject, String note) {
    return new Impact(subject, Finding.NOT_MEASURED, List.of(), 0, note);
  }

  /**
   * The time from the first to the last failed request without the stable periods between them, or
   * until the pod ran elsewhere.
   */
  public Optional<Duration> duration() {
    if (finding == Finding.NOT_EXERCISED || finding == Finding.NOT_MEASURED) {
      return Optional.empty();
    }
    Duration total = Duration.ZERO;
    Duration end = outages.isEmpty() ? Duration.ZERO : outages.getFirst().from();
    for (Outage outage : outages) {
      if (outage.from().minus(end).compareTo(RequestSeries.STABLE) >= 0) {
        end = outage.from();
      }
      if (outage.until().compareTo(end) > 0) {
        total = total.plus(outage.until().minus(end));
        end = outage.until();
      }
    }
    return Optional.of(total);
  }

  /** Like {@link #duration}, but with the stable periods between the first and the last failure. */
  public Optional<Duration> span() {
    return duration()
        .map(_ ->
            outages.stream()
                .map(outage -> outage.until().minus(outages.getFirst().from()))
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO));
  }

  /** The number of failed requests. */
  public int failed() {
    return subject.isPod() ? 0 : outages.size();
  }
}
