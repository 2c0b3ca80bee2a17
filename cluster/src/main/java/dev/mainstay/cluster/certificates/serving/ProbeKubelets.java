package dev.mainstay.cluster.certificates.serving;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that each master's API server can reach the kubelets, as {@code kubectl logs} and {@code
 * kubectl exec} need. Takes one request to each master and a few seconds at most, so in a large
 * cluster each call checks a random sample of the nodes.
 */
record ProbeKubelets(Hosts hosts) {
  private static final int SAMPLE = 256;
  private static final int WINDOW = 16;
  private static final Duration DEADLINE = Duration.ofSeconds(15);

  /** An error for each Ready node whose kubelet runs and cannot be reached. */
  List<Problem> check(ClusterSpec spec, ClusterFacts facts) throws InterruptedException {
    List<String> nodes = new ArrayList<>();
    for (NodeSpec node : spec.nodes()) {
      if (facts.kubeNodeMatches(spec, node, ClusterApi.KubeNode::ready)
          && facts.hostMatches(
              node, host -> host.installed().isActive("kubelet") && !host.traces().isInDrill())) {
        nodes.add(spec.kubernetesName(node).value());
      }
    }
    if (nodes.isEmpty()) {
      return List.of();
    }
    Collections.shuffle(nodes);
    List<String> sample = nodes.subList(0, Math.min(SAMPLE, nodes.size()));
    Map<NodeName, String> outputs = new TreeMap<>();
    Queries queries = new Queries(hosts);
    FanOut.byItem(
            facts.readyMasters(spec),
            WINDOW,
            master -> queries.run(master, "certificates/serving/kubelets", sample, DEADLINE))
        .forEach((master, output) -> outputs.put(master.name(), output.orElse("")));
    return problems(spec, outputs);
  }

  /** Reads what {@code kubelets.sh} printed on each master. */
  static List<Problem> problems(ClusterSpec spec, Map<NodeName, String> outputs) {
    Map<String, List<String>> masters = new TreeMap<>();
    Map<String, String> errors = new HashMap<>();
    outputs.forEach((master, output) -> {
      for (String line : output.lines().toList()) {
        String[] words = line.split(" ", 3);
        if (words.length == 3 && words[0].equals("unreachable-kubelet")) {
          String node = words[1].split("[.]", 2)[0];
          masters.computeIfAbsent(node, _ -> new ArrayList<>()).add(master.value());
          errors.putIfAbsent(node, words[2]);
        }
      }
    });
    List<Problem> problems = new ArrayList<>();
    masters.forEach((node, names) -> {
      String error = errors.getOrDefault(node, "");
      problems.add(
          Problem.error(
              StatusError.KUBELET_UNREACHABLE,
              node,
              "the API server on %s cannot reach this node's kubelet, so `kubectl logs` and `kubectl exec` fail: %s"
                  .formatted(String.join(", ", names), error),
              error.contains("tls") && ServingRequests.areEnabled(spec)
                  ? Message.of(
                      "Run %s to approve the kubelet's request for a serving certificate.",
                      mainstay("apply"))
                  : "Allow TCP port 10250 from the masters, and check `journalctl -u kubelet` on"
                      + " the node."));
    });
    return problems;
  }
}
