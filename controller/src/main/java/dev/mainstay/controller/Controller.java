package dev.mainstay.controller;

import dev.mainstay.controller.absence.RollCall;
import dev.mainstay.controller.api.Kubernetes;
import dev.mainstay.controller.api.Lease;
import dev.mainstay.controller.fencing.Budget;
import dev.mainstay.controller.fencing.FenceNode;
import dev.mainstay.controller.host.Host;
import dev.mainstay.controller.host.Jobs;
import dev.mainstay.controller.host.Memory;
import dev.mainstay.controller.host.Settings;
import dev.mainstay.controller.own.EndBackOff;
import dev.mainstay.controller.own.NewAddress;
import dev.mainstay.controller.report.Failures;
import dev.mainstay.controller.report.NodeReport;
import dev.mainstay.controller.report.Report;
import dev.mainstay.controller.report.Work;
import dev.mainstay.controller.verdict.Detector;
import dev.mainstay.controller.verdict.NodeRecord;
import dev.mainstay.controller.verdict.Sight;
import dev.mainstay.controller.verdict.State;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Mutable: the loop of the node controller. One thread calls {@link #tick}, which observes the host
 * and starts the jobs that are due. It never waits for the API.
 */
public final class Controller {
  private static final long ROLL_CALL_MILLIS = 10_000;
  private static final long RETRY_MILLIS = 2000;

  private final Context context;
  private final Host host;
  private final Settings settings;
  private final Failures failures;
  private final Detector detector;
  private final RollCall rollCall;
  private final NewAddress newAddress;
  private final EndBackOff backOff;
  private final Map<String, Review> reviews = new TreeMap<>();

  /** The nodes that the roll call has found with a state. */
  private final Set<String> marked = ConcurrentHashMap.newKeySet();

  /** The uptime at which each kind of regular work starts again. */
  private final Map<Work, Long> schedule = new ConcurrentHashMap<>();

  private volatile Sight sight = Sight.NOTHING;
  private volatile boolean isSeeing;
  private volatile boolean isApiWorking;
  private volatile long lastSuccess;
  private volatile Memory stored = Memory.EMPTY;
  private long wakeUp;

  public Controller(Kubernetes api, Host host, Jobs jobs, Settings settings) {
    this.host = host;
    this.settings = settings;
    this.failures = new Failures(host);
    failures.attempt(Work.STORAGE, "", () -> stored = host.load());
    this.detector = new Detector(host, settings, stored.massFailure());
    this.rollCall = new RollCall(host, stored.absences());
    this.context =
        new Context(
            api,
            host,
            jobs,
            settings,
            failures,
            new FenceNode(api, host, settings),
            rollCall,
            () -> sight,
            new AtomicLong());
    this.newAddress = new NewAddress(api, host, settings, stored.translatedAddress());
    this.backOff = new EndBackOff(host);
    this.lastSuccess = host.uptime();
  }

  /**
   * Call this again at the uptime that it returns, when a job ends, and when a probe changes.
   *
   * @param probesChanged whether the local proxy has reported a change since the last call
   */
  public long tick(boolean probesChanged) {
    if (probesChanged || host.uptime() >= detector.due()) {
      isSeeing = failures.attempt(Work.PROBES, "", () -> sight = detector.observe());
      if (!isSeeing) {
        sight = Sight.NOTHING;
      }
    }
    wakeUp = detector.due();
    if (!host.hasJoined()) {
      lastSuccess = host.uptime();
      return wakeUp;
    }
    startReviews();
    every(
        Work.LEASES,
        rollCall.missesAny() || !sight.silent().isEmpty() ? ROLL_CALL_MILLIS / 2 : ROLL_CALL_MILLIS,
        this::callRoll);
    every(
        Work.ENDPOINTS,
        RETRY_MILLIS,
        () -> context.api().watchEndpointSlices(() -> failures.succeeded(Work.ENDPOINTS, "")));
    every(Work.NEW_ADDRESS, NewAddress.INTERVAL_MILLIS, newAddress::check);
    every(Work.BACK_OFF, EndBackOff.INTERVAL_MILLIS, () -> backOff.check(isApiWorking));
    Set<String> massFailure = detector.massFailure();
    every(Work.STORAGE, Detector.INTERVAL_MILLIS, () -> store(massFailure));
    return wakeUp;
  }

  private void startReviews() {
    Sight seen = sight;
    for (String name : seen.silent().keySet()) {
      if (seen.suspicion(name).isPresent()) {
        marked.add(name);
      }
    }
    reviews.entrySet().removeIf(review -> isOver(review.getKey(), review.getValue()));
    for (Iterator<String> each = marked.iterator(); each.hasNext(); each.remove()) {
      reviews.computeIfAbsent(each.next(), name -> new Review(context, name));
    }
    for (Review review : reviews.values()) {
      if (review.due(seen) <= host.uptime()) {
        context.jobs().start(review, review::run);
      }
      if (!context.jobs().isRunning(review)) {
        wakeUp = Math.min(wakeUp, review.due(seen));
      }
    }
  }

  private boolean isOver(String name, Review review) {
    boolean isOver = !context.jobs().isRunning(review) && review.isOver();
    if (isOver) {
      failures.forget(name, EnumSet.allOf(Work.class));
    }
    return isOver;
  }

  private void every(Work work, long millis, Runnable action) {
    long now = host.uptime();
    long due = schedule.getOrDefault(work, now);
    if (due <= now && !context.jobs().isRunning(work)) {
      schedule.put(work, now + millis);
      context
          .jobs()
          .start(
              work,
              () -> {
                if (!failures.attempt(work, "", action) && work == Work.LEASES) {
                  schedule.put(work, now + RETRY_MILLIS);
                }
              });
    }
    if (!context.jobs().isRunning(work)) {
      wakeUp = Math.min(wakeUp, schedule.getOrDefault(work, now));
    }
  }

  /** Also finds the verdicts of other masters, and those from before a restart. */
  private void callRoll() {
    long start = host.uptime();
    boolean wasWorking = isApiWorking;
    isApiWorking = false;
    Map<String, NodeRecord> leases = new HashMap<>();
    for (Lease lease : context.api().leases()) {
      settings
          .shortName(lease.metadata().name())
          .ifPresent(name -> leases.put(name, new NodeRecord(lease)));
    }
    isApiWorking = true;
    Sight seen = sight;
    rollCall.count(settings.node(), leases, seen, start);
    leases.forEach((name, lease) -> {
      if (lease.state() != State.NONE) {
        marked.add(name);
      }
    });
    NodeRecord own = leases.get(settings.node());
    if (own != null) {
      newAddress.sawRenewal(own.renewal());
    }
    if (!wasWorking) {
      // This also loads the code of a review, which a failover must not wait for.
      marked.add(settings.node());
      context.api().node(settings.nodeName(settings.node()));
    }
    if (isSeeing) {
      lastSuccess = start;
    }
    if (settings.maxFenced() > 0) {
      failures.attempt(Work.FENCING, "", () -> Budget.releaseReturned(context.api(), settings));
    }
  }

  private void store(Set<String> massFailure) {
    Memory memory = new Memory(rollCall.toStore(), massFailure, newAddress.translated());
    if (!memory.equals(stored)) {
      host.save(memory);
      stored = memory;
    }
  }

  /** Runs {@code publisher} with the current report, and counts its failure. */
  public void publish(Consumer<Report> publisher) {
    Report report = report();
    every(Work.METRICS, 0, () -> publisher.accept(report));
  }

  /** Only the thread of {@link #tick} may call this. */
  public Report report() {
    long now = host.uptime();
    Sight seen = sight;
    Map<String, NodeReport.Absence> absences = rollCall.absences();
    Set<String> names = new HashSet<>(absences.keySet());
    names.addAll(seen.silent().keySet());
    names.addAll(reviews.keySet());
    Map<String, NodeReport> nodes = new HashMap<>();
    for (String name : names) {
      Review review = reviews.get(name);
      Sight.Silence silence = seen.silent().get(name);
      nodes.put(
          name,
          new NodeReport(
              seen.contact(name),
              silence == null ? 0 : (now - silence.since()) / 1000,
              review == null ? NodeReport.Progress.NONE : review.progress(),
              absences.getOrDefault(name, NodeReport.Absence.NONE)));
    }
    return new Report(
        (now - lastSuccess) / 1000,
        context.verdicts().get(),
        failures.current(),
        failures.counts(),
        nodes);
  }
}
