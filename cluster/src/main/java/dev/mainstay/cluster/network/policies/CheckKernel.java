package dev.mainstay.cluster.network.policies;

import dev.mainstay.cluster.facts.ProvisionError;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Finds the hosts whose kernel cannot enforce NetworkPolicies. Changes nothing. */
record CheckKernel(Hosts hosts) {
  private static final Duration DEADLINE = Duration.ofSeconds(30);

  /**
   * The modules that the controller's rules need, each with its option in the kernel's
   * configuration.
   */
  private static final List<String> MODULES =
      List.of(
          "ip_set:IP_SET",
          "ip_set_hash_ip:IP_SET_HASH_IP",
          "ip_set_hash_net:IP_SET_HASH_NET",
          "xt_set:NETFILTER_XT_SET",
          "xt_physdev:NETFILTER_XT_MATCH_PHYSDEV",
          "xt_limit:NETFILTER_XT_MATCH_LIMIT",
          "xt_NFLOG:NETFILTER_XT_TARGET_NFLOG");

  /** Checks the reachable hosts on which the controller has not run yet. */
  List<Problem> check(ClusterSpec spec, ClusterFacts facts) throws InterruptedException {
    if (!spec.network().hasPolicyController()) {
      return List.of();
    }
    List<NodeSpec> nodes =
        facts.reachable(spec.nodes()).stream()
            .filter(node -> !PolicyHealth.hasRules(facts, node))
            .toList();
    return FanOut.present(nodes, this::check);
  }

  private Optional<Problem> check(NodeSpec node) {
    Optional<String> missing =
        new Queries(hosts).run(node, "network/policies/missing-modules", MODULES, DEADLINE);
    if (missing.isEmpty()) {
      return Optional.of(
          Queries.unchecked(node.label(), "whether the kernel can enforce NetworkPolicies"));
    }
    return missing
        .filter(output -> !output.isBlank())
        .map(output ->
            Problem.error(
                ProvisionError.KERNEL_MODULE_MISSING,
                node.label(),
                "the kernel cannot enforce NetworkPolicies, because these modules are missing or"
                    + " blocked: "
                    + String.join(", ", output.lines().toList()),
                "Install the extra kernel modules of your distribution, and reboot the host. To"
                    + " ignore NetworkPolicies instead, set `network.policies: false` in the"
                    + " cluster file."));
  }
}
