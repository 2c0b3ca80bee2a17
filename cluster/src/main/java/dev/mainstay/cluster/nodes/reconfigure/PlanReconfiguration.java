package dev.mainstay.cluster.nodes.reconfigure;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.nodes.join.JoinAction;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.steps.NodeScript;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Plans the reconfiguration of nodes whose address changed, or whose static pods or kubeconfigs
 * differ from the desired ones. A pure function of the observed state.
 *
 * <p>While etcd has a quorum, masters are reconfigured one at a time, each after a health check of
 * the others. Workers' proxies get the new address of a master only after it is reconfigured, so it
 * receives no requests until then. If so many masters moved that the quorum is lost, all are
 * reconfigured in parallel, and the updated /etc/hosts files restore the quorum.
 */
public final class PlanReconfiguration {
  public static final String MASTERS = "masters/amend";
  public static final String WORKERS = "workers/move";
  private static final Duration MOVING = Duration.ofMinutes(15);

  private final ClusterSpec spec;
  private final ClusterFacts facts;
  private final Map<NodeName, NodeDrift> amendments = new LinkedHashMap<>();

  /**
   * Looks what differs.
   *
   * @param upgraded nodes that get another version: their static pods are written anew for it, and
   *     the version that they have may not know the file's settings
   */
  public PlanReconfiguration(ClusterSpec spec, ClusterFacts facts, Set<NodeName> upgraded) {
    this.spec = spec;
    this.facts = facts;
    boolean allServe =
        facts.removals().isEmpty()
            && spec.masters().stream()
                .allMatch(master -> facts.isProvisioned(master) && facts.isReady(master))
            && facts.apiMatches(api ->
                api.members().size() == spec.masters().size()
                    && api.members().stream()
                        .allMatch(member -> member.healthy() && !member.learner()));
    for (NodeSpec node : spec.nodes()) {
      facts
          .host(node.name())
          .filter(HostFacts::isNode)
          .map(host -> {
            boolean isUpgraded = upgraded.contains(node.name());
            NodeDrift all =
                isUpgraded
                    ? NodeDrift.asRecorded(spec, node, host, facts.api())
                    : NodeDrift.of(spec, node, host, facts.api());
            // one in the middle of it may have the new manifests already
            boolean isWritten =
                isUpgraded && (host.kubernetes().ready() || host.traces().isInUpgrade());
            return isWritten ? all.withUpgrade() : allServe ? all : all.ofNow();
          })
          .ifPresent(drift -> amendments.put(node.name(), drift));
    }
  }

  /** Every address that a node had before and none has now, sorted. */
  public Set<String> abandonedAddresses() {
    Set<String> abandoned = new TreeSet<>();
    amendments.values().forEach(amendment -> amendment.from().ifPresent(abandoned::add));
    spec.nodes().forEach(node -> abandoned.remove(node.address().value()));
    return abandoned;
  }

  /** Whether the steps restart the API server of {@code master}. */
  public boolean restartsApiServer(NodeSpec master) {
    NodeDrift amendment = amendments.get(master.name());
    return amendment != null && amendment.containers().contains("kube-apiserver");
  }

  /** Whether no node needs any. */
  public boolean areNone() {
    return amendments.values().stream().noneMatch(NodeDrift::isNeeded);
  }

  /** Whether etcd cannot have a quorum before the hosts blocks are written. */
  public boolean quorumIsLost() {
    List<NodeSpec> masters = facts.members(spec);
    long standing =
        masters.stream()
            .map(master -> amendments.get(master.name()))
            .filter(amendment -> amendment != null && !amendment.isMoved())
            .count();
    return facts.api().isEmpty()
        && masters.size() > 1
        && masters.stream().anyMatch(this::isMoved)
        && standing <= masters.size() / 2;
  }

  /** Whether workers' proxies should learn of moved masters only when these are done. */
  public boolean workersWait() {
    return !quorumIsLost()
        && spec.masters().size() > 1
        && spec.masters().stream().anyMatch(this::isMoved);
  }

  private boolean isMoved(NodeSpec node) {
    NodeDrift amendment = amendments.get(node.name());
    return amendment != null && amendment.isMoved();
  }

  /**
   * Steps for the masters that need any, in {@link ClusterFacts#restartOrder}.
   *
   * @param prepared the ids of the steps that prepare a node's host
   */
  public List<Step<Action>> masters(Function<NodeSpec, Set<String>> prepared) {
    List<Step<Action>> steps = new ArrayList<>();
    boolean lost = quorumIsLost();
    Set<String> everyMaster = new HashSet<>();
    List<NodeSpec> members = facts.members(spec);
    members.forEach(master -> everyMaster.addAll(prepared.apply(master)));
    Set<String> previous = new HashSet<>(everyMaster);
    for (NodeSpec master : members.stream().sorted(facts.restartOrder(spec)).toList()) {
      NodeDrift amendment = amendments.get(master.name());
      if (amendment == null || !amendment.isNeeded()) {
        continue;
      }
      Step<Action> step =
          Steps.onNode(
              MASTERS,
              master,
              amendment.isMoved() ? StepReason.ADDRESS_CHANGED : StepReason.STATIC_POD_DIFFERS,
              "restart %s (%s)".formatted(restarts(amendment), String.join("; ", amendment.why())),
              lost || (members.size() <= 2 && !amendment.leavesApiUp())
                  ? Disruption.CONTROL_PLANE
                  : Disruption.NODE,
              lost ? prepared.apply(master) : previous,
              new RestartMaster(
                  master, amendment.manifests(), amendment.containers(), amendment.from(), lost));
      steps.add(step);
      previous = Set.of(step.id());
    }
    return steps;
  }

  private static String restarts(NodeDrift amendment) {
    List<String> restarts = new ArrayList<>(amendment.containers());
    restarts.add("kubelet");
    if (amendment.isMoved()) {
      restarts.add("host-network DaemonSet pods");
    }
    return String.join(", ", restarts);
  }

  /**
   * Steps for finished masters whose kubeconfigs lead elsewhere or whose etcd member is known by an
   * address, one after the other.
   *
   * @param after the ids of the steps that the first one waits for
   */
  public List<Step<Action>> kubeconfigsOfMasters(Set<String> after) {
    List<Step<Action>> steps = new ArrayList<>();
    Set<String> previous = after;
    for (NodeSpec master : spec.masters()) {
      NodeDrift amendment = amendments.get(master.name());
      if (amendment == null || !facts.isProvisioned(master)) {
        continue;
      }
      List<String> parts = new ArrayList<>(amendment.phrasesOfKubeconfigs());
      if (memberIsKnownByAddress(master)) {
        parts.add("the etcd member is registered by address instead of by name");
      }
      if (parts.isEmpty()) {
        continue;
      }
      Step<Action> step =
          Steps.onNode(
              "masters/kubeconfigs",
              master,
              StepReason.KUBECONFIG_DIFFERS,
              "correct the server addresses and restart the affected components (%s)"
                  .formatted(String.join("; ", parts)),
              Disruption.NODE,
              previous,
              new JoinAction.FinishMaster(master));
      steps.add(step);
      previous = Set.of(step.id());
    }
    return steps;
  }

  private boolean memberIsKnownByAddress(NodeSpec master) {
    String name = spec.kubernetesName(master).value();
    String url = "https://" + spec.dnsName(master) + ":2380";
    return facts.api().stream()
        .flatMap(api -> api.members().stream())
        .filter(member -> member.name().equals(name))
        .anyMatch(member -> !member.peerUrls().equals(List.of(url)));
  }

  /**
   * Steps for the workers that need any, side by side.
   *
   * @param prepared the ids of the steps that prepare a node's host
   */
  public List<Step<Action>> workers(Function<NodeSpec, Set<String>> prepared) {
    List<Step<Action>> steps = new ArrayList<>();
    for (NodeSpec worker : spec.workers()) {
      Optional<NodeDrift> amendment = Optional.ofNullable(amendments.get(worker.name()));
      if (amendment.isEmpty()) {
        continue;
      }
      Set<String> after = prepared.apply(worker);
      if (!amendment.get().kubeconfigs().isEmpty()) {
        Step<Action> step =
            Steps.onNode(
                "workers/kubeconfig",
                worker,
                StepReason.KUBECONFIG_DIFFERS,
                "point kubelet.conf back to the cluster endpoint and restart the kubelet",
                Disruption.NODE,
                after,
                pointKubelet(spec, worker));
        steps.add(step);
        after = Set.of(step.id());
      }
      if (amendment.get().isMoved()) {
        steps.add(
            Steps.onNode(
                WORKERS,
                worker,
                StepReason.ADDRESS_CHANGED,
                "restart %s (%s)"
                    .formatted(restarts(amendment.get()), String.join("; ", amendment.get().why())),
                Disruption.NODE,
                after,
                new NodeScript(
                    worker,
                    "switching to the new address",
                    "nodes/reconfigure/move-worker",
                    List.of(spec.kubernetesName(worker).value(), worker.address().value()),
                    MOVING)));
      }
    }
    return steps;
  }

  /** Points a worker's kubelet to the cluster's endpoint. */
  public static NodeScript pointKubelet(ClusterSpec spec, NodeSpec worker) {
    return new NodeScript(
        worker,
        "pointing the kubelet to the cluster endpoint",
        "nodes/reconfigure/point-kubelet",
        List.of("https://" + spec.endpoint()));
  }
}
