package dev.mainstay.cluster.changes;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.certificates.CertificateError;
import dev.mainstay.cluster.certificates.CertificateHealth;
import dev.mainstay.cluster.etcd.members.EtcdError;
import dev.mainstay.cluster.etcd.members.EtcdFacts;
import dev.mainstay.cluster.facts.HostError;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.ProvisionError;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.health.NodeFaults;
import dev.mainstay.cluster.nodes.LastingSettings;
import dev.mainstay.cluster.nodes.join.PlanJoins;
import dev.mainstay.cluster.nodes.repair.LostIdentity;
import dev.mainstay.cluster.nodes.repair.NodeRepairError;
import dev.mainstay.cluster.nodes.upgrade.PlanUpgrade;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.Logins;
import dev.mainstay.cluster.stored.ClusterDescription;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeNaming;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.ProblemSummary;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Refuses differences between the cluster file and the cluster that are not safe to apply. */
record ChangeGuard(
    ClusterSpec spec, ClusterFacts facts, ClusterDescription description, String clusterId) {
  private static final Message WAY =
      Message.of(
          "To use a different value, create a second cluster and move the workloads there. If the"
              + " existing cluster has no workloads yet, recreate it with %s and %s.",
          mainstay("reset"), mainstay("apply"));

  ChangeGuard(PlanInput input) {
    this(input.spec(), input.facts(), input.get(ClusterDescription.class), input.clusterId());
  }

  /**
   * Refuses what belongs to others, or would make another cluster of this one.
   *
   * @throws Failure.Refused with what differs, and what to do
   * @throws Failure.Unreachable if another machine answers in a node's place
   */
  void refuseWhatIsNotOurs() {
    for (HostFacts host : facts.hosts().values()) {
      host.identity()
          .filter(identity -> !identity.clusterId().equals(clusterId))
          .ifPresent(identity -> {
            throw new Failure.Refused(
                ProvisionError.HOST_IN_OTHER_CLUSTER,
                host.node()
                    + " belongs to another cluster called "
                    + identity.cluster()
                    + " (id "
                    + identity.clusterId()
                    + ", not "
                    + clusterId
                    + ")",
                Message.of(
                    "Check the address in the cluster file. Running %s with the other cluster's"
                        + " file would free the host, but it would also destroy that cluster.",
                    mainstay("reset")));
          });
    }
    facts.hosts().values().forEach(this::refuseOtherDomain);
    refuseOtherMaking();
    facts.api().ifPresent(this::refuseOtherNodes);
    LastingSettings.refuseSuddenEncryption(spec, facts);
    facts.api().ifPresent(this::refuseOtherMachines);
    refuseDoubled();
    refuseLostMasters();
  }

  /** kubeadm would write a controller manager manifest that cannot work with two CAs. */
  void refuseDuringCaRotation(Plan<Action> plan) {
    Set<String> unsafe = Set.of(PlanJoins.MASTERS, PlanJoins.WORKERS, PlanUpgrade.MASTERS);
    if (facts.anyHost(host -> host.traces().isInCaRotation())
        && plan.phases().stream().anyMatch(phase -> unsafe.contains(phase.path()))) {
      throw new Failure.Refused(
          CertificateError.CA_ROTATION_UNFINISHED,
          "nodes cannot be added or upgraded while a CA rotation is unfinished",
          Message.of(
              "Undo that change in the cluster file for now. %s",
              CertificateHealth.FINISH_ROTATION));
    }
  }

  /** Names stand in certificates, in etcd's membership and in every node's own; none is changed. */
  private void refuseOtherDomain(HostFacts host) {
    if (!host.isNode()) {
      return;
    }
    host.network()
        .hostsFile()
        .domain()
        .filter(domain -> !domain.equals(spec.domain().value()))
        .ifPresent(domain -> {
          throw new Failure.Refused(
              ChangeError.DOMAIN_IMMUTABLE,
              "%s is a node in the domain %s, but the cluster file specifies %s"
                  .formatted(host.node(), domain, spec.domain()),
              Message.of(
                  "Nothing was changed. The domain is immutable because the certificates contain"
                      + " it. Set `domain: %s` in the cluster file. %s",
                  domain, WAY));
        });
  }

  private void refuseOtherMaking() {
    Set<String> differences = new LinkedHashSet<>();
    facts.api().ifPresent(api -> differences.addAll(description.madeOtherwise(api.description())));
    // a run that broke off may have made the first master and stored nothing yet
    facts.hosts().values().stream()
        .filter(HostFacts::isNode)
        .forEach(host -> differences.addAll(LastingSettings.otherwise(spec, host)));
    if (!differences.isEmpty()) {
      throw new Failure.Refused(
          ChangeError.SETTING_IMMUTABLE,
          "the cluster file changes settings that are immutable after a cluster is created:\n  "
              + String.join("\n  ", differences),
          Message.of(
              "Nothing was changed. Restore the previous values in the cluster file, because"
                  + " existing pods, Services and tokens depend on them. %s",
              WAY));
    }
  }

  private void refuseOtherNodes(ClusterApi api) {
    for (ClusterApi.KubeNode node : api.nodes()) {
      if (spec.nodeNameOf(node.name()).isEmpty()) {
        throw new Failure.Refused(
            ChangeError.UNMANAGED_NODE,
            node.name()
                + " is a node that Mainstay did not create: its name is not "
                + (spec.nodeNames() == NodeNaming.FULL
                    ? "in the domain " + spec.domain()
                    : "a short name"),
            "Nothing was changed. Mainstay cannot apply changes while this node is in the cluster. If the machine no longer exists, run `kubectl delete node %s`."
                .formatted(node.name()));
      }
    }
  }

  /** An empty machine that shows the host key of a node is a clone, or the node set up anew. */
  private void refuseOtherMachines(ClusterApi api) {
    for (NodeSpec node : spec.nodes()) {
      Optional<ClusterApi.KubeNode> known = api.node(spec.kubernetesName(node));
      Optional<HostFacts> host = facts.host(node.name());
      if (known.isPresent()
          && host.isPresent()
          && host.get().stage() == Stage.EMPTY
          && !facts.isLeaving(node)
          && !known.get().machineId().equals(host.get().machine().machineId())) {
        throw new Failure.Unreachable(
            ObservationError.MACHINE_ID_CHANGED,
            "%s (%s): a different machine responds at this address: its machine ID is %s (SSH host key %s), but %s joined with the machine ID %s"
                .formatted(
                    node.name(),
                    node.address(),
                    host.get().machine().machineId(),
                    host.get().fingerprint(),
                    node.name(),
                    known.get().machineId()),
            Message.of(
                "Nothing was changed. If the address is wrong, correct it in the cluster file. If"
                    + " this machine is meant to replace the node, run %s.",
                mainstay("apply --replace " + node.name())),
            false);
      }
    }
  }

  /** Each look would find what the other machine reported, and put it right for some seconds. */
  private void refuseDoubled() {
    for (NodeSpec node : spec.nodes()) {
      if (!facts.isLeaving(node)) {
        facts
            .doubled(spec, node)
            .ifPresent(what -> {
              throw new Failure.Refused(
                  ObservationError.DUPLICATE_NODE_MACHINE,
                  node.name() + ": " + what,
                  Message.of("Nothing was changed. %s", ClusterFacts.DOUBLED_ADVICE));
            });
      }
    }
  }

  private void refuseLostMasters() {
    if (spec.masters().stream().anyMatch(facts::isNode)) {
      return;
    }
    for (NodeSpec worker : spec.workers()) {
      if (facts.isNode(worker)) {
        throw new Failure.Refused(
            ChangeError.ALL_MASTERS_LOST,
            worker.name()
                + " belongs to an existing cluster, but none of that cluster's masters is"
                + " reachable",
            Message.of(
                "Bring a master back. If all masters are permanently lost, rebuild the cluster from"
                    + " an encrypted backup with %s. To start over without a backup, run"
                    + " %s.",
                mainstay("rebuild --identity KEY"), mainstay("reset")));
      }
    }
  }

  /** Refuses hosts from whose state no plan can be made. */
  static void refuseUnusableHosts(ClusterSpec spec, ClusterFacts facts, Set<NodeName> replaced) {
    for (HostFacts host : facts.hosts().values()) {
      if (host.traces().isInDrill()) {
        throw host.inDrill();
      }
    }
    List<Problem> unidentified = LostIdentity.problems(spec, facts);
    if (!unidentified.isEmpty()) {
      throw new Failure.Refused(
          NodeRepairError.NODE_IDENTITY_LOST,
          ProblemSummary.report(unidentified),
          "Nothing was changed. Follow the advice above.");
    }
    refuseInRestore(facts, replaced);
    refuseWithoutData(spec, facts, replaced);
    refuseCorruptData(spec, facts, replaced);
    refuseUnreachable(spec, facts);
  }

  /** Whoever is to be made anew may be in the middle of anything. */
  private static void refuseInRestore(ClusterFacts facts, Set<NodeName> replaced) {
    String names =
        facts.hosts().values().stream()
            .filter(host -> host.isProvisioned() && host.traces().isInRestore())
            // that it serves on the new data was only not noted
            .filter(host -> host.traces().isHeld() || !host.kubernetes().ready())
            .map(HostFacts::node)
            .filter(node -> !replaced.contains(node))
            .sorted()
            .map(NodeName::value)
            .collect(Collectors.joining(", "));
    if (!names.isEmpty()) {
      throw new Failure.Refused(
          EtcdError.RESTORE_UNFINISHED,
          "an etcd restore or recovery has not finished on " + names,
          Message.of("Nothing was changed. %s", EtcdFacts.FINISH_RESTORE));
    }
  }

  /** Its end would be waited for in vain. */
  private static void refuseWithoutData(
      ClusterSpec spec, ClusterFacts facts, Set<NodeName> replaced) {
    spec.masters().stream()
        .map(NodeSpec::name)
        .filter(name -> !replaced.contains(name))
        .filter(name -> facts.host(name).map(HostFacts::hasLostItsMember).orElse(false))
        .findFirst()
        .ifPresent(name -> {
          throw new Failure.Refused(
              HostError.ETCD_DATA_LOST,
              name + " has lost its etcd data",
              Message.of("Nothing was changed. %s", HostFacts.madeAnew(name)));
        });
  }

  /** A member with corrupt data never starts, so a run would wait for it in vain. */
  private static void refuseCorruptData(
      ClusterSpec spec, ClusterFacts facts, Set<NodeName> replaced) {
    spec.masters().stream()
        .filter(
            master -> !replaced.contains(master.name()) && NodeFaults.hasCorruptData(facts, master))
        // an upgrade that was interrupted repairs the manifests, or rolls them back
        .filter(master -> !facts.hostMatches(master, host -> host.traces().isInUpgrade()))
        .flatMap(master -> NodeFaults.etcdCrash(spec, facts, master).stream())
        .findFirst()
        .ifPresent(crash -> {
          throw new Failure.Refused(
              crash.code(),
              ClusterHealth.line(crash),
              Message.of("Nothing was changed. %s", crash.remedy()));
        });
  }

  private static void refuseUnreachable(ClusterSpec spec, ClusterFacts facts) {
    boolean exists = facts.anyHost(HostFacts::isProvisioned);
    boolean anyMaster = !facts.reachable(spec.masters()).isEmpty();
    List<Failure> blocking =
        facts.unreachable().entrySet().stream()
            .sorted(Map.Entry.comparingByKey())
            .map(Map.Entry::getValue)
            .filter(failure -> !exists || !anyMaster || !failure.isRetryable())
            .toList();
    if (!blocking.isEmpty()) {
      throw Logins.unreachable(
          ObservationError.HOSTS_UNREACHABLE,
          blocking,
          exists
              ? "Fix the problems with these hosts, then run the same command again."
              : "Nothing was changed. All hosts must be reachable to create a cluster.",
          true);
    }
  }
}
