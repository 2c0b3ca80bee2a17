package dev.mainstay.cluster.network.policies;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.OptOut;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds where the enforcement of NetworkPolicies differs from what the user expects. */
public final class PolicyHealth {
  /** The DaemonSets in kube-system with which users commonly enforce policies on flannel. */
  private static final List<String> OTHER_CONTROLLERS =
      List.of("kube-router", "kube-network-policies", "canal", "calico-node");

  private PolicyHealth() {}

  /** The problems that {@code status} reports. */
  public static List<Problem> problems(ClusterSpec spec, ClusterFacts facts) {
    if (facts.api().isEmpty() || spec.network().plugin() != NetworkSpec.Plugin.FLANNEL) {
      return List.of();
    }
    ClusterApi api = facts.api().get();
    boolean isInstalled = api.hasWorkload(PolicyManifest.NAME);
    Message apply = Message.of("Run %s.", mainstay("apply"));
    List<Problem> problems = new ArrayList<>(conflict(spec, facts).stream().toList());
    if (spec.network().policies()) {
      if (!isInstalled) {
        problems.add(
            Problem.error(
                PolicyError.POLICIES_NOT_ENFORCED,
                "network",
                "NetworkPolicies must be enforced, but their controller is not installed",
                apply));
      }
    } else if (!isInstalled) {
      if (api.hasNetworkPolicies()
          && otherController(api).isEmpty()
          && !spec.get(OptOut.NETWORK_POLICIES)) {
        problems.add(
            Problem.error(
                PolicyError.POLICIES_NOT_ENFORCED,
                "network",
                "the cluster has NetworkPolicies, but they are not enforced",
                Message.of(
                    "Review them with `kubectl get networkpolicies -A`. Set `network.policies` to"
                        + " `true` to enforce them, or to `false` to ignore them. Then run %s.",
                    mainstay("apply"))));
      }
      spec.nodes().stream()
          .filter(node -> hasRules(facts, node))
          .forEach(node ->
              problems.add(
                  Problem.warning(
                      PolicyError.POLICY_RULES_LEFT,
                      node.name().value(),
                      "may still have firewall rules of NetworkPolicies, which can block traffic of"
                          + " pods",
                      apply)));
    }
    return problems;
  }

  /** A warning if the cluster file asks for the controller and the user runs another one. */
  public static Optional<Problem> conflict(ClusterSpec spec, ClusterFacts facts) {
    return facts
        .api()
        .filter(_ -> spec.network().hasPolicyController())
        .flatMap(PolicyHealth::otherController)
        .map(name ->
            Problem.warning(
                PolicyError.POLICY_CONTROLLER_CONFLICT,
                "network",
                "kube-system/%s may also enforce NetworkPolicies, and two controllers interfere with each other"
                    .formatted(name),
                "Disable policy enforcement in that DaemonSet, or set `network.policies: false`."));
  }

  static boolean hasRules(ClusterFacts facts, NodeSpec node) {
    return facts.hostMatches(node, host -> host.runtime().hasPolicyRules());
  }

  private static Optional<String> otherController(ClusterApi api) {
    return OTHER_CONTROLLERS.stream().filter(api::hasWorkload).findFirst();
  }
}
