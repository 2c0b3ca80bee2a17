package dev.mainstay.features.autopilot.run;

import dev.mainstay.cluster.logbook.LogbookStore;
import dev.mainstay.cluster.nodes.upgrade.OsPackages;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.steps.ApiScript;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.engine.Wait;
import dev.mainstay.features.autopilot.AutopilotReason;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.autopilot.Window;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lets maintenance change one node at a time, each after a check of the window, the pause, the
 * cluster's health and cordons that are not Mainstay's.
 *
 * @param suspend stops the run for a reason
 * @param mustGrow whether pods wait for a node that autopilot would order
 */
public record MaintenanceGates(Window window, Consumer<String> suspend, Wait.Condition mustGrow) {
  /** The previous node may need this long to become Ready. */
  private static final Duration SETTLE = Duration.ofMinutes(2);

  private static final String CORDON = "node.kubernetes.io/unschedulable:NoSchedule";

  /** Whether {@code step} starts maintenance on a node. */
  public static boolean guards(Step<Action> step) {
    return step.disrupts() != Disruption.NONE
        && (step.reason() == StepReason.VERSION_DIFFERS
            || step.reason() == StepReason.OS_UPDATE_ASKED);
  }

  /** {@code plan} with a step that ends the ban on fencing that an interrupted reboot has left. */
  public static Plan<Action> resumingFencing(Plan<Action> plan, ClusterSpec spec, NodeSpec node) {
    String phase = "nodes/resume-fencing";
    Step<Action> step =
        Steps.onNode(
            phase,
            node,
            AutopilotReason.MAINTENANCE_DUE,
            "let the masters fence the node again",
            Disruption.NONE,
            plan.steps().stream().map(Step::id).collect(Collectors.toSet()),
            new ApiScript(
                "resuming fencing",
                "failover/guard",
                List.of("restore", spec.kubernetesName(node).value(), "any")));
    return new Plan<>(
        Stream.concat(
                plan.phases().stream(),
                Stream.of(new Phase<>(phase, "finish an interrupted reboot", List.of(step))))
            .toList());
  }

  public Plan<Action> addTo(Plan<Action> plan) {
    List<Phase<Action>> phases = new ArrayList<>();
    Set<String> previous = Set.of();
    for (Phase<Action> phase : plan.phases()) {
      List<Step<Action>> steps = new ArrayList<>();
      for (Step<Action> step : phase.steps()) {
        if (guards(step)) {
          Step<Action> gate =
              new Step<>(
                  step.id() + "/window",
                  step.node(),
                  AutopilotReason.MAINTENANCE_DUE,
                  "check that the maintenance window is open and that all nodes are healthy",
                  Disruption.NONE,
                  step.after(),
                  (RunnableAction) (context, progress) -> check(step, context, progress));
          steps.add(gate.alsoAfter(previous));
          steps.add(step.alsoAfter(Set.of(gate.id())));
          previous = Set.of(step.id());
        } else {
          steps.add(step);
        }
      }
      phases.add(new Phase<>(phase.path(), phase.title(), steps));
    }
    return new Plan<>(phases);
  }

  private boolean check(Step<Action> guarded, StepContext context, Progress progress)
      throws InterruptedException {
    if (guarded.reason() == StepReason.OS_UPDATE_ASKED) {
      // The step itself would wait for up to 30 minutes, after which this check would be outdated.
      NodeSpec node = context.spec().node(new NodeName(guarded.node())).orElseThrow();
      new OsPackages(context.remote(), node).awaitIdle(progress);
    }
    Wait.Result<Boolean> settled =
        context
            .remote()
            .waitUpTo(SETTLE)
            .every(Duration.ofSeconds(2))
            .reporting(progress::at)
            .until(() ->
                whyIncomplete(context.observe(), context.spec())
                    .map(Wait::<Boolean>pending)
                    .orElseGet(Wait::done));
    Optional<String> problem = settled.isDone() ? Optional.empty() : Optional.of(settled.why());
    LogbookStore.Reading reading =
        new LogbookStore(context.remote()).read(context.spec().masters());
    if (reading.pause().paused()) {
      suspend.accept("autopilot was paused");
    } else if (window.openSince(context.observe().clock().instant()).isEmpty()) {
      suspend.accept("the maintenance window has ended");
    } else if (guarded.reason() == StepReason.VERSION_DIFFERS && mustGrow.holds()) {
      suspend.accept("pods are waiting for a new node");
    } else {
      problem
          .or(() -> reading.failures().stream().map(Failure::text).findFirst())
          .ifPresent(suspend);
    }
    return false;
  }

  static Optional<String> whyIncomplete(Observe observe, ClusterSpec spec)
      throws InterruptedException {
    Optional<ClusterApi> api = Observe.askAny(spec.masters(), Duration.ZERO, observe::ask);
    return api.isEmpty() ? Optional.of("no API server responds") : whyIncomplete(api.get(), spec);
  }

  /** What keeps maintenance from taking one more node out of service; empty if nothing does. */
  static Optional<String> whyIncomplete(ClusterApi api, ClusterSpec spec) {
    return Stream.concat(
            api.members().stream()
                .filter(member -> !member.healthy() || member.learner())
                .map(member -> "the etcd member " + member.name() + " is not a healthy voter"),
            spec.nodes().stream()
                .filter(node ->
                    api.node(spec.kubernetesName(node))
                        .filter(seen -> seen.ready() && !seen.isDeclaredDead())
                        .isEmpty())
                .map(node -> node.name() + " is not Ready"))
        .findFirst()
        .or(() -> foreignCordon(api, spec));
  }

  /** Whoever has cordoned a node may reboot it at any time, and does not know of our reboots. */
  private static Optional<String> foreignCordon(ClusterApi api, ClusterSpec spec) {
    return spec.nodes().stream()
        .filter(node ->
            api.node(spec.kubernetesName(node))
                .filter(seen ->
                    !seen.drained() && seen.marks().taints().orElse(List.of()).contains(CORDON))
                .isPresent())
        .map(node ->
            "%s was cordoned by a person or by another program, such as kured; maintenance resumes after `kubectl uncordon %s`"
                .formatted(node.name(), spec.kubernetesName(node)))
        .findFirst();
  }
}
