package dev.mainstay.cluster.failover;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.tools.ControllerProgram;
import dev.mainstay.bundle.tools.JavaRuntime;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.Milestone;
import dev.mainstay.cluster.pipeline.NodeFiles;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.model.failover.FailoverSpec;
import dev.mainstay.model.file.FailoverKeys;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The {@code failover} key. */
public final class FailoverFeature implements Feature {
  @Override
  public List<String> paths() {
    return FailoverFiles.FENCE_PATHS;
  }

  @Override
  public NodeFiles files(ClusterSpec spec) {
    return FailoverFiles.of(spec, System.getenv());
  }

  /** A plan needs the secrets of the fence script. */
  @Override
  public List<Problem> preflight(Hosts hosts, ClusterState cluster, Purpose purpose) {
    try {
      FailoverFiles.fence(cluster.spec().get(FailoverKeys.FAILOVER), System.getenv());
      return List.of();
    } catch (Failure.InvalidFile unusable) {
      if (purpose == Purpose.PLAN) {
        throw unusable;
      }
      return List.of(unusable.asProblem().asWarning());
    }
  }

  @Override
  public List<Problem> warnings(PlanInput input) {
    FailoverSpec failover = input.spec().get(FailoverKeys.FAILOVER);
    if (startsFencing(input.spec(), input.facts())) {
      return List.of(
          Problem.warning(
              FailoverError.FENCING_ENABLED,
              "failover.fence",
              "after this apply, the masters power off a node that stays unreachable and has"
                  + " stateful pods",
              Message.of("Test the script with %s.", mainstay("drill node-down NODE --fence"))));
    }
    if ((failover.isFast() && input.spec().masters().size() > 1)
        || (failover.fence().isEmpty()
            && failover.deadAfter().isEmpty()
            && failover.evictAfter().equals(FailoverSpec.DEFAULT.evictAfter()))) {
      return List.of();
    }
    return List.of(
        Problem.warning(
            FailoverError.FAILOVER_KEYS_IGNORED,
            "failover",
            "`deadAfter`, `evictAfter` and `fence` have no effect, because no node can be declared"
                + " dead",
            "Set `failover.fast` to true, and use three masters."));
  }

  static boolean startsFencing(ClusterSpec spec, ClusterFacts facts) {
    return spec.get(FailoverKeys.FAILOVER).fences()
        && spec.masters().size() > 1
        && facts
            .hostsOf(spec.masters())
            .noneMatch(host -> host.installed().hasFile(FailoverFiles.SCRIPT));
  }

  @Override
  public List<PlanTask> tasks() {
    return List.of(
        PlanTask.throughApi(Section.CLUSTER_SETTINGS, FailoverFeature::clearVerdicts)
            .reportedAs(FailoverError.NODE_DECLARED_DEAD, FailoverError.NODE_RETURNED));
  }

  private record ClearVerdicts(List<String> nodes) implements RunnableAction {
    @Override
    public boolean run(StepContext context, Progress progress) throws InterruptedException {
      nodes.forEach(
          new ChangeVerdict(
                  context.remote(),
                  context.controlPlane().readyMaster(),
                  "removing the failover taints")
              ::clear);
      return true;
    }
  }

  /** Without the service, only an apply removes the taints. A fenced node must have returned. */
  private static void clearVerdicts(Planning plan) {
    if (plan.spec().get(FailoverKeys.FAILOVER).isFast()) {
      return;
    }
    List<String> nodes =
        Verdicts.tainted(plan.facts())
            .filter(node -> node.ready() || !Verdicts.isFenced(node))
            .map(ClusterApi.KubeNode::name)
            .toList();
    if (!nodes.isEmpty()) {
      String id =
          plan.addApiStep(
              "failover",
              FailoverReason.VERDICT_OBSOLETE,
              "remove the failover taints from " + String.join(", ", nodes),
              plan.after(Milestone.API_AVAILABLE, Milestone.HOSTS_PREPARED),
              new ClearVerdicts(nodes));
      plan.reach(Milestone.API_CONFIGURED, Set.of(id));
    }
  }

  @Override
  public List<Problem> probe(Hosts hosts, ClusterState cluster) throws InterruptedException {
    ClusterSpec spec = cluster.spec();
    ClusterFacts facts = cluster.facts();
    if (facts.api().isEmpty()
        || (!spec.get(FailoverKeys.FAILOVER).isFast()
            && Verdicts.tainted(facts).findAny().isEmpty())) {
      return List.of();
    }
    Queries queries = new Queries(hosts);
    ControllerReports reports = ControllerReports.query(queries, spec, facts.readyMasters(spec));
    List<Problem> problems = new ArrayList<>();
    try {
      problems.addAll(
          new Verdicts(spec, FailoverRecords.query(queries, spec, facts), reports)
              .problems(facts.unreachable().keySet()));
    } catch (Failure unknown) {
      problems.add(unknown.asProblem().asWarning());
    }
    reports
        .byMaster()
        .forEach(
            (master, controller) -> problems.addAll(ControllerHealth.problems(master, controller)));
    return problems;
  }

  /**
   * {@code files} without the changes to a master's service if {@code bundle} could not run the new
   * one.
   */
  public static NodeFiles runnableWith(Bundle bundle, ClusterSpec spec, NodeFiles files) {
    List<String> delivered = bundle.addonArtifacts().stream().map(Artifact::name).toList();
    if (!spec.get(FailoverKeys.FAILOVER).isFast()
        || delivered.containsAll(List.of(JavaRuntime.NAME, ControllerProgram.NAME))) {
      return files;
    }
    return (node, host) ->
        files.of(node, host).stream()
            .filter(file ->
                !node.isMaster()
                    || !FailoverFiles.isOfNodeService(file)
                    || !host.installed().hasFile(file.path()))
            .toList();
  }
}
