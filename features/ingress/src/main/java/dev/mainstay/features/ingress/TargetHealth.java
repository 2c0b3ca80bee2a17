package dev.mainstay.features.ingress;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.features.servers.OwnLoadBalancer;
import dev.mainstay.features.servers.providers.LoadBalancer;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.IngressSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.provider.NodeGroup;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Reports the nodes that should serve the ingress and do not. It is pure. */
record TargetHealth(ClusterSpec spec, Predicate<NodeSpec> isReady, TraefikPods pods) {
  /** A detail about HTTP rules out the firewall. */
  private static final Pattern CONNECTED = Pattern.compile("(?i)http|layer ?7");

  List<Problem> problems() {
    return IngressSpec.of(spec).servingAmong(spec.nodes()).stream()
        .flatMap(node -> problem(node).stream())
        .toList();
  }

  private Optional<Problem> problem(NodeSpec node) {
    if (!isReady.test(node)) {
      return warning(node, "its Node is not Ready", Message.from("Repair or replace the node."));
    }
    Optional<String> pod = pods.problem(spec.kubernetesName(node).value());
    if (pod.isPresent()) {
      return warning(
          node,
          pod.get(),
          Message.of(
              "Inspect it with `kubectl -n traefik describe pods`, or run %s.", mainstay("apply")));
    }
    return OwnLoadBalancer.inUse(spec).flatMap(balancer -> problem(node, balancer));
  }

  private static Optional<Problem> problem(NodeSpec node, LoadBalancer balancer) {
    if (balancer.lacks(node)) {
      return warning(
          node,
          "it is not a target of the load balancer",
          Message.of("Run %s.", mainstay("apply")));
    }
    if (!"unhealthy".equals(balancer.targets().get(NodeGroup.serverId(node)))) {
      return Optional.empty();
    }
    String detail = balancer.details().getOrDefault(NodeGroup.serverId(node), "");
    String why =
        "the health check of the load balancer fails, although Traefik is ready"
            + (detail.isEmpty() ? "" : " (" + detail + ")");
    if (CONNECTED.matcher(detail).find()) {
      return warning(
          node,
          why,
          Message.of(
              "The load balancer can connect to the node. Check that `curl http://%s/ping` prints"
                  + " OK, and compare that request with the health check at the provider.",
              node.address().withPort(IngressSpec.HEALTH_PORT)));
    }
    return warning(
        node,
        why,
        Message.of(
            "Allow the TCP ports 80, 443 and %s from %s in the firewall of the host. A"
                + " new node needs a few seconds.",
            IngressSpec.HEALTH_PORT, String.join(", ", balancer.sources())));
  }

  private static Optional<Problem> warning(NodeSpec node, String why, Message advice) {
    return Optional.of(
        Problem.warning(
            IngressError.INGRESS_TARGET_UNHEALTHY,
            node.name().value(),
            "does not serve the ingress, because " + why,
            advice));
  }
}
