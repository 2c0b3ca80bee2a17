package dev.mainstay.cluster.nodes.remove;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.NodeIdentity;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.nodes.NodeError;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.ReachablePlan;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.spares.InspectSpares;
import dev.mainstay.cluster.spares.Spare;
import dev.mainstay.engine.Apply.StepRunner;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Secret;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Restores hosts to their state before Mainstay, which permanently destroys the cluster on them.
 */
public record ResetCluster(Hosts hosts, Clock clock) {
  private static final Duration DEADLINE = Duration.ofMinutes(20);

  /**
   * Plans the reset of {@code spec}'s hosts.
   *
   * @throws Failure.Refused if a host belongs to another cluster, also to one of the same name, or
   *     is another node
   */
  public ReachablePlan plan(ClusterSpec spec) throws InterruptedException {
    return plan(
        spec, new Observe(hosts, clock).all(spec), new InspectSpares(hosts, clock).all(spec));
  }

  static ReachablePlan plan(ClusterSpec spec, ClusterFacts facts, List<Spare> spares) {
    List<Step<Action>> steps = new ArrayList<>();
    for (NodeSpec node : spec.nodes()) {
      Optional<HostFacts> host = facts.host(node.name());
      if (host.isEmpty() || isUntouched(host.get())) {
        continue;
      }
      host.get().identity().ifPresent(identity -> refuseOthers(spec, node, identity));
      if (host.get().kubernetes().foreignNode().isPresent() && host.get().stage() == Stage.EMPTY) {
        throw new Failure.Refused(
            NodeError.RESET_WRONG_HOST,
            node.label() + " is a node of a cluster that Mainstay does not manage",
            "Nothing was changed. If the cluster was released or is only partly adopted, adopt it"
                + " first, or run `kubeadm reset` on its nodes.");
      }
      steps.add(
          Steps.onNode(
              "hosts/reset",
              node,
              StepReason.RESET_ASKED,
              describe(spec),
              Disruption.CONTROL_PLANE,
              Set.of(),
              RemovalAction.Reset.of(node, host.get())));
    }
    refuseTwoClusters(facts);
    List<Failure> unreachable = new ArrayList<>(facts.unreachable().values());
    for (Spare spare : spares) {
      if (spare.belongsTo(facts.clusterId())) {
        steps.add(
            Steps.onNode(
                "hosts/reset",
                spare.node(),
                StepReason.RESET_ASKED,
                "remove everything that Mainstay installed on the spare",
                Disruption.NONE,
                Set.of(),
                RemovalAction.Reset.of(spare.node(), spare.host().orElseThrow())));
      } else if (spare.host().isEmpty()) {
        spare
            .problems()
            .forEach(why ->
                unreachable.add(
                    new Failure.Unreachable(
                        why.code(), why.where(), why.what(), why.remedy(), true)));
      }
    }
    return ReachablePlan.of(
        new Plan<>(List.of(new Phase<>("hosts/reset", "reset the hosts", steps))), unreachable);
  }

  /** What the reset of one host does. */
  static String describe(ClusterSpec spec) {
    return "run kubeadm reset and remove everything that Mainstay installed, including its block in"
        + " /etc/hosts"
        + (spec.network().plugin() == NetworkSpec.Plugin.CILIUM
            ? "; Cilium's interfaces and BPF programs remain until you reboot the host"
            : "");
  }

  private static void refuseOthers(ClusterSpec spec, NodeSpec node, NodeIdentity identity) {
    String is = identity.node() + " of cluster " + identity.cluster();
    if (!is.equals(node.name() + " of cluster " + spec.name())) {
      throw new Failure.Refused(
          NodeError.RESET_WRONG_HOST,
          "the host at the address of %s (%s) is actually the node %s"
              .formatted(node.name(), node.address(), is),
          "Nothing was changed. Check the address in the cluster file.");
    }
  }

  /** Clusters may well have the same name: whoever types it means one of them. */
  private static void refuseTwoClusters(ClusterFacts facts) {
    Map<String, Set<String>> nodes = new TreeMap<>();
    facts
        .hosts()
        .forEach((name, host) ->
            host.identity()
                .ifPresent(identity ->
                    nodes
                        .computeIfAbsent(identity.clusterId(), id -> new TreeSet<>())
                        .add(name.value())));
    if (nodes.size() > 1) {
      throw new Failure.Refused(
          NodeError.RESET_WRONG_HOST,
          "the hosts belong to %d different clusters with the same name: %s"
              .formatted(
                  nodes.size(),
                  nodes.values().stream()
                      .map(names -> String.join(", ", names))
                      .collect(Collectors.joining(") and (", "(", ")"))),
          "Nothing was changed. Check the addresses in the cluster file. If they are correct, keep"
              + " only the hosts of one cluster in the file and reset each cluster separately.");
    }
  }

  private static boolean isUntouched(HostFacts host) {
    return host.identity().isEmpty()
        && host.runtime().preparation().isEmpty()
        && host.stage() == Stage.EMPTY
        && host.installed().artifacts().isEmpty()
        && host.network().hostsFile().generation() == 0;
  }

  public StepRunner<Action> runner(StopSignal stop) {
    RemoteScripts remote = new RemoteScripts(hosts, stop);
    return (step, progress) -> {
      if (!(step.action() instanceof RemovalAction.Reset host)) {
        throw new IllegalArgumentException(step.id());
      }
      reset(remote, host);
      return true;
    };
  }

  /** Gives one host back. */
  public static void reset(RemoteScripts remote, RemovalAction.Reset host)
      throws InterruptedException {
    remote.feed(
        host.node(),
        "resetting the host",
        "nodes/remove/reset",
        new Secret(HostFile.hosts(host.hostsText()).bytes()),
        List.of(host.clusterId().isEmpty() ? "-" : host.clusterId(), host.hostsBefore()),
        DEADLINE);
  }
}
