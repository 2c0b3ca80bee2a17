package dev.mainstay.cluster.changes;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.addons.AddonSteps;
import dev.mainstay.cluster.addons.PlanAddons;
import dev.mainstay.cluster.adopt.AdoptSteps;
import dev.mainstay.cluster.certificates.CertificateSteps;
import dev.mainstay.cluster.charts.ChartSteps;
import dev.mainstay.cluster.containerd.RuntimeClasses;
import dev.mainstay.cluster.lock.Relock;
import dev.mainstay.cluster.nodes.NodeSteps;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.CommonSteps;
import dev.mainstay.cluster.plan.ControlPlane;
import dev.mainstay.cluster.plan.VerifyCluster;
import dev.mainstay.cluster.policies.PolicySteps;
import dev.mainstay.cluster.preparation.PreparationAction;
import dev.mainstay.cluster.preparation.PreparationSteps;
import dev.mainstay.cluster.provision.HostSteps;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.secrets.SecretsSteps;
import dev.mainstay.cluster.upgrade.UpgradeSteps;
import dev.mainstay.cluster.virtualip.VirtualIpSteps;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Apply.StepRunner;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;

/**
 * Dispatches each action of a plan to the feature that runs it. Every remote script is idempotent,
 * so a step can run again after a crash at any point.
 */
public final class ChangeSteps implements StepRunner<Action> {
  private final HostSteps hosts;
  private final PreparationSteps preparation;
  private final NodeSteps nodes;
  private final AddonSteps addons;
  private final ChartSteps charts;
  private final CertificateSteps certificates;
  private final UpgradeSteps upgrades;
  private final SecretsSteps secrets;
  private final PolicySteps policies;
  private final VirtualIpSteps virtualIp;
  private final AdoptSteps adoption;
  private final RemoteScripts remote;
  private final ControlPlane controlPlane;
  private final CommonSteps common;
  private final VerifyCluster verify;

  /**
   * Prepares to carry out a plan.
   *
   * @param lock the cluster's, which ends on each master that reboots
   */
  public ChangeSteps(
      ClusterSpec spec,
      ClusterFacts facts,
      Bundle bundle,
      RemoteScripts remote,
      Observe observe,
      Relock lock) {
    this(spec, facts, bundle, remote, observe, lock, ControlPlane.PATIENCE);
  }

  public ChangeSteps(
      ClusterSpec spec,
      ClusterFacts facts,
      Bundle bundle,
      RemoteScripts remote,
      Observe observe,
      Relock lock,
      Duration patience) {
    this.remote = remote;
    this.controlPlane = new ControlPlane(spec, facts, remote, patience);
    this.hosts = new HostSteps(spec.delivery(), bundle, remote);
    this.preparation = new PreparationSteps(spec, facts, remote);
    this.nodes = new NodeSteps(spec, facts, remote, controlPlane, observe);
    this.addons = new AddonSteps(spec, NodeSteps.traits(facts), remote, controlPlane);
    this.charts = new ChartSteps(remote, controlPlane);
    this.certificates = new CertificateSteps(spec, remote, observe.clock());
    this.upgrades =
        new UpgradeSteps(
            spec,
            facts,
            NodeSteps.traits(facts),
            PlanAddons.changesKubeProxy(spec, facts),
            remote,
            controlPlane,
            lock);
    this.secrets = new SecretsSteps(spec, facts, remote, controlPlane, nodes);
    this.policies = new PolicySteps(spec, remote, controlPlane);
    this.virtualIp = new VirtualIpSteps(spec, facts, remote);
    this.adoption = new AdoptSteps(spec, facts, remote, nodes);
    this.common = new CommonSteps(spec, remote, observe.clock());
    this.verify = new VerifyCluster(spec, facts, remote, controlPlane, observe);
  }

  @Override
  public boolean run(Step<Action> step, Progress progress) throws InterruptedException {
    return switch (step.action()) {
      case Action.OfHosts action -> hosts.run(action, progress);
      case Action.OfPreparation action ->
          preparation.run((PreparationAction.Prepare) action, progress);
      case Action.OfRuntimes action ->
          RuntimeClasses.run((RuntimeClasses.Change) action, remote, controlPlane.readyMaster());
      case Action.OfNodes action -> nodes.run(action, progress);
      case Action.OfAddons action -> addons.run(action, progress);
      case Action.OfCharts action -> charts.run(action, progress);
      case Action.OfCertificates action -> certificates.run(action, progress);
      case Action.OfUpgrades action -> upgrades.run(action, progress);
      case Action.OfSecrets action -> secrets.run(action, progress);
      case Action.OfPolicies action -> policies.run(action, progress);
      case Action.OfVirtualIp action -> virtualIp.run(action, progress);
      case Action.OfAdoption action -> adoption.run(action, progress);
      case Action.RegisterNode(NodeSpec node) -> common.register(node);
      case Action.SnapshotEtcd(NodeSpec node, String occasion) -> common.snapshot(node, occasion);
      case Action.Verify() -> verify.await(progress);
      case Action.OfEtcd _, Action.OfRotation _, Action.OfRelease _ ->
          throw new IllegalArgumentException("a plan of changes cannot contain " + step.action());
    };
  }
}
