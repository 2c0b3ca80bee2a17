package dev.mainstay.cluster.changes;

import static dev.mainstay.cluster.changes.Milestone.API_AVAILABLE;
import static dev.mainstay.cluster.changes.Milestone.CERTIFICATES_RENEWED;
import static dev.mainstay.cluster.changes.Milestone.HOSTS_PREPARED;
import static dev.mainstay.cluster.changes.Milestone.HOSTS_REBOOTED;
import static dev.mainstay.cluster.changes.Milestone.KUBELETS_CONFIGURED;
import static dev.mainstay.cluster.changes.Milestone.MASTERS_JOINED;
import static dev.mainstay.cluster.changes.Milestone.MASTERS_RECONFIGURED;
import static dev.mainstay.cluster.changes.Milestone.MASTERS_STABLE;
import static dev.mainstay.cluster.changes.Milestone.MASTERS_UPGRADED;
import static dev.mainstay.cluster.changes.Milestone.MEMBERS_REMOVED;
import static dev.mainstay.cluster.changes.Milestone.NODES_REMOVED;
import static dev.mainstay.cluster.changes.Milestone.NODES_RETURNED;
import static dev.mainstay.cluster.changes.Milestone.NODES_UPDATED;
import static dev.mainstay.cluster.changes.Milestone.PROXIES_UPDATED;
import static dev.mainstay.cluster.changes.Milestone.SETTINGS_STORED;
import static dev.mainstay.cluster.changes.PlanTask.task;

import dev.mainstay.cluster.addons.PlanAddons;
import dev.mainstay.cluster.addons.PlanCloud;
import dev.mainstay.cluster.addons.PlanDns;
import dev.mainstay.cluster.certificates.FindServingRequests;
import dev.mainstay.cluster.certificates.PlanRenewal;
import dev.mainstay.cluster.certificates.RecoveryTokens;
import dev.mainstay.cluster.charts.PlanCharts;
import dev.mainstay.cluster.containerd.RuntimeClasses;
import dev.mainstay.cluster.nodes.PlanAmendments;
import dev.mainstay.cluster.nodes.PlanJoins;
import dev.mainstay.cluster.nodes.PlanPermissions;
import dev.mainstay.cluster.nodes.PlanRemovals;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.VerifyCluster;
import dev.mainstay.cluster.policies.PlanPolicies;
import dev.mainstay.cluster.preparation.PlanPreparation;
import dev.mainstay.cluster.provision.PlanHosts;
import dev.mainstay.cluster.secrets.PlanEncryption;
import dev.mainstay.cluster.upgrade.PlanUpgrade;
import dev.mainstay.cluster.virtualip.PlanVirtualIp;
import dev.mainstay.engine.Plan;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The order of an apply. Tasks are planned, and their phases are shown, from top to bottom. At run
 * time a step waits only for the milestones that its task names and for its own node, so unrelated
 * tasks run in parallel.
 *
 * <p>To add a feature, add a task after the last one that contributes to a milestone it waits for.
 */
final class PlanOrder {
  static final List<PlanTask> TASKS =
      List.of(
          // remove nodes
          task(FeaturePlans::drainLeavingNodes)
              .phase(PlanRemovals.DRAIN, "drain the nodes to be removed"),
          task(FeaturePlans::prepareNewHosts).phase(PlanPreparation.NEW_HOSTS, "prepare new hosts"),
          task(FeaturePlans::returnNodes)
              .phase(PlanRemovals.RETURN, "return nodes to service", NODES_RETURNED),
          task(FeaturePlans::forgetLeavingMasters)
              .phase(PlanHosts.DELIVER, "copy artifacts to the hosts")
              .phase(
                  FeaturePlans.FORGET, "remove masters from the workers' proxies", PROXIES_UPDATED),
          task(FeaturePlans::removeNodes)
              .after(PROXIES_UPDATED)
              .phase(PlanRemovals.REMOVE, "remove nodes")
              .reaches(MEMBERS_REMOVED, FeaturePlans::memberRemovals)
              .reaches(MASTERS_STABLE, FeaturePlans::memberRemovals)
              .reaches(NODES_REMOVED, FeaturePlans::nodeRemovals),

          // prepare hosts, and repair the nodes that exist
          task(FeaturePlans::prepareMasters)
              .after(MEMBERS_REMOVED)
              .phase(PlanHosts.CONFIGURE, "configure the hosts")
              .phase(PlanHosts.IMAGES, "import images into containerd"),
          task(FeaturePlans::distributeEncryptionKeys)
              .phase(PlanEncryption.KEYS, PlanEncryption.KEYS_TITLE),
          task(FeaturePlans::renewCertificates)
              .when(FeaturePlans::renewalRestoresApi)
              .phases(PlanRenewal.TITLES, CERTIFICATES_RENEWED),
          task(FeaturePlans::reconfigureMasters)
              .phase(PlanAmendments.MASTERS, "reconfigure masters")
              .reaches(MASTERS_RECONFIGURED, FeaturePlans::lastReconfiguration),
          task(FeaturePlans::renewCertificates)
              .unless(FeaturePlans::renewalRestoresApi)
              .phases(PlanRenewal.TITLES, CERTIFICATES_RENEWED),
          task(FeaturePlans::prepareWorkers)
              .after(MEMBERS_REMOVED, MASTERS_RECONFIGURED)
              .phase(FeaturePlans.FOLLOW, "configure the workers' hosts"),
          task(FeaturePlans::reconfigureWorkers)
              .phase(PlanAmendments.WORKERS, "reconfigure workers")
              .reaches(HOSTS_PREPARED, FeaturePlans::allHostsPrepared),

          // make sure that there is a control plane
          task(FeaturePlans::createCluster)
              .phase(PlanJoins.INIT, "initialize the first master")
              .reaches(MASTERS_STABLE, FeaturePlans::existingMastersServe)
              .reaches(API_AVAILABLE, FeaturePlans::firstApiServer),
          task(FeaturePlans::joinMasters)
              .when(FeaturePlans::joinsBeforeUpgrade)
              .after(MASTERS_STABLE)
              .phase(PlanJoins.MASTERS, "join the other masters, one at a time")
              .reaches(MASTERS_STABLE, FeaturePlans::lastJoin)
              .reaches(MASTERS_JOINED, FeaturePlans::lastJoin),

          // change the running nodes, one at a time
          task(FeaturePlans::prepareRunningNodes)
              .after(MASTERS_STABLE, CERTIFICATES_RENEWED, NODES_RETURNED)
              .phase(
                  PlanPreparation.NODES,
                  "change the preparation of running nodes, in turn",
                  HOSTS_PREPARED),
          task(FeaturePlans::upgradeNodes)
              .after(HOSTS_PREPARED, MASTERS_STABLE, CERTIFICATES_RENEWED, NODES_RETURNED)
              .phase(
                  PlanUpgrade.MASTERS,
                  "upgrade masters, one at a time",
                  MASTERS_UPGRADED,
                  API_AVAILABLE,
                  NODES_UPDATED)
              .phase(PlanUpgrade.WORKERS, "upgrade workers", NODES_UPDATED),
          task(FeaturePlans::configureKubelets)
              .after(MASTERS_STABLE, CERTIFICATES_RENEWED, NODES_RETURNED, NODES_UPDATED)
              .phase(
                  PlanUpgrade.KUBELETS, "reconfigure kubelets", KUBELETS_CONFIGURED, NODES_UPDATED),
          // nothing else may run during a reboot, because the only master takes the lock down with
          // it
          task(FeaturePlans::rebootHosts)
              .after(
                  HOSTS_PREPARED,
                  MASTERS_STABLE,
                  CERTIFICATES_RENEWED,
                  NODES_RETURNED,
                  NODES_UPDATED)
              .phase(PlanUpgrade.REBOOTS, "reboot hosts", HOSTS_REBOOTED, NODES_UPDATED)
              .reaches(API_AVAILABLE, FeaturePlans::masterReboots),

          // add nodes; no join waits for a worker's upgrade, whose drain may be blocked
          task(FeaturePlans::storeSettings)
              .after(MASTERS_STABLE, MASTERS_UPGRADED, KUBELETS_CONFIGURED, HOSTS_REBOOTED)
              .phase(PlanAddons.SETTINGS, "store the settings for joining nodes", SETTINGS_STORED),
          task(FeaturePlans::joinMasters)
              .unless(FeaturePlans::joinsBeforeUpgrade)
              .after(MASTERS_STABLE, MASTERS_UPGRADED, HOSTS_REBOOTED, SETTINGS_STORED)
              .phase(PlanJoins.MASTERS, "join the other masters, one at a time")
              .reaches(MASTERS_JOINED, FeaturePlans::lastJoin),
          task(FeaturePlans::configureVirtualIp)
              .after(MASTERS_STABLE, MASTERS_JOINED, CERTIFICATES_RENEWED, API_AVAILABLE)
              .phase(PlanVirtualIp.PHASE, PlanVirtualIp.TITLE),
          task(FeaturePlans::joinWorkers)
              .after(API_AVAILABLE, SETTINGS_STORED)
              .phase(PlanJoins.WORKERS, "join workers in parallel"),
          task(FeaturePlans::issueRecoveryTokens)
              .phase(RecoveryTokens.PHASE, "prepare workers for automatic certificate renewal"),
          task(FeaturePlans::registerNodes)
              .phase(PlanJoins.REGISTER, "register missing nodes again"),
          task(FeaturePlans::restrictFiles)
              .after(HOSTS_REBOOTED)
              .phase(PlanPermissions.PHASE, "restrict file permissions"),

          // finish through the API; the tasks after the add-ons wait for every earlier step
          task(FeaturePlans::applyAddons)
              .when(FeaturePlans::canInspectAddons)
              .after(API_AVAILABLE, SETTINGS_STORED, NODES_UPDATED, MASTERS_JOINED, NODES_REMOVED)
              .phase(PlanAddons.ADDONS, "apply add-ons and store the configuration"),
          task(FeaturePlans::changeRuntimeClasses)
              .phase(RuntimeClasses.PHASE, "change RuntimeClasses"),
          task(FeaturePlans::switchPolicies).phase(PlanPolicies.PHASE, PlanPolicies.TITLE),
          task(FeaturePlans::approveServingCertificates)
              .phase(FindServingRequests.PHASE, "approve kubelet serving certificates"),
          task(FeaturePlans::switchEncryption)
              .phase(PlanEncryption.SWITCH, PlanEncryption.SWITCH_TITLE),
          task(FeaturePlans::changeCharts)
              .phase(PlanCharts.REMOVE, "remove add-ons")
              .phase(PlanCharts.INSTALL, "install and upgrade add-ons, one at a time"),
          task(FeaturePlans::awaitCloudController).phase(PlanCloud.PHASE, PlanCloud.TITLE),
          task(FeaturePlans::spreadDnsAfterNetwork)
              .phase(PlanDns.AFTER_NETWORK, "spread the CoreDNS pods"),
          task(FeaturePlans::verifyCluster).phase(VerifyCluster.ID, VerifyCluster.TITLE));

  private PlanOrder() {}

  /** The paths of all phases that a plan may have. */
  static Set<String> paths() {
    return TASKS.stream()
        .flatMap(task -> task.paths().stream())
        .collect(Collectors.toUnmodifiableSet());
  }

  static Plan<Action> plan(FeaturePlans plans) {
    Map<Milestone, Set<String>> reached = new EnumMap<>(Milestone.class);
    TASKS.forEach(task -> task.plan(plans, reached));
    return plans.draft().plan();
  }
}
