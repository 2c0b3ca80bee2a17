package dev.mainstay.cluster.nodes.lifecycle;

import static dev.mainstay.cluster.pipeline.Milestone.API_AVAILABLE;
import static dev.mainstay.cluster.pipeline.Milestone.HOSTS_REBOOTED;
import static dev.mainstay.cluster.pipeline.Milestone.KUBELETS_CONFIGURED;
import static dev.mainstay.cluster.pipeline.Milestone.MASTERS_RECONFIGURED;
import static dev.mainstay.cluster.pipeline.Milestone.MASTERS_UPGRADED;
import static dev.mainstay.cluster.pipeline.Milestone.NODES_RETURNED;
import static dev.mainstay.cluster.pipeline.Milestone.NODES_UPDATED;
import static dev.mainstay.cluster.pipeline.Milestone.SETTINGS_STORED;
import static dev.mainstay.cluster.pipeline.Milestone.WORKERS_JOINED;
import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.etcd.members.Peers;
import dev.mainstay.cluster.etcd.members.Quorum;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.nodes.drain.FindBlockingBudgets;
import dev.mainstay.cluster.nodes.drain.FindLonePods;
import dev.mainstay.cluster.nodes.join.PlanJoins;
import dev.mainstay.cluster.nodes.reconfigure.PlanPermissions;
import dev.mainstay.cluster.nodes.reconfigure.PlanReconfiguration;
import dev.mainstay.cluster.nodes.remove.PlanRemovals;
import dev.mainstay.cluster.nodes.settings.KubeadmObjects;
import dev.mainstay.cluster.nodes.settings.PlanSettings;
import dev.mainstay.cluster.nodes.upgrade.FindRemovedApis;
import dev.mainstay.cluster.nodes.upgrade.LockedReleases;
import dev.mainstay.cluster.nodes.upgrade.PlanUpgrade;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.ObjectGroup;
import dev.mainstay.cluster.pipeline.Observation;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.steps.VerifyCluster;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The life of nodes: the backbone of every plan, which the tasks of other features fit into. */
public final class NodesFeature implements Feature {
  private static final String JOIN = "join the other masters, one at a time";

  @Override
  public void observe(Observation observation) throws InterruptedException {
    ClusterState cluster = observation.input().cluster();
    new FindRemovedApis(observation.hosts())
        .find(cluster.file().with(observation.finalVersion()), cluster.facts())
        .forEach(observation::warn);
  }

  @Override
  public List<Problem> warnings(PlanInput input) {
    ClusterFacts facts = input.facts();
    List<Problem> warnings =
        new ArrayList<>(LockedReleases.warnings(facts, input.get(NodeRequests.class).osUpdated()));
    for (NodeSpec node : input.spec().nodes()) {
      facts.host(node.name()).ifPresent(host -> warnings.addAll(host.changedByHand(input.spec())));
    }
    facts
        .api()
        .ifPresent(api -> warnings.addAll(Peers.of(facts).problems(new Quorum(api.members()))));
    return warnings;
  }

  @Override
  public List<Problem> assess(ClusterState cluster) {
    return new PlanRemovals(cluster.spec(), cluster.facts(), Duration.ZERO)
        .returns().stream()
            .map(step ->
                Problem.warning(
                    StatusError.CONFIGURATION_DRIFT,
                    step.node(),
                    "a run has taken the node out of service, and has not finished",
                    Message.of("Unless that run is still active, run %s.", mainstay("apply"))))
            .toList();
  }

  @Override
  public List<ObjectGroup> objects(ClusterSpec spec) {
    return List.of(new KubeadmObjects());
  }

  @Override
  public List<PlanTask> tasks() {
    return List.of(
        task(Section.START, NodeLifecycle::refuseUnsafeChanges),
        task(Section.START, NodeLifecycle::drainLeavingNodes)
            .phase(PlanRemovals.DRAIN, "drain the nodes to be removed"),
        task(Section.MASTER_HOSTS, NodeLifecycle::returnNodes)
            .phase(PlanRemovals.RETURN, "return nodes to service", NODES_RETURNED),
        task(Section.MASTER_HOSTS, NodeLifecycle::removeNodes)
            .phase(PlanHosts.DELIVER, "copy artifacts to the hosts")
            .phase(NodeLifecycle.FORGET, "remove masters from the workers' proxies")
            .phase(PlanRemovals.REMOVE, "remove nodes"),
        task(Section.MASTER_HOSTS, NodeLifecycle::prepareMasters)
            .phase(PlanHosts.CONFIGURE, "configure the hosts")
            .phase(PlanHosts.IMAGES, "import images into containerd"),
        task(Section.MASTER_RECONFIGURATION, NodeLifecycle::reconfigureMasters)
            .phase(PlanReconfiguration.MASTERS, "reconfigure masters", MASTERS_RECONFIGURED),
        task(Section.CONTROL_PLANE, NodeLifecycle::prepareForOtherRoles)
            .phase(PlanHosts.CHANGE_ROLE, "prepare hosts for their new roles"),
        task(Section.CONTROL_PLANE, NodeLifecycle::prepareWorkers)
            .phase(NodeLifecycle.FOLLOW, "configure the workers' hosts")
            .phase(PlanReconfiguration.WORKERS, "reconfigure workers"),
        task(Section.CONTROL_PLANE, NodeLifecycle::createCluster)
            .phase(PlanJoins.INIT, "initialize the first master"),
        task(Section.CONTROL_PLANE, NodeLifecycle::joinMastersEarly)
            .when(plan -> NodeLifecycle.of(plan).joinsBeforeUpgrade())
            .phase(PlanJoins.MASTERS, JOIN),
        task(Section.UPDATES, NodeLifecycle::upgradeNodes)
            .phase(
                PlanUpgrade.MASTERS,
                "upgrade masters, one at a time",
                MASTERS_UPGRADED,
                API_AVAILABLE,
                NODES_UPDATED)
            .phase(PlanUpgrade.WORKERS, "upgrade workers", NODES_UPDATED),
        task(Section.UPDATES, NodeLifecycle::configureKubelets)
            .phase(
                PlanUpgrade.KUBELETS, "reconfigure kubelets", KUBELETS_CONFIGURED, NODES_UPDATED),
        task(Section.UPDATES, NodeLifecycle::rebootHosts)
            .phase(PlanUpgrade.REBOOTS, "reboot hosts", HOSTS_REBOOTED, NODES_UPDATED),
        task(Section.UPDATES, NodeLifecycle::storeSettings)
            .phase(PlanSettings.SETTINGS, "store the settings for joining nodes", SETTINGS_STORED),
        task(Section.UPDATES, NodeLifecycle::joinMasters)
            .when(plan -> !NodeLifecycle.of(plan).joinsBeforeUpgrade())
            .phase(PlanJoins.MASTERS, JOIN),
        task(Section.WORKER_JOINS, NodeLifecycle::joinWorkers)
            .phase(PlanJoins.WORKERS, "join workers in parallel", WORKERS_JOINED),
        task(Section.POD_NETWORK, NodeLifecycle::finishNodes)
            .phase(PlanJoins.REGISTER, "register missing nodes again")
            .phase(PlanPermissions.PHASE, "restrict file permissions"),
        task(Section.MAINTENANCE, NodeLifecycle::updateOs)
            .phase(
                PlanUpgrade.OS_UPDATES,
                "update operating systems, one node at a time and only while the cluster is"
                    + " healthy"),
        task(Section.VERIFICATION, NodeLifecycle::verifyCluster)
            .phase(VerifyCluster.ID, VerifyCluster.TITLE));
  }

  private static PlanTask task(Section section, Consumer<NodeLifecycle> part) {
    return new PlanTask(section, plan -> part.accept(NodeLifecycle.of(plan)))
        .reportedAs(
            StatusError.CONFIGURATION_DRIFT,
            StatusError.COMPONENT_UNHEALTHY,
            StatusError.NODE_VERSION_DIFFERS,
            StatusError.NODE_MISSING_FROM_FILE);
  }

  @Override
  public List<Problem> review(Hosts hosts, PlanInput input, Plan<Action> plan)
      throws InterruptedException {
    ClusterState cluster = input.cluster();
    List<Problem> warnings =
        new ArrayList<>(new FindLonePods(hosts).find(cluster.spec(), cluster.facts(), plan));
    warnings.addAll(new FindBlockingBudgets(hosts).find(cluster.spec(), cluster.facts(), plan));
    return warnings;
  }
}
