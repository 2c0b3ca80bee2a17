package dev.mainstay.features.ingress;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.IngressSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.List;

/**
 * Reports the programs whose connections Traefik takes. A host port is a NAT rule, so neither side
 * gets an error. The preflight refuses a new host with such a program.
 */
final class HostPorts {
  private HostPorts() {}

  static List<Problem> problems(ClusterSpec spec, ClusterFacts facts) {
    IngressSpec ingress = IngressSpec.of(spec);
    List<Integer> ports = new ArrayList<>(IngressSpec.PORTS);
    if (ingress.isExposedBy(IngressSpec.Exposure.PROVIDER)) {
      ports.add(IngressSpec.HEALTH_PORT);
    }
    List<Problem> problems = new ArrayList<>();
    for (NodeSpec node : ingress.servingAmong(spec.nodes())) {
      facts
          .host(node.name())
          .filter(host -> host.stage() != Stage.EMPTY || host.awaitsAdoption(spec))
          .ifPresent(host ->
              ports.stream()
                  .filter(host.network().listeners()::containsKey)
                  .forEach(port -> problems.add(taken(host, port))));
    }
    return problems;
  }

  private static Problem taken(HostFacts host, int port) {
    return Problem.warning(
        IngressError.INGRESS_PORT_TAKEN,
        host.node().value(),
        "%s listens on port %d, but the ingress takes the connections to that port"
            .formatted(host.network().listeners().get(port), port),
        "Move that program to another port, or leave this node out with"
            + " `addons.ingress.nodeSelector`.");
  }
}
