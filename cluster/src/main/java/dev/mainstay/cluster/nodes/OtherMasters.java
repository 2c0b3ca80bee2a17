package dev.mainstay.cluster.nodes;

import dev.mainstay.cluster.etcd.Quorum;
import dev.mainstay.cluster.hosts.HostFacts;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Output;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;

/** The gate before a master is disturbed: the others serve, and are a quorum without it. */
public final class OtherMasters {
  private static final Duration GATE = Duration.ofMinutes(2);
  private static final Duration GATE_PAUSE = Duration.ofMillis(250);

  private final ClusterSpec spec;
  private final ClusterFacts facts;
  private final RemoteScripts remote;

  public OtherMasters(ClusterSpec spec, ClusterFacts facts, RemoteScripts remote) {
    this.spec = spec;
    this.facts = facts;
    this.remote = remote;
  }

  /**
   * Waits until the other masters that can be reached serve.
   *
   * @return their full names
   * @throws Failure.Refused if etcd on {@code node} must restart and would take the quorum with it
   * @throws Failure.Failed if they do not serve in time
   */
  public List<String> await(NodeSpec node, boolean etcdRestarts) throws InterruptedException {
    List<NodeSpec> others =
        spec.masters().stream()
            .filter(master -> !master.equals(node))
            .filter(master -> facts.host(master.name()).map(HostFacts::isProvisioned).orElse(false))
            .toList();
    int members = facts.members(spec).size();
    int quorum = Quorum.of(members);
    // of two members neither can restart and leave a quorum
    if (etcdRestarts && members > 2 && others.size() < quorum) {
      throw new Failure.Refused(
          "%s: etcd has to restart here, and only %d of the other %d members can be reached; %d are needed meanwhile"
              .formatted(node.name(), others.size(), members - 1, quorum),
          "bring the other masters back first; mainstay status names them");
    }
    return FanOut.map(
        others,
        spec.masters().size(),
        other -> {
          try {
            awaitOne(node, other);
            return spec.fullName(other);
          } catch (InterruptedException interrupted) {
            throw new CancellationException();
          }
        });
  }

  private void awaitOne(NodeSpec node, NodeSpec other) throws InterruptedException {
    Output output = remote.until(other, "nodes/master-healthy", GATE, GATE_PAUSE, _ -> {});
    if (output.isSuccess()) {
      return;
    }
    throw new Failure.Failed(
        node.name()
            + ": its turn does not come, because "
            + other.name()
            + " does not serve: "
            + output.tail(2),
        "mainstay status shows it; repair " + other.name() + ", then run the same command again");
  }
}
