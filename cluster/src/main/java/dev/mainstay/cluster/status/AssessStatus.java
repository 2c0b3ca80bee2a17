package dev.mainstay.cluster.status;

import dev.mainstay.cluster.certificates.CertificateHealth;
import dev.mainstay.cluster.certificates.HostCertificates;
import dev.mainstay.cluster.etcd.EtcdMembers;
import dev.mainstay.cluster.etcd.Peers;
import dev.mainstay.cluster.etcd.PlanRestore;
import dev.mainstay.cluster.etcd.Quorum;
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
import dev.mainstay.cluster.provision.HostDrift;
import dev.mainstay.cluster.provision.HostFiles;
import dev.mainstay.cluster.proxy.ProxyConfig;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.status.ClusterStatus.Etcd;
import dev.mainstay.cluster.status.ClusterStatus.NodeStatus;
import dev.mainstay.cluster.status.ClusterStatus.State;
import dev.mainstay.cluster.upgrade.UpgradePath;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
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

/** What follows from what was observed of a cluster, for people and monitoring: pure. */
public final class AssessStatus {
  private static final String ADVICE = "run mainstay apply";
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
            problems.add(Problem.error(node.name().value(), what, ClusterFacts.DOUBLED_ADVICE));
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
                          "coredns",
                          "all its pods are on " + node + ": if that node fails, DNS fails with it",
                          ADVICE)));
        });
    ExpectedRemovals.of(spec, facts, Set.of(), problems).stream()
        .filter(removal -> removal.hasNode() || !removal.memberIds().isEmpty())
        .map(removal -> removal.node().name().value())
        .forEach(name ->
            problems.add(
                Problem.warning(
                    name,
                    "is in the cluster and not in the file",
                    "mainstay apply --remove " + name + " takes it out")));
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
                node,
                "pod %s has the address %s, which is not in the pods' network %s: pods of other nodes do not reach it"
                    .formatted(pod.getValue(), pod.getKey(), spec.network().pods()),
                "another file in /etc/cni/net.d there comes first: move it away, then delete the"
                    + " pod"));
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
            cluster,
            masters == 0
                ? "no machine in the file is one of its masters"
                : "none of its %d masters can be reached".formatted(masters),
            "bring them back. If all are gone for good, an encrypted backup brings the cluster"
                + " back: mainstay etcd restore FILE --identity KEY");
      }
      if (there < Quorum.of(masters)) {
        return Problem.error(
            cluster,
            "no master answers at its API: of %d masters %d can be reached, and etcd needs %d"
                .formatted(masters, there, Quorum.of(masters)),
            "bring masters back. If so many are gone for good: mainstay etcd members, then mainstay"
                + " etcd recover");
      }
      if (facts.hosts().values().stream()
          .anyMatch(host -> host.settings().hazards().containsKey("etcd-corrupt"))) {
        return Problem.error(
            "etcd",
            "the data of its members differ (alarm CORRUPT), and it answers nobody",
            "whose are wrong says, on a master: etcdctl --cacert /etc/kubernetes/pki/etcd/ca.crt"
                + " --cert /etc/kubernetes/pki/etcd/server.crt --key"
                + " /etc/kubernetes/pki/etcd/server.key --endpoints https://127.0.0.1:2379 alarm"
                + " list. Then as in https://etcd.io/docs/v3.6/op-guide/data_corruption/");
      }
      return Problem.error(
          cluster,
          "no master answers at its API",
          "on a master: crictl ps -a, and journalctl -u kubelet");
    }
    if (facts.unreachable().isEmpty()) {
      return Problem.error(cluster, "there is no cluster yet", ADVICE);
    }
    return Problem.error(
        cluster,
        "%d of %d hosts cannot be reached, so that it is not known whether there is a cluster"
            .formatted(facts.unreachable().size(), spec.nodes().size()),
        "is this machine in their network?");
  }

  private static Problem problem(ClusterHealth.Lack lack, ClusterApi.Dns dns) {
    if (lack.where().equals("coredns") && !dns.trouble().isBlank()) {
      return Problem.error(
          lack.where(),
          lack.what() + ": " + dns.trouble().strip(),
          dns.trouble().contains("Loop")
              ? "the nameserver that the nodes know asks back: name a file with another one,"
                  + " kubelet: {resolvConf: FILE}"
              : "kubectl -n kube-system logs -l k8s-app=kube-dns has more");
    }
    return Problem.error(lack.where(), lack.what(), "run mainstay apply, or wait a moment");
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
      problems.add(Problem.error(where, unreachable.what(), unreachable.advice()));
    }
    boolean proxyActive = host.map(seen -> seen.isActive("mainstay-proxy")).orElse(false);
    boolean inDrill = host.map(HostFacts::isInDrill).orElse(false);
    if (inDrill) {
      problems.add(
          Problem.warning(
              where,
              "is in a drill: what does not run there was stopped on purpose",
              "wait: it heals itself within minutes"));
    }
    if (host.isPresent() && host.get().isProvisioned() && !proxyActive && !inDrill) {
      problems.add(Problem.error(where, "its local proxy does not run", ADVICE));
    }
    boolean isAnother =
        host.filter(seen -> seen.stage() == Stage.EMPTY)
            .flatMap(seen -> kube.map(its -> !its.machineId().equals(seen.machineId())))
            .orElse(false);
    if (isAnother) {
      problems.add(
          Problem.error(
              where,
              "another machine answers at " + node.address() + " than the cluster's " + node.name(),
              "mend the address in the file; or, if this one is to take its place: mainstay apply"
                  + " --replace "
                  + node.name()));
    }
    String hostsBlock = host.map(seen -> hostsBlock(block, seen.hostsFile())).orElse("unknown");
    if (hostsBlock.equals("old")
        || (hostsBlock.equals("missing") && kube.isPresent() && !isAnother)) {
      problems.add(Problem.warning(where, "hosts block is " + hostsBlock, ADVICE));
    }
    if (!health.reachesServices()
        && !inDrill
        && kube.map(ClusterApi.KubeNode::ready).orElse(false)) {
      problems.add(
          Problem.error(
              where,
              "addresses of Services do not answer there",
              "kube-proxy sets them up, within a minute where a firewall was loaded anew: kubectl"
                  + " -n kube-system logs -l k8s-app=kube-proxy"));
    }
    kube.ifPresent(seen ->
        seen.pressures()
            .forEach(what ->
                problems.add(
                    Problem.error(
                        where,
                        "has %s pressure: kubelet takes no new pods there, and ends some"
                            .formatted(what),
                        what.equals("disk")
                            ? "make room below /var/lib: kubelet wants 15 % of the disk free"
                            : "kubectl describe node says since when"))));
    stray(spec, where, health).ifPresent(problems::add);
    host.filter(seen -> seen.isProvisioned() && !inDrill)
        .ifPresent(seen -> problems.addAll(drift(spec, node, seen, block, facts)));
    host.ifPresent(seen -> problems.addAll(seen.changedByHand(spec)));
    String toVersion =
        host.flatMap(seen -> UpgradePath.adviceIfAhead(seen, spec.kubernetes())).orElse(ADVICE);
    host.flatMap(seen -> UpgradePath.difference(seen, spec.kubernetes()))
        .ifPresent(what -> problems.add(Problem.warning(where, what, toVersion)));
    host.filter(seen -> seen.isProvisioned() && seen.wantsReboot())
        .ifPresent(_ ->
            problems.add(
                Problem.warning(
                    where,
                    "its packages want a reboot of the host",
                    "mainstay apply --reboot "
                        + where
                        + ", or --reboot-required for all such hosts")));
    host.filter(HostFacts::hasLostItsMember)
        .ifPresent(_ ->
            problems.add(
                Problem.error(where, "has lost its etcd's data", HostFacts.madeAnew(node.name()))));
    host.filter(HostFacts::isInRestore)
        .ifPresent(seen ->
            problems.add(
                Problem.warning(
                    where,
                    "a restore or recovery of etcd did not finish on this master"
                        + (seen.isHeld() ? "; its kubelet is kept stopped" : ""),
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
                    + (file.isAbsent() ? " is not wanted" : " is missing, old or was changed")));
    if (drift.authorityLost()) {
      differs.add(ProxyConfig.AUTHORITY + " is missing or was changed");
    }
    List<Problem> problems = new ArrayList<>();
    drift
        .kernel()
        .forEach(parameter ->
            problems.add(
                Problem.error(where, parameter + ": pods there do not reach others", ADVICE)));
    for (String unit : drift.unitsDown()) {
      if (PODS_NEED.contains(unit) && !host.isActive(unit)) {
        // its Node is called Ready for a while yet
        problems.add(Problem.error(where, unit + " does not run", ADVICE));
      } else if (!unit.equals("mainstay-proxy") || host.isActive(unit)) {
        differs.add(
            (unit.contains(".") ? unit : unit + ".service")
                + " does not run or does not start at boot");
      }
    }
    drift
        .proxyElsewhere()
        .filter(_ -> drift.hosts().isEmpty())
        .ifPresent(to -> differs.add("its running local proxy leads to " + to));
    NodeDrift nodeDrift = NodeDrift.of(spec, node, host, facts.api());
    nodeDrift
        .move()
        // that it moved is what the report of another machine under its name looks like
        .filter(_ -> facts.doubled(spec, node).isEmpty())
        .ifPresent(move -> differs.add(move.toString()));
    differs.addAll(nodeDrift.phrases());
    for (StaticPodState.Stale stale : host.staleComponents()) {
      differs.remove(stale.difference());
      problems.add(Problem.error(where, stale.difference(), ADVICE));
    }
    if (drift.hasNewDropIns()) {
      differs.add("containerd has not read the latest changes in " + HostDrift.DROP_INS);
    }
    differs.forEach(what -> problems.add(Problem.warning(where, what, ADVICE)));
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

  private static String shortName(ClusterSpec spec, String fullName) {
    return spec.nodes().stream()
        .filter(node -> spec.fullName(node).equals(fullName))
        .map(node -> node.name().value())
        .findFirst()
        .orElse(fullName);
  }
}
