package dev.mainstay.features.adoption.release;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostService;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.network.wireguard.StopEncrypting;
import dev.mainstay.cluster.nodes.reconfigure.NodeDrift;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.NodeScript;
import dev.mainstay.cluster.stored.StoredFormat;
import dev.mainstay.engine.Apply.StepRunner;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Hands a cluster back to its owner. The nodes keep their names, local proxies and binaries, and
 * nothing restarts. Mainstay's timers and its stored configuration are removed.
 */
public record ReleaseCluster(Hosts hosts, Clock clock) {
  private static final String PHASE = "nodes/release";
  private static final Duration DEADLINE = Duration.ofMinutes(15);

  /**
   * One step for each node that Mainstay still manages.
   *
   * @throws Failure.Unreachable if a host cannot be reached
   * @throws Failure.Refused if an operation is unfinished, or the file does not match the cluster's
   *     nodes
   */
  public Plan<Action> plan(ClusterSpec spec) throws InterruptedException {
    return plan(spec, new Observe(hosts, clock).all(spec));
  }

  static Plan<Action> plan(ClusterSpec spec, ClusterFacts facts) {
    StoredFormat.refuseNewer(facts);
    facts.requireAllReachable("release a cluster");
    facts.recorded().stream()
        .flatMap(stored -> stored.nodes().stream())
        .filter(node -> spec.node(node.name()).isEmpty())
        .findFirst()
        .ifPresent(node -> {
          throw refusal(node, "is in the cluster but not in the cluster file");
        });
    // The tunnel would cut off the nodes that the owner adds.
    Optional<Step<Action>> decryption = StopEncrypting.step(spec, facts);
    List<Step<Action>> steps = new ArrayList<>();
    for (NodeSpec node : spec.nodes()) {
      HostFacts host = facts.host(node.name()).orElseThrow();
      if (host.stage() != Stage.EMPTY) {
        refuseUnfinished(spec, facts, node, host);
        List<String> role = List.of(node.role().word());
        steps.add(
            Steps.onNode(
                PHASE,
                node,
                StepReason.RELEASE_ASKED,
                describe(node, host),
                Disruption.NONE,
                decryption.map(step -> Set.of(step.id())).orElse(Set.of()),
                new NodeScript(
                    node, "releasing the node", "adoption/release/node", role, DEADLINE)));
      }
    }
    return new Plan<>(
        List.of(
            new Phase<>(
                StopEncrypting.ID,
                "stop encrypting the traffic of pods",
                decryption.stream().toList()),
            new Phase<>(PHASE, "stop managing the nodes", steps)));
  }

  private static String describe(NodeSpec node, HostFacts host) {
    List<String> parts = new ArrayList<>();
    HostService.ALL.stream()
        .filter(service -> service.isInstalled(host) && !service.equals(HostService.WIREGUARD))
        .forEach(service -> parts.add(service.purpose()));
    if (node.isMaster()) {
      parts.addAll(List.of("the etcd backup timer", "the stored configuration"));
    }
    return parts.isEmpty() ? "stop managing the node" : "remove " + String.join(", ", parts);
  }

  private static void refuseUnfinished(
      ClusterSpec spec, ClusterFacts facts, NodeSpec node, HostFacts host) {
    if (host.identity()
        .filter(identity ->
            identity.cluster().equals(spec.name().value())
                && identity.node().equals(node.name().value())
                && facts.clusterId().equals(Optional.of(identity.clusterId())))
        .isEmpty()) {
      throw refusal(node, "is another node than the cluster file specifies");
    }
    if (facts.kubeNode(spec, node).filter(ClusterApi.KubeNode::isDeclaredDead).isPresent()) {
      throw refusal(node, "has failover taints, which nothing would remove after the release");
    }
    HostFacts.Traces traces = host.traces();
    if (!host.isProvisioned()
        || traces.isInUpgrade()
        || traces.isInRestore()
        || traces.isInCaRotation()
        || traces.isRetired()
        || traces.isInDrill()
        || !host.bindings().amending().isEmpty()
        || NodeDrift.awaitsFirstRestart(host)) {
      throw refusal(node, "is in the middle of an operation that only Mainstay can finish");
    }
    if (node.isMaster() && !host.kubernetes().ready()) {
      throw refusal(node, "has an API server that is not ready");
    }
  }

  private static Failure refusal(NodeSpec node, String what) {
    return new Failure.Refused(
        ReleaseError.RELEASE_REFUSED,
        "the cluster cannot be released, because " + node.label() + " " + what,
        Message.of(
            "Nothing was changed. Run %s and fix what it reports, then run the same command again.",
            mainstay("status")));
  }

  /** Runs the steps of {@link #plan}. */
  public StepRunner<Action> runner(StopSignal stop) {
    RemoteScripts remote = new RemoteScripts(hosts, stop);
    return (step, progress) ->
        step.action() instanceof StopEncrypting action
            ? action.run(remote)
            : NodeScript.runner(remote).run(step, progress);
  }
}
