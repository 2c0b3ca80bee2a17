package dev.mainstay.cluster.nodes;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.etcd.members.Quorum;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.DnsName;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Output;
import java.time.Duration;
import java.util.List;

/**
 * The safety check before a master is disrupted: the other masters must be healthy and must form a
 * quorum without it.
 */
public record OtherMasters(ClusterSpec spec, ClusterFacts facts, RemoteScripts remote) {
  private static final Duration GATE = Duration.ofMinutes(2);
  private static final Duration GATE_PAUSE = Duration.ofMillis(250);

  /**
   * Waits until the other masters that can be reached serve.
   *
   * @return their DNS names
   * @throws Failure.Refused if etcd on {@code node} must restart and would take the quorum with it
   * @throws Failure.Failed if they do not serve in time
   */
  public List<DnsName> await(NodeSpec node, boolean etcdRestarts) throws InterruptedException {
    List<NodeSpec> others =
        spec.masters().stream()
            .filter(master -> !master.equals(node))
            .filter(facts::isProvisioned)
            .toList();
    int members = facts.members(spec).size();
    int quorum = Quorum.of(members);
    // of two members neither can restart and leave a quorum
    if (etcdRestarts && members > 2 && others.size() < quorum) {
      throw new Failure.Refused(
          NodeError.RESTART_QUORUM_AT_RISK,
          "%s: etcd must restart on this master, but only %d of the other %d members can be reached, and a quorum needs %d"
              .formatted(node.name(), others.size(), members - 1, quorum),
          Message.of(
              "Run %s to find the unreachable masters, and bring them back first.",
              mainstay("status")));
    }
    return FanOut.map(
        others,
        spec.masters().size(),
        other -> {
          awaitOne(node, other);
          return spec.dnsName(other);
        });
  }

  private void awaitOne(NodeSpec node, NodeSpec other) throws InterruptedException {
    Output output = remote.until(other, "nodes/master-healthy", GATE, GATE_PAUSE, _ -> {});
    if (output.isSuccess()) {
      return;
    }
    throw new Failure.Failed(
        NodeError.OTHER_MASTER_UNHEALTHY,
        node.name()
            + " cannot be restarted while "
            + other.name()
            + " is unhealthy: "
            + output.tail(2),
        Message.of(
            "Run %s for details. Repair %s, then run the same command again.",
            mainstay("status"), other.name()));
  }
}
