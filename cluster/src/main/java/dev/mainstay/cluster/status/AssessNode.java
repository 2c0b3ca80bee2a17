package dev.mainstay.cluster.status;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.certificates.CertificateHealth;
import dev.mainstay.cluster.certificates.HostCertificates;
import dev.mainstay.cluster.etcd.EtcdError;
import dev.mainstay.cluster.etcd.PlanRestore;
import dev.mainstay.cluster.hosts.HostError;
import dev.mainstay.cluster.hosts.HostFacts;
import dev.mainstay.cluster.hosts.HostsBlock;
import dev.mainstay.cluster.hosts.HostsFile;
import dev.mainstay.cluster.hosts.Stage;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.cluster.status.ClusterStatus.NodeStatus;
import dev.mainstay.cluster.upgrade.UpgradeError;
import dev.mainstay.cluster.upgrade.UpgradePath;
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

/** Derives the health of one node from the observed facts. */
final class AssessNode {
  private AssessNode() {}

  /** The row of {@code node}. Its problems are added to {@code problems}. */
  static NodeStatus status(
      ClusterSpec spec,
      NodeSpec node,
      ClusterFacts facts,
      HostsBlock block,
      HostHealth health,
      HostCertificates certificates,
      Instant now,
      List<Problem> problems) {
    Optional<HostFacts> host = facts.host(node.name());
    Optional<ClusterApi.KubeNode> kube = facts.kubeNode(spec, node);
    String where = node.name().value();
    Failure unreachable = facts.unreachable().get(node.name());
    if (unreachable != null) {
      problems.add(
          Problem.error(unreachable.code(), where, unreachable.what(), unreachable.remedy()));
    }
    boolean proxyActive =
        host.map(seen -> seen.installed().isActive("mainstay-proxy")).orElse(false);
    boolean inDrill = host.map(seen -> seen.traces().isInDrill()).orElse(false);
    if (inDrill) {
      problems.add(
          Problem.warning(
              HostError.DRILL_IN_PROGRESS,
              where,
              "a drill has deliberately stopped components on this node",
              "Wait a few minutes. The fault is reverted automatically."));
    }
    if (host.isPresent() && host.get().isProvisioned() && !proxyActive && !inDrill) {
      problems.add(
          Problem.error(
              StatusError.UNIT_NOT_RUNNING,
              where,
              "the local proxy is not running",
              NodeDriftProblems.REPAIR));
    }
    boolean isAnother =
        host.filter(seen -> seen.stage() == Stage.EMPTY)
            .flatMap(seen -> kube.map(its -> !its.machineId().equals(seen.machine().machineId())))
            .orElse(false);
    if (isAnother) {
      problems.add(
          Problem.error(
              ObservationError.MACHINE_ID_CHANGED,
              where,
              "the machine at %s is not the one that joined the cluster as %s"
                  .formatted(node.address(), node.name()),
              Message.of(
                  "If the address is wrong, correct it in the cluster file. If this machine is"
                      + " meant to replace the node, run %s.",
                  mainstay("apply --replace " + node.name()))));
    }
    String hostsBlock =
        host.map(seen -> hostsBlock(block, seen.network().hostsFile())).orElse("unknown");
    if (hostsBlock.equals("old")
        || (hostsBlock.equals("missing") && kube.isPresent() && !isAnother)) {
      problems.add(
          Problem.warning(
              StatusError.HOSTS_BLOCK_OUTDATED,
              where,
              "Mainstay's block in /etc/hosts is "
                  + (hostsBlock.equals("old") ? "outdated" : "missing"),
              NodeDriftProblems.REPAIR));
    }
    if (!health.reachesServices()
        && !inDrill
        && kube.map(ClusterApi.KubeNode::ready).orElse(false)) {
      problems.add(
          Problem.error(
              StatusError.SERVICES_UNREACHABLE,
              where,
              "Service IP addresses are unreachable from this node",
              spec.network().hasKubeProxy()
                  ? "This can happen after a firewall reload. In that case, kube-proxy restores its"
                      + " rules within a minute. If the problem persists, check `kubectl -n"
                      + " kube-system logs -l k8s-app=kube-proxy`."
                  : "The cluster has no kube-proxy. Check that its replacement is installed and"
                      + " runs on this node."));
    }
    kube.ifPresent(seen ->
        seen.pressures()
            .forEach(what ->
                problems.add(
                    Problem.error(
                        StatusError.NODE_UNDER_PRESSURE,
                        where,
                        "has %s pressure: the kubelet rejects new pods and may evict running ones"
                            .formatted(what),
                        what.equals("disk")
                            ? "Free disk space under /var/lib. The kubelet needs 15% of the disk to"
                                + " be free."
                            : "Run `kubectl describe node %s` to see when the pressure began."
                                .formatted(spec.kubernetesName(node))))));
    stray(spec, where, health).ifPresent(problems::add);
    host.filter(seen -> seen.isProvisioned() && !inDrill)
        .ifPresent(seen -> problems.addAll(NodeDriftProblems.of(spec, node, seen, block, facts)));
    host.ifPresent(seen -> problems.addAll(seen.changedByHand(spec)));
    Message toVersion =
        host.flatMap(seen -> UpgradePath.adviceIfAhead(seen, spec.kubernetes()))
            .orElse(NodeDriftProblems.REPAIR);
    host.flatMap(seen -> UpgradePath.difference(seen, spec.kubernetes()))
        .ifPresent(what ->
            problems.add(
                Problem.warning(StatusError.NODE_VERSION_DIFFERS, where, what, toVersion)));
    host.filter(seen -> seen.isProvisioned() && seen.os().wantsReboot())
        .ifPresent(_ ->
            problems.add(
                Problem.warning(
                    UpgradeError.REBOOT_REQUIRED,
                    where,
                    "package updates require a reboot of the host",
                    Message.of(
                        "Run %s, or run %s to reboot every host that requires a reboot.",
                        mainstay("apply --reboot " + where),
                        mainstay("apply --reboot-required")))));
    host.filter(HostFacts::hasLostItsMember)
        .ifPresent(_ ->
            problems.add(
                Problem.error(
                    HostError.ETCD_DATA_LOST,
                    where,
                    "has lost its etcd data",
                    HostFacts.madeAnew(node.name()))));
    host.filter(seen -> seen.traces().isInRestore())
        .ifPresent(seen ->
            problems.add(
                Problem.warning(
                    EtcdError.RESTORE_UNFINISHED,
                    where,
                    "an etcd restore or recovery has not finished on this master"
                        + (seen.traces().isHeld() ? "; its kubelet is kept stopped" : ""),
                    PlanRestore.GO_ON)));
    problems.addAll(CertificateHealth.problems(where, certificates, now));
    problems.addAll(health.upkeep().problems(spec, where));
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
    return new NodeStatus(
        where,
        node.role().word(),
        node.address().value(),
        host.isPresent(),
        kube.map(ClusterApi.KubeNode::ready).orElse(false),
        kube.map(ClusterApi.KubeNode::kubelet).orElse(""),
        proxyActive,
        named(health.backends(), where),
        hostsBlock,
        // a damaged certificate counts as expired
        certificates.damage().files().isEmpty() ? certificates.earliestExpiry() : Optional.of(now),
        health.upkeep().renewal(spec));
  }

  /** A master's way to itself carries the master's name, as its way to any other would. */
  private static List<ClusterStatus.BackendStatus> named(
      List<ClusterStatus.BackendStatus> backends, String node) {
    return backends.stream()
        .map(backend ->
            backend.name().equals(HostHealth.SELF)
                ? new ClusterStatus.BackendStatus(node, backend.up())
                : backend)
        .toList();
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
