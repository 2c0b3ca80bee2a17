package dev.mainstay.cluster.nodes.repair;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.hosts.files.HostFiles;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Shell;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Finds the running nodes whose hosts no longer say that they belong to this cluster. A pure
 * function.
 *
 * <p>Those files keep Mainstay from changing the hosts of other clusters, so only a person restores
 * them.
 */
public final class LostIdentity {
  private static final String STAGE = "/etc/mainstay/stage";

  private LostIdentity() {}

  public static List<Problem> problems(ClusterSpec spec, ClusterFacts facts) {
    return spec.nodes().stream()
        .flatMap(node ->
            facts.host(node.name()).flatMap(host -> problem(spec, facts, node, host)).stream())
        .toList();
  }

  private static Optional<Problem> problem(
      ClusterSpec spec, ClusterFacts facts, NodeSpec node, HostFacts host) {
    List<HostFile> lost = new ArrayList<>();
    if (host.identity().isEmpty()) {
      facts.clusterId().ifPresent(id -> lost.add(HostFiles.identity(spec, node, host, id)));
    }
    if (host.stage() == Stage.EMPTY) {
      lost.add(new HostFile(STAGE, "644", Stage.PROVISIONED.word()));
    }
    if (lost.isEmpty() || !isRunningNode(spec, facts, node, host)) {
      return Optional.empty();
    }
    return Optional.of(
        Problem.error(
            NodeRepairError.NODE_IDENTITY_LOST,
            node.name().value(),
            "runs as a node of this cluster, but has lost "
                + lost.stream().map(HostFile::path).collect(Collectors.joining(" and ")),
            Message.of(
                "On the host, run `%s`. Then run %s.",
                lost.stream()
                    .map(file -> "echo " + Shell.word(file.content().strip()) + " > " + file.path())
                    .collect(Collectors.joining("; ", "mkdir -p /etc/mainstay; ", "")),
                mainstay("apply"))));
  }

  /** Not a host that is being adopted, was released or is still joining. */
  private static boolean isRunningNode(
      ClusterSpec spec, ClusterFacts facts, NodeSpec node, HostFacts host) {
    return !host.awaitsAdoption(spec)
        && !host.traces().isReleased()
        && host.traces().paths().contains("/etc/kubernetes/kubelet.conf")
        && facts
            .recorded()
            .flatMap(recorded -> recorded.node(node.name()))
            .filter(before -> before.role() == node.role())
            .isPresent()
        && facts.kubeNodeMatches(
            spec,
            node,
            seen -> seen.ready() && seen.machineId().equals(host.machine().machineId()));
  }
}
