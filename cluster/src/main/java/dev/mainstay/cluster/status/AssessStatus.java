package dev.mainstay.cluster.status;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.certificates.CertificateHealth;
import dev.mainstay.cluster.certificates.HostCertificates;
import dev.mainstay.cluster.etcd.EtcdError;
import dev.mainstay.cluster.etcd.EtcdMembers;
import dev.mainstay.cluster.etcd.Peers;
import dev.mainstay.cluster.etcd.PlanRestore;
import dev.mainstay.cluster.etcd.Quorum;
import dev.mainstay.cluster.hosts.HostError;
import dev.mainstay.cluster.hosts.HostFacts;
import dev.mainstay.cluster.hosts.HostsBlock;
import dev.mainstay.cluster.hosts.HostsFile;
import dev.mainstay.cluster.hosts.NodeIdentity;
import dev.mainstay.cluster.hosts.Stage;
import dev.mainstay.cluster.hosts.StaticPodState;
import dev.mainstay.cluster.nodes.ExpectedRemovals;
import dev.mainstay.cluster.nodes.NodeDrift;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.ClusterHealth;
import dev.mainstay.cluster.observe.MissingNetwork;
import dev.mainstay.cluster.observe.NodeFaults;
import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.cluster.provision.HostDrift;
import dev.mainstay.cluster.provision.HostFiles;
import dev.mainstay.cluster.proxy.ProxyConfig;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.status.ClusterStatus.Etcd;
import dev.mainstay.cluster.status.ClusterStatus.NodeStatus;
import dev.mainstay.cluster.status.ClusterStatus.State;
import dev.mainstay.cluster.stored.StoredFormat;
import dev.mainstay.cluster.upgrade.UpgradeError;
import dev.mainstay.cluster.upgrade.UpgradePath;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Derives the health of a cluster from the observed facts. A pure function. */
public final class AssessStatus {
  private static final Message ADVICE = Message.of("Run %s to repair it.", mainstay("apply"));
  private static final Set<String> PODS_NEED = Set.of("containerd", "kubelet");

  private AssessStatus() {}

  /**
   * The condition of {@code spec}'s cluster.
   *
   * @param healths what every node that answered said of its proxy
   * @param certificates those of nodes, as far as they were read
   * @param now when it was seen
   */
  public static ClusterStatus status(
      ClusterSpec spec,
      ClusterFacts facts,
      Map<NodeName, HostHealth> healths,
      Map<NodeName, HostCertificates> certificates,
      Instant now) {
    return status(spec, facts, healths, certificates, now, List.of());
  }

  /** The same with the problems that {@code probes} of the cluster found. */
  static ClusterStatus status(
      ClusterSpec spec,
      ClusterFacts facts,
      Map<NodeName, HostHealth> healths,
      Map<NodeName, HostCertificates> certificates,
      Instant now,
      List<Problem> probes) {
    List<Problem> problems = new ArrayList<>(NodeFaults.all(spec, facts));
    problems.addAll(probes);
    List<NodeStatus> nodes = new ArrayList<>();
    HostsBlock block = facts.hostsBlock(spec);
    for (NodeSpec node : spec.nodes()) {
      HostHealth health = healths.getOrDefault(node.name(), HostHealth.NONE);
      HostCertificates its = certificates.getOrDefault(node.name(), HostCertificates.NONE);
      nodes.add(node(spec, node, facts, block, health, its, now, problems));
    }
    List<Problem> blind =
        spec.nodes().stream()
            .flatMap(node -> ProxyHealth.problem(spec, node, facts, healths).stream())
            .toList();
    problems.addAll(blind);
    EndOfLife.warning(spec.kubernetes(), now).ifPresent(problems::add);
    List<NodeName> estranged = facts.estranged(spec);
    for (NodeName name : estranged) {
      boolean newer = facts.isNewer(spec, name);
      problems.add(
          Problem.error(
              newer ? ObservationError.API_HAS_STALE_DATA : ObservationError.ETCD_SPLIT_BRAIN,
              name.value(),
              newer ? ClusterFacts.NEWER : ClusterFacts.ESTRANGED,
              newer ? ClusterFacts.NEWER_ADVICE : ClusterFacts.ESTRANGED_ADVICE));
    }
    Set<String> doubled = new HashSet<>();
    for (NodeSpec node : spec.nodes()) {
      facts
          .doubled(spec, node)
          .ifPresent(what -> {
            doubled.add(node.name().value());
            problems.add(
                Problem.error(
                    ObservationError.DUPLICATE_NODE_MACHINE,
                    node.name().value(),
                    what,
                    ClusterFacts.DOUBLED_ADVICE));
          });
    }
    facts
        .api()
        .ifPresent(api ->
            ClusterHealth.lacks(spec, facts, api).stream()
                .map(lack -> problem(lack, api.dns()))
                // what else is amiss there follows from it, and apply does not mend it
                .filter(
                    lack -> estranged.stream().noneMatch(its -> its.value().equals(lack.where())))
                .filter(lack -> !doubled.contains(lack.where()))
                .forEach(problems::add));
    facts.api().flatMap(_ -> MissingNetwork.problem(spec, facts)).ifPresent(problems::add);
    StoredFormat.problem(facts).map(Problem::asWarning).ifPresent(problems::add);
    if (facts.api().map(ClusterApi::full).orElse(false)) {
      problems.add(EtcdMembers.FULL);
    }
    Peers peers = Peers.of(facts);
    facts
        .api()
        .map(api -> new Quorum(api.members()))
        .map(peers::problems)
        // where nobody leads this may be why
        .orElseGet(() -> peers.problems(peers.misses().keySet(), Quorum.of(spec.masters().size())))
        .forEach(problems::add);
    facts
        .api()
        .map(ClusterApi::dns)
        .ifPresent(dns -> {
          dns.onlyNode()
              .filter(node -> dns.couldLeave(node, Set.of()))
              .ifPresent(node ->
                  problems.add(
                      Problem.warning(
                          StatusError.DNS_ON_ONE_NODE,
                          "coredns",
                          "all CoreDNS pods run on %s, so cluster DNS fails if that node fails"
                              .formatted(node),
                          ADVICE)));
        });
    ExpectedRemovals.of(spec, facts, Set.of(), problems).stream()
        .filter(removal -> removal.hasNode() || !removal.memberIds().isEmpty())
        .map(removal -> removal.node().name().value())
        .forEach(name ->
            problems.add(
                Problem.warning(
                    StatusError.NODE_MISSING_FROM_FILE,
                    name,
                    "is in the cluster but not in the cluster file",
                    Message.of(
                        "To remove the node, run %s.", mainstay("apply --remove " + name)))));
    if (facts.api().isEmpty()) {
      problems.add(silent(spec, facts));
    }
    return new ClusterStatus(
        spec,
        state(facts, problems, blind),
        facts.api().map(api -> etcd(spec, api, peers)).orElse(new Etcd(0, 0, "", 0)),
        nodes,
        problems);
  }

  /**
   * The condition in one word.
   *
   * @param blind those of the problems that are about what proxies see: no errors, as these nodes
   *     work, and yet the next dead master hurts them
   */
  static State state(ClusterFacts facts, List<Problem> problems, List<Problem> blind) {
    return facts.api().isEmpty()
        ? State.DOWN
        : problems.stream().anyMatch(Problem::isError) || !blind.isEmpty()
            ? State.DEGRADED
            : State.HEALTHY;
  }

  /**
   * A pod on {@code node} that another network than the cluster's has taken: only those there reach
   * it.
   */
  private static Optional<Problem> stray(ClusterSpec spec, String node, HostHealth health) {
    if (spec.network().plugin() == NetworkSpec.Plugin.NONE) {
      return Optional.empty(); // whose manifests may have a range of their own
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
                "Another file in /etc/cni/net.d on this node takes precedence. Move that file away,"
                    + " then delete the pod."));
  }

  /** What it means that no master's API answers. */
  private static Problem silent(ClusterSpec spec, ClusterFacts facts) {
    String cluster = spec.name().value();
    if (facts.hosts().values().stream().anyMatch(HostFacts::isProvisioned)) {
      List<NodeSpec> members = facts.members(spec);
      int masters = members.size();
      long there = members.stream().filter(master -> facts.host(master.name()).isPresent()).count();
      if (there == 0) {
        return Problem.error(
            StatusError.ALL_MASTERS_UNREACHABLE,
            cluster,
            masters == 0
                ? "none of the machines in the cluster file is a master of this cluster"
                : "none of the %d masters is reachable".formatted(masters),
            Message.of(
                "Bring the masters back. If all of them are permanently lost, rebuild the cluster"
                    + " from an encrypted backup with %s.",
                mainstay("etcd restore FILE --identity KEY")));
      }
      if (there < Quorum.of(masters)) {
        return Problem.error(
            StatusError.TOO_FEW_MASTERS_REACHABLE,
            cluster,
            "no API server responds: only %s of %s masters can be reached, and etcd needs %s for a quorum"
                .formatted(there, masters, Quorum.of(masters)),
            Message.of(
                "Bring the masters back. If they are permanently lost, check %s, then run %s.",
                mainstay("etcd members"), mainstay("etcd recover")));
      }
      if (facts.hosts().values().stream()
          .anyMatch(host -> host.settings().hazards().containsKey("etcd-corrupt"))) {
        return Problem.error(
            StatusError.ETCD_CORRUPTION_ALARM,
            "etcd",
            "the members have inconsistent data (CORRUPT alarm), so etcd rejects all requests",
            "To find the corrupt member, run `etcdctl --cacert /etc/kubernetes/pki/etcd/ca.crt"
                + " --cert /etc/kubernetes/pki/etcd/server.crt --key"
                + " /etc/kubernetes/pki/etcd/server.key --endpoints https://127.0.0.1:2379 alarm"
                + " list` on a master. Then follow"
                + " https://etcd.io/docs/v3.6/op-guide/data_corruption/ to repair it.");
      }
      return Problem.error(
          StatusError.API_UNAVAILABLE,
          cluster,
          "no API server responds",
          "Check `crictl ps -a` and `journalctl -u kubelet` on a master.");
    }
    if (facts.unreachable().isEmpty()) {
      return Problem.error(
          StatusError.CLUSTER_NOT_CREATED,
          cluster,
          "the cluster does not exist yet",
          Message.of("Run %s to create it.", mainstay("apply")));
    }
    return Problem.error(
        StatusError.CLUSTER_STATE_UNKNOWN,
        cluster,
        "%d of %d hosts are unreachable, so Mainstay cannot tell whether the cluster exists"
            .formatted(facts.unreachable().size(), spec.nodes().size()),
        "Check that this machine can reach the network of the hosts.");
  }

  private static Problem problem(ClusterHealth.Lack lack, ClusterApi.Dns dns) {
    if (lack.where().equals("coredns") && !dns.trouble().isBlank()) {
      return Problem.error(
          StatusError.COREDNS_CRASHING,
          lack.where(),
          lack.what() + ": " + dns.trouble().strip(),
          dns.trouble().contains("Loop")
              ? "The nodes' nameserver forwards queries back to CoreDNS. Set `kubelet: {resolvConf:"
                  + " FILE}` in the cluster file to a file that lists a different nameserver."
              : "Run `kubectl -n kube-system logs -l k8s-app=kube-dns` for details.");
    }
    return Problem.error(
        StatusError.COMPONENT_UNHEALTHY,
        lack.where(),
        lack.what(),
        Message.of("Wait a moment. If the problem persists, run %s.", mainstay("apply")));
  }

  private static NodeStatus node(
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
              StatusError.UNIT_NOT_RUNNING, where, "the local proxy is not running", ADVICE));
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
              ADVICE));
    }
    if (!health.reachesServices()
        && !inDrill
        && kube.map(ClusterApi.KubeNode::ready).orElse(false)) {
      problems.add(
          Problem.error(
              StatusError.SERVICES_UNREACHABLE,
              where,
              "Service IP addresses are unreachable from this node",
              "After a firewall reload, kube-proxy restores its rules within a minute. If the"
                  + " problem persists, check `kubectl -n kube-system logs -l"
                  + " k8s-app=kube-proxy`."));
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
                            : "Run `kubectl describe node` to see when the pressure began."))));
    stray(spec, where, health).ifPresent(problems::add);
    host.filter(seen -> seen.isProvisioned() && !inDrill)
        .ifPresent(seen -> problems.addAll(drift(spec, node, seen, block, facts)));
    host.ifPresent(seen -> problems.addAll(seen.changedByHand(spec)));
    Message toVersion =
        host.flatMap(seen -> UpgradePath.adviceIfAhead(seen, spec.kubernetes())).orElse(ADVICE);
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
                        "Run %s, or use `--reboot-required` to reboot all such hosts.",
                        mainstay("apply --reboot " + where)))));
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
    if (node.isMaster()) {
      health
          .backup()
          .flatMap(backup -> OwnBackupHealth.problem(where, spec.etcdBackup(), backup))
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
        certificates.damage().files().isEmpty() ? certificates.earliestExpiry() : Optional.of(now));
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

  /** What differs on a finished node from what it should be, beside its hosts block and proxy. */
  private static List<Problem> drift(
      ClusterSpec spec, NodeSpec node, HostFacts host, HostsBlock block, ClusterFacts facts) {
    List<HostFile> wanted =
        HostFiles.of(
            spec,
            node,
            host,
            host.identity().map(NodeIdentity::clusterId).orElse(""),
            Optional.empty(),
            node.isMaster() ? ProxyConfig.Mode.SELF : ProxyConfig.Mode.OTHERS);
    HostDrift drift = HostDrift.of(spec, node, host, wanted, block, 0);
    String where = node.name().value();
    List<String> differs = new ArrayList<>();
    drift.files().stream()
        // a round trip of this moment, which a busy host makes long; plan looks at that
        .filter(file -> drift.suits(file).isEmpty())
        .forEach(file ->
            differs.add(
                file.path()
                    + (file.isAbsent()
                        ? " should not exist"
                        : " is missing, outdated or modified")));
    if (drift.authorityLost()) {
      differs.add(ProxyConfig.AUTHORITY + " is missing or modified");
    }
    List<Problem> problems = new ArrayList<>();
    drift
        .kernel()
        .forEach(parameter ->
            problems.add(
                Problem.error(
                    StatusError.KERNEL_PARAMETER_CHANGED,
                    where,
                    parameter + ", so pods on this node cannot reach other pods",
                    ADVICE)));
    for (String unit : drift.unitsDown()) {
      if (PODS_NEED.contains(unit) && !host.installed().isActive(unit)) {
        // its Node is called Ready for a while yet
        problems.add(
            Problem.error(StatusError.UNIT_NOT_RUNNING, where, unit + " is not running", ADVICE));
      } else if (!unit.equals("mainstay-proxy") || host.installed().isActive(unit)) {
        differs.add(
            (unit.contains(".") ? unit : unit + ".service")
                + " is not running or is not enabled at boot");
      }
    }
    drift
        .proxyElsewhere()
        .filter(_ -> drift.hosts().isEmpty())
        .ifPresent(to -> differs.add("the running local proxy forwards to " + to));
    NodeDrift nodeDrift = NodeDrift.of(spec, node, host, facts.api());
    nodeDrift
        .move()
        // that it moved is what the report of another machine under its name looks like
        .filter(_ -> facts.doubled(spec, node).isEmpty())
        .ifPresent(move -> differs.add(move.toString()));
    differs.addAll(nodeDrift.phrases());
    for (StaticPodState.Stale stale : host.staleComponents()) {
      differs.remove(stale.difference());
      problems.add(
          Problem.error(StatusError.STATIC_POD_OUTDATED, where, stale.difference(), ADVICE));
    }
    if (drift.hasNewDropIns()) {
      differs.add("containerd has not loaded the latest changes in " + HostDrift.DROP_INS);
    }
    differs.forEach(what ->
        problems.add(Problem.warning(StatusError.CONFIGURATION_DRIFT, where, what, ADVICE)));
    return problems;
  }

  private static Etcd etcd(ClusterSpec spec, ClusterApi api, Peers peers) {
    Quorum voters = new Quorum(api.members());
    String leader =
        api.members().stream()
            .filter(ClusterApi.Member::leader)
            .map(ClusterApi.Member::name)
            .map(name -> shortName(spec, name))
            .findFirst()
            .orElse("");
    return new Etcd(
        api.members().size(),
        Peers.living(voters).size(),
        leader,
        Math.max(0, peers.canLose(voters)));
  }

  private static String shortName(ClusterSpec spec, String kubernetesName) {
    return spec.nodes().stream()
        .filter(node -> spec.kubernetesName(node).value().equals(kubernetesName))
        .map(node -> node.name().value())
        .findFirst()
        .orElse(kubernetesName);
  }
}
