package dev.mainstay.features.drill.nodedown;

import dev.mainstay.features.drill.nodedown.Impact.Finding;
import dev.mainstay.features.drill.nodedown.Impact.Outage;
import dev.mainstay.features.drill.nodedown.Impact.Subject;
import dev.mainstay.features.drill.nodedown.RequestSeries.Attempt;
import dev.mainstay.model.NodeName;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Mutable: collects the output of the probes from several threads, and derives the report from it.
 */
final class Measurements {
  /** The HTTP status by which the Service's pod on the target identifies itself. */
  static final int TARGET_STATUS = 202;

  private static final Pattern REQUEST =
      Pattern.compile("(\\S+) (\\d+) (\\d+) (\\d{1,3}) (\\d+) (\\d+\\.\\d+)");
  private static final Pattern RUNNING_POD = Pattern.compile("pod (\\S+) (\\S+) Running");
  private static final String LEASE = "lease ";

  private final NodeDownPlan plan;
  private final String target;
  private final boolean targetServesDns;
  private final List<Subject> subjects;
  private final Map<Subject, RequestSeries> requests = new EnumMap<>(Subject.class);
  private final Set<Subject> seenOnTarget = new HashSet<>();
  private final Map<Subject, Duration> runningElsewhere = new EnumMap<>(Subject.class);
  private final Map<String, Duration> states = new HashMap<>();
  private boolean probeFailed;

  Measurements(NodeDownPlan plan, List<String> dnsNodes) {
    this.plan = plan;
    this.target = plan.spec().kubernetesName(plan.target()).value();
    this.targetServesDns = dnsNodes.contains(target);
    this.subjects =
        Stream.of(Subject.values())
            .filter(subject -> subject != Subject.URL || plan.choices().url().isPresent())
            .filter(subject -> subject != Subject.STATEFULSET || plan.choices().fence())
            .toList();
  }

  /** Records a line of the probe script or of the watch script. */
  synchronized void read(Duration at, String line) {
    Matcher request = REQUEST.matcher(line);
    Matcher pod = RUNNING_POD.matcher(line);
    if (request.matches()) {
      int status = Integer.parseInt(request.group(4));
      Duration took = Duration.parse("PT" + request.group(6) + "S");
      Attempt attempt =
          new Attempt(
              at,
              took,
              request.group(3).equals("0") && status < 400,
              !request.group(5).equals("0"));
      subject(request.group(1)).ifPresent(subject -> add(subject, request.group(2), attempt));
      if (status == TARGET_STATUS) {
        seenOnTarget.add(Subject.SERVICE);
      }
    } else if (pod.matches()) {
      if (pod.group(2).equals(target)) {
        subject(pod.group(1)).ifPresent(seenOnTarget::add);
      } else {
        subject(pod.group(1)).ifPresent(subject -> runningElsewhere.putIfAbsent(subject, at));
      }
    } else if (line.startsWith(LEASE)) {
      states.putIfAbsent(line.substring(LEASE.length()), at);
    }
  }

  synchronized void add(Subject subject, String client, Attempt attempt) {
    series(subject).add(client, attempt);
  }

  /** Records that a script has failed, which makes the unfinished rows unknown. */
  synchronized void markIncomplete() {
    probeFailed = true;
  }

  /** When the masters first reported the target in {@code state}. */
  synchronized Optional<Duration> reached(String state) {
    return Optional.ofNullable(states.get(state));
  }

  /** The rows that do not work yet without a fault. */
  synchronized List<Subject> notReady(Duration now) {
    return subjects.stream().filter(subject -> !isReady(subject, now)).toList();
  }

  private boolean isReady(Subject subject, Duration now) {
    return subject.isPod()
        ? seenOnTarget.contains(subject) || runningElsewhere.containsKey(subject)
        : series(subject).isStable(now)
            && (subject != Subject.SERVICE || seenOnTarget.contains(subject));
  }

  /** Whether a longer fault would add nothing to the report. */
  synchronized boolean isComplete(Duration fault, Duration now) {
    return now.minus(fault).compareTo(RequestSeries.STABLE) >= 0
        && subjects.stream()
            .allMatch(subject ->
                subject.isPod()
                    ? runningElsewhere.containsKey(subject)
                    : series(subject).isStable(now));
  }

  synchronized NodeDownReport report(Instant began, Duration fault, Duration now) {
    List<Impact> rows = new ArrayList<>();
    subjects.forEach(subject ->
        rows.add(subject.isPod() ? podRow(subject, fault, now) : requestRow(subject, fault, now)));
    if (!plan.choices().fence()) {
      rows.add(Impact.notMeasured(Subject.STATEFULSET, "it moves only with --fence"));
    }
    return new NodeDownReport(
        plan,
        began,
        now.minus(fault),
        reached("dead").map(at -> at.minus(fault)),
        reached("fenced").map(at -> at.minus(fault)),
        rows,
        List.of());
  }

  private Impact podRow(Subject subject, Duration fault, Duration now) {
    Optional<Duration> moved = Optional.ofNullable(runningElsewhere.get(subject));
    if (moved.isPresent() && moved.get().compareTo(fault) < 0) {
      return new Impact(
          subject, Finding.NOT_EXERCISED, List.of(), 0, "the pod was scheduled on another node");
    }
    if (moved.isEmpty() && probeFailed) {
      return Impact.notMeasured(subject, "a probe stopped reporting");
    }
    return new Impact(
        subject,
        moved.isPresent() ? Finding.MEASURED : Finding.NOT_RECOVERED,
        List.of(new Outage(Duration.ZERO, moved.orElse(now).minus(fault))),
        0,
        "");
  }

  private Impact requestRow(Subject subject, Duration fault, Duration now) {
    boolean stable = series(subject).isStable(now);
    // All open connections may hang, but a running probe always reports new ones.
    if (!series(subject == Subject.API_OPEN ? Subject.API_NEW : subject).isReporting(now)
        || (probeFailed && !stable)) {
      return Impact.notMeasured(subject, "a probe stopped reporting");
    }
    List<Attempt> attempts = series(subject).since(fault, now);
    List<Outage> outages =
        attempts.stream()
            .filter(Attempt::failed)
            .map(attempt -> attempt.outage(fault))
            .sorted(Comparator.comparing(Outage::from))
            .toList();
    if (!outages.isEmpty()) {
      return new Impact(
          subject, stable ? Finding.MEASURED : Finding.NOT_RECOVERED, outages, attempts.size(), "");
    }
    if (now.minus(fault).compareTo(RequestSeries.STABLE) < 0) {
      return Impact.notMeasured(subject, "the fault was too short");
    }
    String note = whyNotExercised(subject, attempts);
    return new Impact(
        subject,
        note.isEmpty() ? Finding.MEASURED : Finding.NOT_EXERCISED,
        outages,
        attempts.size(),
        note);
  }

  private String whyNotExercised(Subject subject, List<Attempt> attempts) {
    NodeName name = plan.choices().target();
    if ((subject == Subject.API_NEW || subject == Subject.API_OPEN) && !plan.target().isMaster()) {
      return name + " runs no API server";
    }
    if (subject == Subject.API_OPEN && attempts.stream().noneMatch(Attempt::connected)) {
      return "no connection went to " + name;
    }
    return subject == Subject.DNS && !targetServesDns ? name + " runs no CoreDNS pod" : "";
  }

  private RequestSeries series(Subject subject) {
    return requests.computeIfAbsent(subject, _ -> new RequestSeries());
  }

  private Optional<Subject> subject(String id) {
    return subjects.stream().filter(subject -> subject.word().equals(id)).findFirst();
  }
}
