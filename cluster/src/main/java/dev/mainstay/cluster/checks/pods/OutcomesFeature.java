package dev.mainstay.cluster.checks.pods;

import dev.mainstay.cluster.health.NodeRegistration;
import dev.mainstay.cluster.network.dns.RestartDns;
import dev.mainstay.cluster.nodes.lifecycle.NodeLifecycle;
import dev.mainstay.cluster.nodes.lifecycle.NodeRequests;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.Milestone;
import dev.mainstay.cluster.pipeline.Observation;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.cluster.pipeline.StatusProbe;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.NodeScript;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.util.List;
import java.util.Set;

/** Reports whether pods start and reach each other, and repairs the pod network. */
public final class OutcomesFeature implements Feature {
  private static final String PHASE = "network/repair";
  private static final String DNS = "network/nameservers";

  record Found(List<NodeInspection> nodes, boolean hasOutdatedNameservers) {}

  @Override
  public StatusProbe statusProbe(Hosts hosts, Clock clock) {
    return new OutcomesProbe(new RemoteScripts(hosts), clock);
  }

  private static CheckOutcomes check(Hosts hosts, ClusterState cluster) {
    return new CheckOutcomes(new RemoteScripts(hosts), cluster, Clock.systemUTC());
  }

  /**
   * Open ports are a requirement of the hosts. What an apply repairs must not keep a pipeline from
   * running it.
   */
  @Override
  public List<Problem> preflight(Hosts hosts, ClusterState cluster, Purpose purpose)
      throws InterruptedException {
    if (purpose != Purpose.CHECK) {
      return List.of();
    }
    List<Problem> problems = check(hosts, cluster).problems();
    boolean isRepairable =
        problems.stream()
            .anyMatch(problem -> problem.code().equals(OutcomeError.POD_NETWORK_DAMAGED));
    return problems.stream()
        .map(problem ->
            problem.code().equals(OutcomeError.PODS_UNREACHABLE) && !isRepairable
                ? problem
                : problem.asWarning())
        .toList();
  }

  @Override
  public void observe(Observation observation) throws InterruptedException {
    CheckOutcomes check = check(observation.hosts(), observation.input().cluster());
    List<NodeInspection> nodes = check.inspect(false, observation::warn);
    observation.record(
        new Found(
            nodes,
            OutdatedNameservers.find(
                    check.cluster(), nodes, check.api(), new Queries(check.remote()))
                .isPresent()));
  }

  /** Nodes are repaired before any drain, whose pods need them. */
  @Override
  public List<PlanTask> tasks() {
    return List.of(
        new PlanTask(
                Section.CONTROL_PLANE,
                plan ->
                    plan.input()
                        .find(Found.class)
                        .ifPresent(found -> repair(plan, NodeDefects.of(found.nodes()))))
            .reportedAs(OutcomeError.POD_NETWORK_DAMAGED, OutcomeError.POD_ADDRESSES_LEAKED)
            .phase(PHASE, "repair the pod network", Milestone.HOSTS_PREPARED),
        new PlanTask(Section.AFTER_ADDONS, OutcomesFeature::restartDns)
            .reportedAs(OutcomeError.DNS_NAMESERVER_OUTDATED)
            .phase(DNS, "update the nameservers of CoreDNS"));
  }

  private static void repair(Planning plan, List<NodeDefects> nodes) {
    // A reboot is the advice if a restart does not help, so it must not wait for another such
    // restart.
    Set<NodeName> rebooted = plan.input().get(NodeRequests.class).rebooted();
    boolean restartsFlannel =
        nodes.stream()
            .noneMatch(one ->
                rebooted.contains(one.seen().node().name()) && one.flannelDamage().isPresent());
    // The other nodes get their routes to a Node that registered again only after its own repair.
    boolean awaitsNode =
        plan.spec().nodes().stream()
            .anyMatch(node ->
                NodeRegistration.otherPodRange(plan.spec(), plan.facts(), node).isPresent());
    nodes.forEach(node -> repair(plan, node, restartsFlannel && !awaitsNode));
  }

  private static void repair(Planning plan, NodeDefects defects, boolean restartsFlannel) {
    NodeSpec node = defects.seen().node();
    Set<String> after = NodeLifecycle.of(plan).prepared(node);
    after.addAll(plan.after(Milestone.MASTERS_RECONFIGURED, Milestone.OBJECTS_RESTORED));
    if (defects.hasFlannelStarted() && restartsFlannel) {
      defects
          .flannelDamage()
          .ifPresent(damage ->
              plan.draft()
                  .add(
                      PHASE,
                      Steps.onNode(
                          "network/flannel",
                          node,
                          RepairReason.POD_NETWORK_DAMAGED,
                          "restart flannel, because " + damage,
                          Disruption.NONE,
                          after,
                          new RestartFlannel(node, defects.peers()))));
    }
    if (defects.hasLeak()) {
      plan.draft()
          .add(
              PHASE,
              Steps.onNode(
                  "network/addresses",
                  node,
                  RepairReason.POD_ADDRESSES_LEAKED,
                  "release the addresses that are still reserved for deleted pods",
                  Disruption.NONE,
                  after,
                  new NodeScript(
                      node,
                      "releasing pod addresses",
                      "checks/pods/release-addresses",
                      List.of())));
    }
  }

  private static void restartDns(Planning plan) {
    if (plan.input().find(Found.class).filter(Found::hasOutdatedNameservers).isPresent()) {
      plan.addLast(
          DNS,
          Steps.onCluster(
              DNS,
              RepairReason.NAMESERVER_CHANGED,
              "restart the CoreDNS pods with a rolling update, because their hosts have new"
                  + " nameservers",
              Set.of(),
              new RestartDns()));
    }
  }

  /** An empty plan must not suggest that a broken cluster works. */
  @Override
  public List<Problem> review(Hosts hosts, PlanInput input, Plan<Action> plan)
      throws InterruptedException {
    ClusterState cluster = input.cluster();
    return plan.isEmpty()
        ? check(hosts, cluster).problems(input.find(Found.class).map(Found::nodes)).stream()
            .filter(Problem::isError)
            .map(Problem::asWarning)
            .toList()
        : List.of();
  }
}
