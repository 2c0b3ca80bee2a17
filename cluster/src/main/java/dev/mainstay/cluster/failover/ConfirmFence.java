package dev.mainstay.cluster.failover;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply.StepRunner;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.ErrorCode;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.SshError;
import java.time.Clock;
import java.util.List;
import java.util.Set;

/** Frees the stateful pods of a node after a person has confirmed that its machine is off. */
public record ConfirmFence(Hosts hosts, Clock clock) {
  private static final String PHASE = "nodes/fence";

  /** How a login to a machine that is off can fail. A rejected login shows that it is running. */
  private static final Set<ErrorCode> NO_RESPONSE =
      Set.of(
          SshError.SSH_HOST_UNREACHABLE,
          SshError.SSH_HOST_UNRESOLVED,
          SshError.JUMP_FORWARDING_FAILED,
          SshError.PROXY_COMMAND_FAILED);

  private record Fence(NodeSpec master, NodeName node, String kubernetesName) implements Action {
    boolean run(RemoteScripts remote) throws InterruptedException {
      new ChangeVerdict(remote, master, "fencing " + node).confirmOff(kubernetesName, "A person");
      return true;
    }
  }

  /** Observes the cluster and plans. The plan is empty if the node is already fenced. */
  public Plan<Action> plan(ClusterSpec spec, NodeSpec node) throws InterruptedException {
    ClusterFacts facts = new Observe(hosts, clock).all(spec);
    facts.requireManaged(spec);
    return plan(spec, node, facts);
  }

  static Plan<Action> plan(ClusterSpec spec, NodeSpec node, ClusterFacts facts) {
    Failure failure = facts.unreachable().get(node.name());
    if (facts.host(node.name()).isPresent()
        || (failure != null && !NO_RESPONSE.contains(failure.code()))) {
      throw new Failure.Refused(
          FailoverError.FENCE_TARGET_RUNNING,
          node.label() + " responds to SSH or could not be checked, so its machine may be running",
          Message.of(
              "Nothing was changed. If this is the right node, power it off, and check that %s"
                  + " reports it as unreachable.",
              mainstay("status")));
    }
    if (facts.api().isEmpty()) {
      throw new Failure.Refused(
          FailoverError.FENCE_NEEDS_API,
          "cannot fence " + node.name() + ", because no API server responds",
          Message.of("Nothing was changed. Run %s to find the cause.", mainstay("status")));
    }
    ClusterApi.KubeNode kube =
        facts
            .kubeNode(spec, node)
            .orElseThrow(() ->
                new Failure.Refused(
                    FailoverError.FENCE_TARGET_UNKNOWN,
                    node.name() + " is not a node of the cluster",
                    "It has no pods, so it needs no fencing."));
    if (Verdicts.isFenced(kube)) {
      return new Plan<>(List.of());
    }
    NodeSpec master = facts.readyMasters(spec).getFirst();
    Step<Action> step =
        Steps.onNode(
            PHASE,
            node,
            FailoverReason.FENCE_ASKED,
            "check that the node no longer renews its lease, then add the out-of-service taint;"
                + " Kubernetes deletes its pods and detaches their volumes",
            Disruption.NODE,
            Set.of(),
            new Fence(master, node.name(), kube.name()));
    return new Plan<>(List.of(new Phase<>(PHASE, "fence the node", List.of(step))));
  }

  public StepRunner<Action> runner(StopSignal stop) {
    return (step, _) -> ((Fence) step.action()).run(new RemoteScripts(hosts, stop));
  }
}
