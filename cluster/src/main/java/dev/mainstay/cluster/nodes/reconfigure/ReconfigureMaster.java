package dev.mainstay.cluster.nodes.reconfigure;

import dev.mainstay.cluster.nodes.OtherMasters;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.DnsName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Secret;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Restarts a master's static pods with new manifests, because its address changed or the manifests
 * differ from the desired ones.
 *
 * <pre>
 * 1. If etcd has a quorum, wait until the other masters are healthy. If etcd must restart, they
 *    must also form a quorum without this master.
 * 2. In one script on the host: test the new flags, stop the kubelet, write the manifests, stop
 *    the containers, delete the lease of the old address and start the kubelet.
 * 3. In the same script: wait until the API server is ready and authorizes requests, and the
 *    kubelet reports the new address. Restart the host-network pods. If the master is unhealthy
 *    with the new settings, roll back to the old ones.
 * </pre>
 *
 * <p>Certificates and etcd data are never changed. While etcd has a quorum, only one master is
 * reconfigured at a time.
 */
public final class ReconfigureMaster {
  private static final Duration DEADLINE = Duration.ofMinutes(15);

  private final ClusterSpec spec;
  private final OtherMasters others;
  private final RemoteScripts remote;

  public ReconfigureMaster(ClusterSpec spec, ClusterFacts facts, RemoteScripts remote) {
    this.spec = spec;
    this.others = new OtherMasters(spec, facts, remote);
    this.remote = remote;
  }

  public boolean run(ReconfigureAction.RestartMaster action, Progress progress)
      throws InterruptedException {
    NodeSpec node = action.node();
    List<DnsName> serving = List.of();
    if (!action.quorumIsLost()) {
      progress.at("waiting for the other masters to be healthy");
      serving = others.await(node, action.containers().contains("etcd"));
    }
    progress.at("restarting the static pods");
    StringBuilder files = new StringBuilder();
    action.manifests().forEach(file -> files.append(file.line()));
    List<String> arguments = new ArrayList<>();
    arguments.add(spec.kubernetesName(node).value());
    arguments.add(node.address().value());
    arguments.add(action.from().orElse("-"));
    // nobody was led to a master that moved, so that there is nothing to drain
    arguments.add(action.from().isPresent() ? "1" : "-");
    arguments.add(action.containers().isEmpty() ? "-" : String.join(",", action.containers()));
    serving.forEach(other -> arguments.add(other.value()));
    remote.feed(
        node,
        "restarting the static pods",
        "nodes/reconfigure/master",
        Secret.of(files.toString()),
        arguments,
        DEADLINE);
    return true;
  }
}
