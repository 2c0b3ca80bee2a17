package dev.mainstay.features.drill.nodedown;

import dev.mainstay.cluster.failover.FencingGuard;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.ControlPlane;
import dev.mainstay.cluster.steps.VerifyCluster;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.engine.Wait;
import dev.mainstay.features.drill.AbortCondition;
import dev.mainstay.features.drill.DrillError;
import dev.mainstay.features.drill.FaultInjection;
import dev.mainstay.features.drill.RunDrill;
import dev.mainstay.features.drill.Stopwatch;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Mutable: one run of a node-down drill.
 *
 * <pre>
 * 1. Delete the objects of interrupted drills, and create new ones.
 * 2. Start the probes, check the cluster again, and wait until all requests succeed.
 * 3. Forbid fencing unless the user asked for it, then inject the fault.
 * 4. Measure until all rows are known, the time is up, or more fails than intended.
 * 5. Unless the node was fenced, revert the fault and wait until the cluster is healthy.
 * 6. Delete the objects.
 * </pre>
 */
final class NodeDownRun {
  private static final Duration SETUP = Duration.ofMinutes(8);
  private static final Duration BASELINE = Duration.ofSeconds(90);
  private static final Duration SHORT = Duration.ofMinutes(1);
  private static final Duration POLL = Duration.ofMillis(100);

  /**
   * Keeps the command line short. The rules need these addresses only to block SSH and neighbor
   * discovery.
   */
  private static final int MOST_ADDRESSES = 1000;

  record Inputs(
      NodeDownPlan plan, RunDrill.Listener listener, StopSignal stop, Stopwatch stopwatch) {}

  /** Inspects the cluster, and throws if it can no longer tolerate the fault. */
  interface SafetyCheck {
    ClusterFacts run() throws InterruptedException;
  }

  private final NodeDownPlan plan;
  private final RunDrill.Listener listener;
  private final StopSignal stop;
  private final Stopwatch stopwatch;
  private final Hosts hosts;
  private final Observe observe;
  private final RemoteScripts remote;
  private final FencingGuard fencing;
  private final FaultInjection fault;
  private final List<Failure> broken = new ArrayList<>();

  NodeDownRun(Inputs inputs, Hosts hosts, Observe observe) {
    this.plan = inputs.plan();
    this.listener = inputs.listener();
    this.stop = inputs.stop();
    this.stopwatch = inputs.stopwatch();
    this.hosts = hosts;
    this.observe = observe;
    this.remote = new RemoteScripts(hosts);
    this.fencing =
        new FencingGuard(remote, plan.master(), plan.spec().kubernetesName(plan.target()));
    List<String> addresses =
        Stream.of(List.of(plan.target()), plan.spec().masters(), plan.spec().workers())
            .flatMap(List::stream)
            .map(node -> node.address().value())
            .distinct()
            .limit(MOST_ADDRESSES)
            .toList();
    this.fault =
        new FaultInjection(
            hosts,
            new FaultInjection.Request(NodeDownPlan.FAULT, plan.limit(), addresses),
            plan.target(),
            stopwatch);
  }

  NodeDownReport run(SafetyCheck check) throws InterruptedException {
    deleteObjects();
    NodeDownReport report;
    try {
      report = createAndMeasure(check);
    } finally {
      try {
        deleteObjects();
      } catch (Failure failure) {
        addFailure(failure);
      }
    }
    return report.with(broken);
  }

  private NodeDownReport createAndMeasure(SafetyCheck check) throws InterruptedException {
    Instant began = observe.clock().instant();
    // The namespace of the previous drill may still be terminating.
    String namespace = "mainstay-drill-" + began.getEpochSecond();
    Probes.Targets targets = createObjects(namespace);
    Measurements measurements = new Measurements(plan, targets.dnsNodes());
    ClusterFacts facts;
    NodeDownReport report;
    try (Probes probes = new Probes(hosts, stopwatch, measurements)) {
      probes.start(plan, namespace, targets);
      facts = check.run();
      awaitBaseline(probes, measurements);
      try {
        inject();
        measure(probes, measurements);
        report = measurements.report(began, fault.struck().orElseThrow(), stopwatch.now());
      } finally {
        revert(measurements);
      }
    }
    if (fault.healed().isPresent()) {
      awaitHealthy(facts);
    }
    return report;
  }

  private Probes.Targets createObjects(String namespace) throws InterruptedException {
    tell("starting pods in the namespace " + namespace);
    List<String> arguments =
        List.of(
            namespace,
            plan.spec().kubernetesName(plan.target()).value(),
            plan.spec().kubernetesName(plan.observer()).value(),
            String.valueOf(plan.choices().fence()));
    return GoJson.read(
        remote.run(
            plan.master(), "creating the drill's pods", "drill/nodedown/create", arguments, SETUP),
        Probes.Targets.class);
  }

  private void deleteObjects() throws InterruptedException {
    remote.run(
        plan.master(), "deleting the drill's namespace", "drill/nodedown/delete", List.of(), SHORT);
  }

  private void awaitBaseline(Probes probes, Measurements measurements) throws InterruptedException {
    Wait.upTo(BASELINE)
        .every(POLL)
        .on(stopwatch)
        .until(() -> {
          Failure.throwIfPresent(interruption().or(probes::failure));
          List<String> failing =
              measurements.notReady(stopwatch.now()).stream().map(Impact.Subject::word).toList();
          return failing.isEmpty() ? Wait.done() : Wait.pending(String.join(", ", failing));
        })
        .orThrow(failing ->
            new Failure.Failed(
                DrillError.DRILL_SETUP_FAILED,
                "these probes fail even without a fault: " + failing,
                "No fault was injected. Each request must succeed within a second. Check the load"
                    + " of the nodes, cluster-wide network policies, and the URL if you passed"
                    + " one."));
  }

  private void inject() throws InterruptedException {
    if (plan.choices().fence()) {
      fencing.allow();
    } else {
      fencing.forbid(plan.limit());
    }
    Failure.throwIfPresent(stop.forbids().or(this::interruption));
    fault.strike();
    listener.happened(fault.struck().orElseThrow(), plan.target().name() + ": disconnected");
  }

  private void measure(Probes probes, Measurements measurements) throws InterruptedException {
    Duration injected = fault.struck().orElseThrow();
    // An immediate query would slow down the failover that the drill measures.
    try (AbortCondition abort =
        AbortCondition.start(observe, plan.master(), Duration.ofSeconds(6))) {
      Wait.upTo(injected.plus(plan.limit()).minus(stopwatch.now()))
          .every(POLL)
          .on(stopwatch)
          .untilTrue(() -> {
            if (measurements.isComplete(injected, stopwatch.now())) {
              return true;
            }
            Optional<Failure> obstacle =
                interruption()
                    .or(abort::danger)
                    .or(probes::failure)
                    .or(() -> measurements.reached("fence-failed").map(_ -> fencingFailed()));
            obstacle.ifPresent(this::addFailure);
            return obstacle.isPresent();
          });
    }
  }

  private static Failure fencingFailed() {
    return new Failure.Failed(
        DrillError.DRILL_ABORTED,
        "the fence script failed",
        "Check the node's FencingFailed Event with `kubectl get events`.");
  }

  private void revert(Measurements measurements) throws InterruptedException {
    if (measurements.reached("fenced").isPresent()) {
      if (isOff()) {
        // The rules do not survive a power-off.
        tell(plan.target().name() + ": fenced");
        return;
      }
      addFailure(
          new Failure.Failed(
              DrillError.DRILL_ABORTED,
              "the fence script reported success, but the machine responds to SSH",
              "Correct the script. It must power the machine off, and leave it off."));
    } else if (fencingIsDue() && isOff()) {
      addFailure(
          new Failure.Failed(
              DrillError.DRILL_ABORTED,
              plan.target().name()
                  + " does not respond to SSH, so the fence script has probably powered it off",
              "Power the machine on. If it is still running, a timer on it reverts the fault."));
      return;
    }
    try {
      fault.heal(Duration.ofSeconds(1));
      if (fault.struck().isPresent()) {
        tell(plan.target().name() + ": fault reverted");
      }
      fencing.restore();
    } catch (Failure failure) {
      addFailure(failure);
    }
  }

  private boolean fencingIsDue() {
    return plan.choices().fence()
        && fault
            .struck()
            .filter(at -> stopwatch.now().minus(at).compareTo(plan.failover().evictAfter()) >= 0)
            .isPresent();
  }

  /** The fault does not block SSH, so a machine that is still running responds. */
  private boolean isOff() {
    return new Queries(remote)
        .run(plan.target(), "checks/hosts/backends", List.of(), Duration.ofSeconds(10))
        .isEmpty();
  }

  private void awaitHealthy(ClusterFacts facts) throws InterruptedException {
    try {
      if (new VerifyCluster(
              plan.spec(), facts, remote, new ControlPlane(plan.spec(), facts, remote), observe)
          .awaitUnless(stop::isRequested, this::tell)) {
        tell("the cluster is healthy");
      } else if (broken.isEmpty()) {
        interruption().ifPresent(this::addFailure);
      }
    } catch (Failure failure) {
      addFailure(failure);
    }
  }

  private Optional<Failure> interruption() {
    return stop.isRequested()
        ? Optional.of(new Failure.Failed(GeneralError.INTERRUPTED, "the drill was interrupted", ""))
        : Optional.empty();
  }

  private void addFailure(Failure failure) {
    tell(failure.what());
    broken.add(failure);
  }

  private void tell(String event) {
    listener.happened(stopwatch.now(), event);
  }
}
