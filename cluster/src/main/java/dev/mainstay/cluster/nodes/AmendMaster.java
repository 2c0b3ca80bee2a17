package dev.mainstay.cluster.nodes;

import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Secret;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Starts a master's static pods anew with other manifests, because its address changed or they
 * differ from what they should be.
 *
 * <pre>
 * 1. gate: where there is a quorum, the other masters serve, and it stands without this one if its
 *    etcd has to begin anew
 * 2. on the host, in one script: new flags are tried, kubelet rests, manifests are written, the
 *    containers end, the lease of the old address goes, kubelet starts
 * 3. there as well: its apiserver is ready and lets people in, kubelet reports the new address, and
 *    the pods on the host's network begin anew; one that does not serve with new settings gets its
 *    old ones again
 * </pre>
 *
 * <p>It keeps: no certificate is touched; etcd's data is not touched; never two masters at a time
 * while there is a quorum to lose.
 */
final class AmendMaster {
  private static final Duration DEADLINE = Duration.ofMinutes(15);

  private final ClusterSpec spec;
  private final OtherMasters others;
  private final RemoteScripts remote;

  AmendMaster(ClusterSpec spec, ClusterFacts facts, RemoteScripts remote) {
    this.spec = spec;
    this.others = new OtherMasters(spec, facts, remote);
    this.remote = remote;
  }

  boolean amend(NodeAction.AmendMaster amendment, Progress progress) throws InterruptedException {
    NodeSpec node = amendment.node();
    List<String> serving = List.of();
    if (!amendment.quorumIsLost()) {
      progress.at("waiting until the other masters serve");
      serving = others.await(node, amendment.containers().contains("etcd"));
    }
    progress.at("restarting its static pods");
    StringBuilder files = new StringBuilder();
    amendment.manifests().forEach(file -> files.append(file.line()));
    List<String> arguments = new ArrayList<>();
    arguments.add(spec.fullName(node));
    arguments.add(node.address().value());
    arguments.add(amendment.from().orElse("-"));
    // nobody was led to a master that moved, so that there is nothing to drain
    arguments.add(amendment.from().isPresent() ? "1" : "-");
    arguments.add(
        amendment.containers().isEmpty() ? "-" : String.join(",", amendment.containers()));
    arguments.addAll(serving);
    remote.feed(
        node,
        "restarting its static pods",
        "nodes/amend-master",
        Secret.of(files.toString()),
        arguments,
        DEADLINE);
    return true;
  }
}
