package dev.mainstay.cluster.certificates;

import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Collectors;

/** The certificates of each reachable host, as they were at {@code time}. */
public record NodeCertificates(Map<NodeName, HostCertificates> byNode, Instant time) {
  /** A host that has yet to join, or that the plan recreates, has none. */
  public static NodeCertificates of(
      ClusterSpec spec, ClusterFacts facts, Map<NodeName, HostCertificates> seen, Instant time) {
    return new NodeCertificates(
        facts.reachable(spec.nodes()).stream()
            .collect(
                Collectors.toMap(
                    NodeSpec::name,
                    node ->
                        facts.isNode(node)
                            ? seen.getOrDefault(node.name(), HostCertificates.NONE)
                            : HostCertificates.NONE)),
        time);
  }
}
