package dev.mainstay.cluster.nodes.reconfigure;

import dev.mainstay.cluster.nodes.OtherMasters;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.DnsName;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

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
 *
 * @param containers the containers to restart
 * @param from the address that the master had before, if it moved
 * @param quorumIsLost whether etcd has no quorum, so that the other masters are not waited for
 */
public record RestartMaster(
    NodeSpec node,
    List<HostFile> manifests,
    Set<String> containers,
    Optional<String> from,
    boolean quorumIsLost)
    implements RunnableAction {
  private static final Duration DEADLINE = Duration.ofMinutes(15);

  @Override
  public List<HostFile> writtenFiles() {
    return manifests;
  }

  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    return run(context.spec(), context.facts(), context.remote(), progress);
  }

  public boolean run(ClusterSpec spec, ClusterFacts facts, RemoteScripts remote, Progress progress)
      throws InterruptedException {

    List<DnsName> serving = List.of();
    if (!quorumIsLost) {
      progress.at("waiting for the other masters to be healthy");
      serving = new OtherMasters(spec, facts, remote).await(node, containers.contains("etcd"));
    }
    progress.at("restarting the static pods");

    List<String> arguments = new ArrayList<>();
    arguments.add(spec.kubernetesName(node).value());
    arguments.add(node.address().value());
    arguments.add(from.orElse("-"));
    // nobody was led to a master that moved, so that there is nothing to drain
    arguments.add(from.isPresent() ? "1" : "-");
    arguments.add(containers.isEmpty() ? "-" : String.join(",", containers));
    serving.forEach(other -> arguments.add(other.value()));
    remote.feed(
        node,
        "restarting the static pods",
        "nodes/reconfigure/master",
        HostFile.input(manifests),
        arguments,
        DEADLINE);
    return true;
  }
}
