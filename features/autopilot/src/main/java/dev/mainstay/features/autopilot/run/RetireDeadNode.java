package dev.mainstay.features.autopilot.run;

import dev.mainstay.cluster.discovery.FindNodes;
import dev.mainstay.cluster.failover.ChangeVerdict;
import dev.mainstay.cluster.failover.ControllerReports;
import dev.mainstay.cluster.logbook.LogbookStore;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.nodes.remove.PlanRemovals;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.controller.report.Fencing;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.engine.Wait;
import dev.mainstay.features.autopilot.AutopilotReason;
import dev.mainstay.features.autopilot.replacement.Replacements;
import dev.mainstay.features.servers.OwnServers;
import dev.mainstay.features.servers.ProviderTypes;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.loss.LostVolumes;
import dev.mainstay.model.BuiltInAddon;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.autopilot.AutopilotSpec;
import dev.mainstay.model.file.AutopilotKeys;
import dev.mainstay.model.file.FailoverKeys;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The first step of a replacement. It is the last point at which a returning node stays in the
 * cluster.
 *
 * @param applied the configuration that still has the nodes
 * @param nodes one worker, or all masters that are replaced together
 * @param hosts connections that try to reach the nodes again
 * @param cancel stops the run for a reason
 */
public record RetireDeadNode(
    ClusterSpec applied, List<NodeSpec> nodes, Hosts hosts, Consumer<String> cancel)
    implements RunnableAction {
  private static final String PHASE = "nodes/dead";

  /** A count that has not reached its goal by then has been interrupted. */
  private static final Duration LONGEST_WAIT = Duration.ofMinutes(2);

  /**
   * {@code plan}, in which every step waits for this one. The etcd members stay until the hosts of
   * {@code spares} are prepared.
   */
  public Plan<Action> addTo(Plan<Action> plan, Set<String> spares) {
    Step<Action> first =
        Steps.onNode(
            PHASE,
            nodes.getFirst(),
            AutopilotReason.NODE_DEAD,
            "wait until a majority of the masters has seen no sign of life from %s for %s%s"
                .formatted(
                    names(),
                    GoDuration.text(limits().after()),
                    nodes.stream().anyMatch(this::hasServer)
                        ? "; then power the server off"
                        : fences()
                            ? "; then run the fence script if that frees stateful pods"
                            : ""),
            Disruption.NODE,
            Set.of(),
            this);
    List<Phase<Action>> phases =
        new ArrayList<>(
            List.of(new Phase<>(PHASE, "confirm that the node is dead", List.of(first))));
    Set<String> preparation = new HashSet<>(Set.of(first.id()));
    for (Phase<Action> phase : plan.phases()) {
      Set<String> after =
          phase.path().equals(PlanRemovals.REMOVE) ? preparation : Set.of(first.id());
      phases.add(
          new Phase<>(
              phase.path(),
              phase.title(),
              phase.steps().stream().map(step -> step.alsoAfter(after)).toList()));
      phase.steps().stream()
          .filter(step -> spares.contains(step.node()))
          .map(Step::id)
          .forEach(preparation::add);
    }
    return new Plan<>(phases);
  }

  private String names() {
    return nodes.stream().map(node -> node.name().value()).collect(Collectors.joining(" and "));
  }

  private boolean fences() {
    return applied.get(FailoverKeys.FAILOVER).fence().isPresent();
  }

  private AutopilotSpec.Replace limits() {
    return applied.get(AutopilotKeys.AUTOPILOT).replace().orElseThrow();
  }

  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    Optional<ControllerReports> reports = awaitAbsence(context, progress);
    if (reports.isPresent() && !stayUnreachable(responding(reports.get()), context, progress)) {
      cancel.accept(names() + " may be running");
      return false;
    }
    if (reports.isPresent() && fences()) {
      for (NodeSpec node : nodes) {
        if (!hasServer(node)) {
          fence(context, node, reports.get(), progress);
        }
      }
    }
    // A node may have returned meanwhile.
    if (reports.isEmpty() || awaitAbsence(context, progress).isEmpty()) {
      cancel.accept("the masters no longer report " + names() + " as dead");
      return false;
    }
    for (NodeSpec node : nodes.stream().filter(this::hasServer).toList()) {
      powerOff(context, node, progress);
    }
    for (NodeSpec node : nodes) {
      Optional<String> obstacle = volumeObstacle(context, node);
      if (obstacle.isPresent()) {
        cancel.accept(obstacle.get());
        return false;
      }
    }
    new LogbookStore(context.remote())
        .update(
            context.spec(),
            logbook -> logbook.retire(logbook.unfinished().orElseThrow().changes()),
            context.observe().clock().instant());
    return true;
  }

  private LostVolumes lostVolumes(StepContext context, NodeSpec node) {
    return new LostVolumes(VolumeContext.of(context), applied.kubernetesName(node).value());
  }

  /** Its volumes that are to be discarded or restored. */
  private List<LostVolumes.Group> annotatedVolumes(LostVolumes lost) throws InterruptedException {
    return applied.has(BuiltInAddon.LOCAL_STORAGE)
        ? lost.assess(lost.context().volumes())
        : List.of();
  }

  /** A node with such volumes stays in the cluster unless their policies can be followed. */
  private Optional<String> volumeObstacle(StepContext context, NodeSpec node)
      throws InterruptedException {
    LostVolumes lost = lostVolumes(context, node);
    List<LostVolumes.Group> groups = annotatedVolumes(lost);
    return groups.isEmpty() || lost.isFenced()
        ? groups.stream()
            .flatMap(group ->
                group
                    .objection()
                    .map(why -> ClaimName.join(group.claims()) + " must wait: " + why)
                    .stream())
            .findFirst()
        : Optional.of(node.name() + " has volumes, and nothing confirms that its machine is off");
  }

  private boolean hasServer(NodeSpec node) {
    return NodeGroups.isInGroup(applied, node.name());
  }

  /** A server that is not listed may still run, so its node is replaced without fencing. */
  private void powerOff(StepContext context, NodeSpec node, Progress progress)
      throws InterruptedException {
    progress.at("powering off the server of " + node.name());
    try {
      if (new OwnServers(
              ProviderTypes.of(context.spec()), applied, applied.get(NodeGroups.KEY).id())
          .powerOff(node)) {
        new ChangeVerdict(
                context.remote(), context.controlPlane().readyMaster(), "fencing " + node.name())
            .confirmOff(applied.kubernetesName(node).value(), "The provider");
      }
    } catch (Failure failed) {
      progress.warn(node.name() + " is not fenced: " + failed.what());
    }
  }

  private List<NodeSpec> responding(ControllerReports reports) {
    return nodes.stream()
        .filter(node ->
            reports.about(node.name()).stream().anyMatch(report -> !report.contact().isSilent()))
        .toList();
  }

  /**
   * Packets arrive from their addresses, so one failed login does not show that they are broken.
   */
  private boolean stayUnreachable(List<NodeSpec> responding, StepContext context, Progress progress)
      throws InterruptedException {
    if (responding.isEmpty()) {
      return true;
    }
    Wait.Result<Boolean> doubt =
        Wait.upTo(Collections.min(List.of(limits().after(), LONGEST_WAIT)))
            .every(Duration.ofSeconds(5))
            .untilTrue(() -> {
              progress.at("checking that the SSH server stays unreachable");
              return context.remote().endsWaits()
                  || new FindNodes(hosts).check(applied, responding).missing().size()
                      < responding.size();
            });
    return !doubt.isDone();
  }

  /**
   * A node that is not fenced is replaced anyway. Its Node then keeps its stateful pods, and the
   * status warns.
   */
  private void fence(
      StepContext context, NodeSpec node, ControllerReports reports, Progress progress)
      throws InterruptedException {
    progress.at("fencing " + node.name());
    String renewal =
        reports.about(node.name()).stream()
            .map(report -> report.absence().renewal())
            .max(Comparator.naturalOrder())
            .orElse("");
    try {
      String result =
          context
              .remote()
              .run(
                  context.controlPlane().readyMaster(),
                  "fencing " + node.name(),
                  "failover/fence",
                  List.of(
                      node.name().value(),
                      renewal,
                      String.valueOf(!annotatedVolumes(lostVolumes(context, node)).isEmpty())),
                  Duration.ofMinutes(5));
      Stream.of(Fencing.values())
          .filter(fencing -> fencing != Fencing.DONE && result.strip().endsWith(fencing.name()))
          .forEach(
              fencing -> progress.at(node.name() + " is not fenced, because " + fencing.reason()));
    } catch (Failure failed) {
      progress.at(node.name() + " is not fenced: " + failed.what());
    }
  }

  /** Empty if a node has given a sign of life, or if the masters' evidence was interrupted. */
  private Optional<ControllerReports> awaitAbsence(StepContext context, Progress progress)
      throws InterruptedException {
    progress.at("waiting for the evidence of the masters");
    Wait.Check<ControllerReports> check =
        () -> {
          // A stop also cancels a replacement that is already due.
          if (context.remote().endsWaits()) {
            return Wait.hopeless("the run was stopped");
          }
          ControllerReports reports =
              ControllerReports.query(
                  new Queries(context.remote()),
                  applied,
                  context.facts().reachable(applied.masters()));
          Duration remaining = Replacements.untilAllAreDue(applied, nodes, reports);
          if (!remaining.isPositive()) {
            return Wait.done(reports);
          }
          return remaining.compareTo(limits().lead()) > 0
              ? Wait.hopeless("the count has started again")
              : Wait.pending("");
        };
    return Wait.upTo(LONGEST_WAIT).until(check).value();
  }
}
