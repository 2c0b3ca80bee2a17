package dev.mainstay.cluster.nodes.repair;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.facts.HostProblems;
import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.health.NodeRegistration;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.NodeFiles;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.List;

/**
 * Reports nodes that were reset, registered again or have lost files. It also keeps a master's
 * kubelet from waiting for an API server that cannot respond.
 */
public final class NodeRepairFeature implements Feature {
  private static final String SCRIPT = "/etc/mainstay/stop-hung-apiserver.sh";
  private static final String DROP_IN =
      "/etc/systemd/system/kubelet.service.d/20-mainstay-start.conf";

  @Override
  public List<String> paths() {
    return List.of(SCRIPT, DROP_IN);
  }

  @Override
  public NodeFiles files(ClusterSpec spec) {
    List<HostFile> files =
        List.of(
            new HostFile(SCRIPT, "755", Scripts.onHost("nodes/repair/stop-hung-apiserver")),
            new HostFile(DROP_IN, "600", "[Service]\nExecStartPre=-/bin/bash " + SCRIPT + "\n"));
    return (node, _) -> node.isMaster() ? files : List.of();
  }

  @Override
  public List<Problem> warnings(PlanInput input) {
    return input.spec().nodes().stream()
        .flatMap(node -> LostFiles.of(input.spec(), input.facts(), node).unrepairable().stream())
        .toList();
  }

  @Override
  public List<Problem> assess(ClusterState cluster) {
    ClusterSpec spec = cluster.spec();
    ClusterFacts facts = cluster.facts();
    List<Problem> problems = new ArrayList<>(LostIdentity.problems(spec, facts));
    for (NodeSpec node : spec.nodes()) {
      HostProblems report = new HostProblems(node.name().value(), problems);
      if (facts.hostMatches(node, HostFacts::wasReset)) {
        report.error(
            NodeRepairError.NODE_WAS_RESET,
            "was reset, probably with `kubeadm reset`, so it is no longer a working node",
            facts.api().isPresent()
                ? Message.of("Run %s to join it again.", mainstay("apply"))
                : Message.of(
                    "It can join again once an API server responds. If too few masters are left for"
                        + " a quorum, run %s.",
                    mainstay("etcd recover")));
      }
      LostFiles lost = LostFiles.of(spec, facts, node);
      lost.repairable().ifPresent(problems::add);
      lost.unrepairable().ifPresent(problems::add);
      List<String> binaries = lostBinaries(facts, node);
      if (!binaries.isEmpty()) {
        report.warning(
            StatusError.CONFIGURATION_DRIFT,
            "these binaries are missing: " + String.join(", ", binaries),
            ClusterHealth.REPAIR);
      }
      List<String> defects = NodeRegistration.defects(spec, facts, node);
      if (!defects.isEmpty()) {
        report.error(
            NodeRepairError.NODE_REGISTERED_AGAIN,
            "was probably deleted and has registered again: " + String.join("; ", defects),
            ClusterHealth.REPAIR);
      }
    }
    return problems;
  }

  /**
   * Only those that every node needs, because no plan installs a binary of a feature that was
   * turned off.
   */
  private static List<String> lostBinaries(ClusterFacts facts, NodeSpec node) {
    return facts.host(node.name()).filter(HostFacts::isProvisioned).stream()
        .flatMap(host -> host.runtime().setup().lostBinaries().stream())
        .filter(path -> path.matches("(/usr/local/bin|/opt/cni/bin|" + HostPaths.TOOLS + ")/.*"))
        .filter(path -> node.isMaster() || !path.contains("/etcd"))
        .map(path -> path.replaceFirst("/[.]$", ""))
        .toList();
  }
}
