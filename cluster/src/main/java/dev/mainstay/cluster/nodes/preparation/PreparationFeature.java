package dev.mainstay.cluster.nodes.preparation;

import static dev.mainstay.cluster.pipeline.Milestone.HOSTS_PREPARED;
import static dev.mainstay.cluster.pipeline.Milestone.NEW_HOSTS_PREPARED;
import static dev.mainstay.cluster.pipeline.Milestone.RUNNING_HOSTS_PREPARED;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.nodes.lifecycle.NodeLifecycle;
import dev.mainstay.cluster.nodes.lifecycle.PlanHosts;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.Observation;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.engine.Disruption;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Plans one step for each host that differs from its {@code host} settings. */
public final class PreparationFeature implements Feature {
  /**
   * New hosts are prepared before anything is installed, so that a script can mount their disks.
   */
  private static final String NEW_HOSTS = "hosts/prepare";

  /** Running nodes are prepared after their repair, so that a failing script cannot block it. */
  private static final String NODES = "nodes/prepare";

  @Override
  public void observe(Observation observation) {
    observation.record(new FindPreparation(observation.input().spec()));
  }

  @Override
  public List<PlanTask> tasks() {
    return List.of(
        new PlanTask(Section.START, plan -> plan(plan, NEW_HOSTS))
            .reportedAs(StatusError.CONFIGURATION_DRIFT)
            .phase(NEW_HOSTS, "prepare new hosts", NEW_HOSTS_PREPARED),
        new PlanTask(Section.MASTER_RECONFIGURATION, plan -> plan(plan, PlanHosts.CHANGE_ROLE))
            .reportedAs(StatusError.CONFIGURATION_DRIFT),
        new PlanTask(Section.CONTROL_PLANE, plan -> plan(plan, NODES))
            .reportedAs(StatusError.CONFIGURATION_DRIFT)
            .phase(
                NODES,
                "change the preparation of running nodes, in turn",
                RUNNING_HOSTS_PREPARED,
                HOSTS_PREPARED));
  }

  private static void plan(Planning plan, String phase) {
    FindPreparation differences = plan.input().get(FindPreparation.class);
    boolean isRunning = phase.equals(NODES);
    for (NodeSpec node : plan.spec().nodes()) {
      plan.facts()
          .host(node.name())
          .filter(_ -> phaseOf(plan.facts(), node).equals(phase))
          .map(host -> differences.of(node, host))
          .filter(difference -> !difference.phrases().isEmpty())
          .ifPresent(difference ->
              plan.draft()
                  .add(
                      phase,
                      node,
                      isRunning ? StepReason.HOST_DIFFERS : StepReason.HOST_NOT_PREPARED,
                      String.join("; ", difference.phrases()),
                      isRunning && difference.isDisruptive() ? Disruption.NODE : Disruption.NONE,
                      isRunning
                          ? afterRepair(NodeLifecycle.of(plan), node)
                          : plan.facts().changesRole(node)
                              ? plan.draft().ids(node.name())
                              : Set.of(),
                      new PrepareHost(node, difference.files(), difference.script(), isRunning)));
    }
  }

  private static String phaseOf(ClusterFacts facts, NodeSpec node) {
    if (facts.changesRole(node)) {
      return PlanHosts.CHANGE_ROLE;
    }
    // A rebuilt host counts as new, but runs pods or etcd until the plan has removed its node.
    return facts.isNode(node) || facts.isRebuilt(node.name()) ? NODES : NEW_HOSTS;
  }

  private static Set<String> afterRepair(NodeLifecycle nodes, NodeSpec node) {
    Set<String> steps = nodes.beforeRestart();
    steps.addAll(nodes.prepared(node));
    return steps;
  }

  @Override
  public List<Problem> probe(Hosts hosts, ClusterState cluster) {
    FindPreparation differences = new FindPreparation(cluster.spec());
    List<Problem> problems = new ArrayList<>();
    for (NodeSpec node : cluster.spec().nodes()) {
      cluster
          .facts()
          .host(node.name())
          .filter(host -> host.isProvisioned() && !host.traces().isInDrill())
          .flatMap(host -> drift(differences, node, host))
          .ifPresent(what ->
              problems.add(
                  Problem.warning(
                      StatusError.CONFIGURATION_DRIFT,
                      node.name().value(),
                      what,
                      ClusterHealth.REPAIR)));
    }
    return problems;
  }

  private static Optional<String> drift(
      FindPreparation differences, NodeSpec node, HostFacts host) {
    try {
      return Optional.of(differences.of(node, host).phrases())
          .filter(phrases -> !phrases.isEmpty())
          .map(phrases ->
              "the host differs from its `host` settings; an apply will "
                  + String.join("; ", phrases));
    } catch (Failure.InvalidFile unusable) {
      return Optional.of("cannot check the `host` settings: " + unusable.getMessage());
    }
  }
}
