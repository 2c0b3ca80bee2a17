package dev.mainstay.cluster.checks.hosts;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.certificates.CertificateHealth;
import dev.mainstay.cluster.certificates.HostCertificates;
import dev.mainstay.cluster.etcd.members.EtcdError;
import dev.mainstay.cluster.etcd.members.EtcdFacts;
import dev.mainstay.cluster.facts.HostError;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostProblems;
import dev.mainstay.cluster.facts.HostsBlock;
import dev.mainstay.cluster.facts.HostsFile;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.nodes.upgrade.UpgradeError;
import dev.mainstay.cluster.nodes.upgrade.UpgradePath;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.NodeFiles;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Mutable: derives the health of one node from the observed facts, with one method for each topic.
 */
public final class AssessNode {
  private final ClusterSpec spec;
  private final ClusterFacts facts;
  private final NodeSpec node;
  private final HostHealth health;
  private final List<Problem> problems;
  private final String where;
  private final HostProblems report;
  private final Optional<HostFacts> host;
  private final Optional<ClusterApi.KubeNode> kube;
  private final boolean inDrill;

  /** The problems of {@code node} are added to {@code problems}. */
  public AssessNode(
      ClusterState cluster, NodeSpec node, HostHealth health, List<Problem> problems) {
    this.spec = cluster.spec();
    this.facts = cluster.facts();
    this.node = node;
    this.health = health;
    this.problems = problems;
    this.where = node.name().value();
    this.report = new HostProblems(where, problems);
    this.host = facts.host(node.name());
    this.kube = facts.kubeNode(spec, node);
    this.inDrill = host.map(seen -> seen.traces().isInDrill()).orElse(false);
  }

  public boolean isProxyActive() {
    return host.map(seen -> seen.installed().isActive("mainstay-proxy")).orElse(false);
  }

  /** The state of Mainstay's block in /etc/hosts: current, old, missing or unknown. */
  public String hostsBlock(HostsBlock block) {
    return host.map(seen -> hostsBlock(block, seen.network().hostsFile())).orElse("unknown");
  }

  public void check(
      HostsBlock block, NodeFiles features, HostCertificates certificates, Instant now) {
    checkAvailability(isProxyActive());
    checkIdentity(hostsBlock(block));
    checkPods();
    host.filter(seen -> seen.isProvisioned() && !inDrill)
        .ifPresent(seen ->
            problems.addAll(NodeDriftProblems.of(spec, node, seen, block, facts, features)));
    host.ifPresent(seen -> problems.addAll(seen.changedByHand(spec)));
    checkUpdates();
    checkEtcd();
    problems.addAll(CertificateHealth.problems(where, certificates, now));
    problems.addAll(health.upkeep().problems(spec, where));
    checkBackups();
  }

  private void checkAvailability(boolean proxyActive) {
    Failure unreachable = facts.unreachable().get(node.name());
    if (unreachable != null) {
      report.error(unreachable.code(), unreachable.what(), unreachable.remedy());
    }
    if (inDrill) {
      report.warning(
          HostError.DRILL_IN_PROGRESS,
          "a drill has deliberately stopped components on this node",
          "Wait a few minutes. The fault is reverted automatically.");
    }
    if (host.isPresent() && host.get().isProvisioned() && !proxyActive && !inDrill) {
      problems.add(ClusterHealth.notRunning(where, "the local proxy"));
    }
  }

  private void checkIdentity(String hostsBlock) {
    boolean isAnother =
        host.filter(seen -> seen.stage() == Stage.EMPTY)
            .flatMap(seen -> kube.map(its -> !its.machineId().equals(seen.machine().machineId())))
            .orElse(false);
    if (isAnother) {
      report.error(
          ObservationError.MACHINE_ID_CHANGED,
          "the machine at %s is not the one that joined the cluster as %s"
              .formatted(node.address(), node.name()),
          Message.of(
              "If the address is wrong, correct it in the cluster file. If this machine is"
                  + " meant to replace the node, run %s.",
              mainstay("apply --replace " + node.name())));
    }
    if (hostsBlock.equals("old")
        || (hostsBlock.equals("missing") && kube.isPresent() && !isAnother)) {
      report.warning(
          StatusError.HOSTS_BLOCK_OUTDATED,
          "Mainstay's block in /etc/hosts is "
              + (hostsBlock.equals("old") ? "outdated" : "missing"),
          ClusterHealth.REPAIR);
    }
  }

  private void checkPods() {
    kube.ifPresent(seen ->
        seen.pressures()
            .forEach(what ->
                report.error(
                    StatusError.NODE_UNDER_PRESSURE,
                    "has %s pressure: the kubelet rejects new pods and may evict running ones"
                        .formatted(what),
                    what.equals("disk")
                        ? "Free disk space under /var/lib. The kubelet needs 15% of the disk to"
                            + " be free."
                        : "Run `kubectl describe node %s` to see when the pressure began."
                            .formatted(spec.kubernetesName(node)))));
    stray(spec, where, health).ifPresent(problems::add);
  }

  private void checkUpdates() {
    Message toVersion =
        host.flatMap(seen -> UpgradePath.adviceIfAhead(seen, spec.kubernetes()))
            .orElse(ClusterHealth.REPAIR);
    host.flatMap(seen -> UpgradePath.difference(seen, spec.kubernetes()))
        .ifPresent(what -> report.warning(StatusError.NODE_VERSION_DIFFERS, what, toVersion));
    host.filter(seen -> seen.isProvisioned() && seen.os().wantsReboot())
        .ifPresent(_ ->
            report.warning(
                UpgradeError.REBOOT_REQUIRED,
                "package updates require a reboot of the host",
                Message.of(
                    "Run %s, or run %s to reboot every host that requires a reboot.",
                    mainstay("apply --reboot " + where), mainstay("apply --reboot-required"))));
    host.filter(seen -> seen.settings().hazards().containsKey("dpkg-interrupted"))
        .ifPresent(_ ->
            report.warning(
                UpgradeError.DPKG_INTERRUPTED,
                "dpkg was interrupted, so some packages are not fully installed",
                Message.of(
                    "Before you reboot the host, run `dpkg --configure -a` on it, or run %s.",
                    mainstay("apply --update-os " + where))));
  }

  private void checkEtcd() {
    host.filter(HostFacts::hasLostItsMember)
        .ifPresent(_ ->
            report.error(
                HostError.ETCD_DATA_LOST,
                "has lost its etcd data",
                HostFacts.madeAnew(node.name())));
    host.filter(seen -> seen.traces().isInRestore())
        .ifPresent(seen ->
            report.warning(
                EtcdError.RESTORE_UNFINISHED,
                "an etcd restore or recovery has not finished on this master"
                    + (seen.traces().isHeld() ? "; its kubelet is kept stopped" : ""),
                EtcdFacts.FINISH_RESTORE));
  }

  private void checkBackups() {
    if (node.isMaster()) {
      health
          .backup()
          .flatMap(backup -> OwnBackupHealth.problem(where, spec.etcdBackup(), backup))
          .ifPresent(problems::add);
      health
          .uploads()
          .flatMap(uploads -> OwnBackupHealth.problem(where, spec.etcdBackup(), uploads))
          .ifPresent(problems::add);
    }
  }

  private static String hostsBlock(HostsBlock block, HostsFile hosts) {
    return hosts.generation() == 0 ? "missing" : hosts.isCurrent(block) ? "current" : "old";
  }

  /** Reports a pod that got its address from another CNI network than the cluster's. */
  private static Optional<Problem> stray(ClusterSpec spec, String node, HostHealth health) {
    if (spec.network().plugin() == NetworkSpec.Plugin.NONE) {
      return Optional.empty(); // such a plugin may use its own range
    }
    return health.pods().entrySet().stream()
        .filter(pod -> !spec.network().pods().contains(pod.getKey()))
        .min(Map.Entry.comparingByValue())
        .map(pod ->
            Problem.error(
                StatusError.POD_OUTSIDE_NETWORK,
                node,
                "pod %s has the address %s, which is outside the pod network %s, so pods on other nodes cannot reach it"
                    .formatted(pod.getValue(), pod.getKey(), spec.network().pods()),
                "This usually happens when another file in /etc/cni/net.d on this node takes"
                    + " precedence over the configuration of the pod network. Move that file out of"
                    + " the directory, then delete the pod."));
  }
}
