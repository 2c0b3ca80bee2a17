package dev.mainstay.operations.autopilot;

import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.features.autopilot.AutopilotError;
import dev.mainstay.features.autopilot.policy.Decide;
import dev.mainstay.features.autopilot.policy.Decision;
import dev.mainstay.features.autopilot.run.Heartbeat;
import dev.mainstay.features.autopilot.run.LiveObservations;
import dev.mainstay.features.autopilot.run.LocatedCluster;
import dev.mainstay.features.autopilot.run.Searches;
import dev.mainstay.features.autopilot.scaling.LiveLoad;
import dev.mainstay.features.autopilot.scaling.Scaler;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.file.AutopilotKeys;
import dev.mainstay.model.file.ClusterFileText;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Mutable: watches one cluster. It only remembers when to repeat expensive checks, so a restart
 * loses nothing.
 */
public final class Autopilot {
  private static final Duration RETRY = Duration.ofSeconds(30);
  private static final Duration RARELY = Duration.ofHours(1);

  private final Searches searches;
  private final Optional<String> instance;
  private final Scaler scaler = new Scaler();
  private final RecentServers servers = new RecentServers();
  private Optional<LiveLoad> load = Optional.empty();
  private Instant lastHeartbeat = Instant.EPOCH;
  private Optional<Memo<Problem>> refusal = Optional.empty();
  private Optional<Memo<Optional<Problem>>> readiness = Optional.empty();
  private Optional<Memo<KubernetesVersion>> patch = Optional.empty();

  /** A result that holds for one subject until a time. */
  private record Memo<T>(Object subject, T value, Instant until) {
    boolean holds(Object other, Instant now) {
      return subject.equals(other) && now.isBefore(until);
    }
  }

  /**
   * {@code mayBeSearched} further limits the ranges in the applied configuration. {@code instance}
   * is the name in the heartbeats, and is empty for a process that does not keep watching.
   */
  public Autopilot(Predicate<Cidr> mayBeSearched, Optional<String> instance) {
    this.instance = instance;
    this.searches = new Searches(mayBeSearched);
  }

  /**
   * Observes the cluster and decides. It changes no host, except for the heartbeat.
   *
   * @throws Failure if a majority of the masters cannot be found
   */
  public synchronized Inspection inspect(ManagedCluster cluster, Hosts hosts)
      throws InterruptedException {
    load = Optional.empty();
    LocatedCluster located =
        LocatedCluster.locate(
            hosts, cluster.spec(), cluster.home(), searches, cluster.clock().instant());
    sendHeartbeat(hosts, located, cluster.clock().instant());
    Inspection inspection = Inspection.of(located, cluster.spec());
    if (!inspection.state().equals(Inspection.WATCHING)) {
      return inspection;
    }
    Logbook logbook = located.reading().logbook();
    List<Problem> alerts = new ArrayList<>(inspection.alerts());
    searches.refusal(located.spec()).ifPresent(alerts::add);
    LiveObservations seen =
        new LiveObservations(
            hosts,
            located,
            cluster.spec(),
            searches,
            version -> newestPatch(cluster, located.spec(), version),
            present -> scaling(cluster, located, present),
            cluster.clock());
    try {
      Decision decision = Decide.next(located.spec(), logbook, seen, cluster.clock().instant());
      alerts.addAll(decision.alerts());
      Task task =
          new Task(
              decision.changes(),
              logbook.sequence(),
              seen.absent().stream().map(NodeName::value).collect(Collectors.toSet()),
              cluster.clock().instant(),
              logbook.repairsDuringUpgrade(decision.changes()));
      if (task.changes().isEmpty()) {
        if (Inspection.hasNoObstacle(alerts)) {
          checkReadiness(cluster, located, task).ifPresent(alerts::add);
        }
        return inspection.with(Optional.empty(), alerts);
      }
      // A server must not be ordered while a known obstacle would keep it from joining.
      if (Change.scales(task.changes()) && logbook.pending().isEmpty() && obstacle().isPresent()) {
        checkReadiness(
            cluster,
            located,
            new Task(List.of(), task.sequence(), task.absent(), task.at(), false));
        if (obstacle().isPresent()) {
          alerts.add(obstacle().orElseThrow());
          return inspection.with(Optional.empty(), alerts);
        }
      }
      // The alert stays during the next attempt, so that it is reported only once.
      refusal
          .filter(memo -> memo.subject().equals(subject(task)))
          .ifPresent(memo -> alerts.add(memo.value()));
      return inspection.with(
          Optional.of(task)
              .filter(_ -> refusal.filter(memo -> memo.holds(subject(task), task.at())).isEmpty()),
          alerts);
    } catch (Failure unknown) {
      alerts.add(alert(unknown));
      return inspection.with(Optional.empty(), alerts);
    }
  }

  /**
   * Turns the refusal of a task into an alert, and delays its next attempt. A repeated refusal
   * delays it for longer.
   */
  public synchronized void refused(Task task, Failure why) {
    boolean isRepeated = refusal.filter(memo -> memo.subject().equals(subject(task))).isPresent();
    refusal =
        Optional.of(
            new Memo<>(
                subject(task),
                alert(why),
                task.at().plus(RETRY.multipliedBy(isRepeated ? 10 : 1))));
  }

  private Scaler.Needs scaling(ManagedCluster cluster, LocatedCluster located, Hosts hosts)
      throws InterruptedException {
    if (!Scaler.isOn(located.spec())) {
      return Scaler.Needs.NONE;
    }
    Logbook logbook = located.reading().logbook();
    // The instances do not all watch through the same master.
    List<NodeSpec> masters = new ArrayList<>(located.reading().masters());
    Collections.rotate(masters, instance.hashCode());
    load = Optional.of(new LiveLoad(hosts, masters, servers.of(cluster, located.spec(), logbook)));
    return scaler.next(located.spec(), logbook, load.orElseThrow(), cluster.clock().instant());
  }

  /**
   * Waits until a pod needs a node that the last inspection has not seen. The connections of that
   * inspection must still be open.
   *
   * @return false if no such pod has appeared, or if it could not wait
   */
  public boolean awaitLoad(Duration timeout) throws InterruptedException {
    return load.isPresent() && load.orElseThrow().awaitUnschedulable(timeout);
  }

  private void sendHeartbeat(Hosts hosts, LocatedCluster located, Instant now)
      throws InterruptedException {
    boolean isDue = Duration.between(lastHeartbeat, now).abs().compareTo(Heartbeat.INTERVAL) >= 0;
    if (isDue && instance.isPresent() && !located.isOff()) {
      lastHeartbeat = now;
      new Heartbeat(hosts).send(located.reading().masters(), instance.get());
    }
  }

  private Optional<Problem> obstacle() {
    return readiness
        .flatMap(Memo::value)
        .filter(problem -> problem.code() != AutopilotError.REPLACED_NODE_KEPT);
  }

  private static Object subject(Task task) {
    return List.of(task.changes(), task.sequence(), task.absent());
  }

  static Problem alert(Failure failure) {
    return Problem.warning(
        failure.code(),
        failure.host().isEmpty() ? "autopilot" : failure.host(),
        failure.what(),
        failure.remedy());
  }

  /**
   * Plans without a change, to report what would block a repair before one is needed, or a node
   * that was replaced without fencing. This also caches the bundle. A scaling action has made a
   * plan itself, and does not cause another one.
   */
  private Optional<Problem> checkReadiness(
      ManagedCluster cluster, LocatedCluster located, Task nothing) throws InterruptedException {
    Object subject =
        List.of(
            located.reading().logbook().applied().inputs(),
            NodeGroups.withoutScaledNodes(located.spec()),
            ClusterFileText.of(NodeGroups.withoutScaledNodes(cluster.spec())));
    if (readiness.filter(memo -> memo.holds(subject, nothing.at())).isEmpty()) {
      try {
        Optional<Problem> unfenced =
            new AutopilotOperation(cluster, nothing)
                .plan().warnings().stream()
                    .filter(warning -> warning.code() == AutopilotError.REPLACED_NODE_KEPT)
                    .findFirst();
        Duration pause = unfenced.isPresent() ? RETRY.multipliedBy(10) : RARELY;
        readiness = Optional.of(new Memo<>(subject, unfenced, nothing.at().plus(pause)));
      } catch (Failure.Locked busy) {
        return Optional.empty();
      } catch (Failure blocked) {
        readiness =
            Optional.of(
                new Memo<>(
                    subject,
                    Optional.of(alert(blocked)),
                    nothing.at().plus(RETRY.multipliedBy(10))));
      }
    }
    return readiness.flatMap(Memo::value);
  }

  private KubernetesVersion newestPatch(
      ManagedCluster cluster, ClusterSpec applied, KubernetesVersion current)
      throws InterruptedException {
    Instant now = cluster.clock().instant();
    Duration age =
        applied.get(AutopilotKeys.AUTOPILOT).maintenance().orElseThrow().minimumReleaseAge();
    Object subject = List.of(current, age);
    if (patch.filter(memo -> memo.holds(subject, now)).isEmpty()) {
      patch =
          Optional.of(
              new Memo<>(
                  subject, cluster.bundles().newestPatch(current, age, now), now.plus(RARELY)));
    }
    return patch.orElseThrow().value();
  }
}
