package dev.mainstay.cluster.network.policies;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.hosts.HostFacts;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.PlanDraft;
import dev.mainstay.cluster.plan.PlanError;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.steps.NodeScript;
import dev.mainstay.cluster.steps.VerifyCluster;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Plans the installation, update or removal of the NetworkPolicy controller. */
public record PlanPolicies(ClusterSpec spec, ClusterFacts facts, Bundle bundle, PlanDraft draft) {
  public static final String PHASE = "cluster/policies";
  public static final String TITLE = "change the enforcement of NetworkPolicies";

  /**
   * Adds steps that wait for all earlier ones, so that every node has joined and has the image. If
   * the API is down, this is left to the next plan.
   */
  public void plan() {
    if (facts.api().isEmpty() && facts.anyHost(HostFacts::isProvisioned)) {
      return;
    }
    Optional<ClusterApi.Workload> installed =
        facts.api().flatMap(api -> api.workload(PolicyManifest.NAME));
    if (spec.network().hasPolicyController()) {
      install(installed);
    } else {
      remove(installed.isPresent());
    }
  }

  private void install(Optional<ClusterApi.Workload> installed) {
    PolicyManifest manifest =
        PolicyManifest.of(
            spec, bundle.image("kube-router").orElseThrow(PlanPolicies::missingImage));
    if (installed.filter(running -> running.digest().equals(manifest.digest())).isPresent()) {
      return;
    }
    add(
        "install",
        "",
        installed.isEmpty()
            ? "enforce NetworkPolicies: run the policy controller of kube-router on every node"
            : "update the NetworkPolicy controller; the policies stay in force",
        draft.ids(),
        new InstallController(manifest, facts.reachable(spec.nodes())));
  }

  private static Failure missingImage() {
    return new Failure.Failed(
        PlanError.BUNDLE_IMAGE_ABSENT,
        "the bundle has no kube-router image, which `network.policies` needs",
        "Use a bundle source that provides the artifacts of add-ons.");
  }

  private void remove(boolean isInstalled) {
    // While the DaemonSet exists, it may still start on a node that has no rules yet.
    List<NodeSpec> dirty =
        facts.reachable(spec.nodes()).stream()
            .filter(node -> isInstalled || PolicyHealth.hasRules(facts, node))
            .toList();
    if (dirty.isEmpty()) {
      return;
    }
    // Deleting the controller leaves its rules in force.
    List<String> name = List.of(PolicyManifest.NAME);
    Set<String> after =
        isInstalled
            ? Set.of(
                add(
                    "remove",
                    "",
                    "stop enforcing NetworkPolicies: delete the policy controller",
                    draft.ids(),
                    new RemoveController()))
            : draft.ids();
    for (NodeSpec node : dirty) {
      add(
          "clean/" + node.name(),
          node.name().value(),
          "remove the firewall rules and ipsets of NetworkPolicies",
          after,
          new NodeScript(
              node,
              "removing the rules of NetworkPolicies",
              "network/policies/clean",
              name,
              VerifyCluster.LIMIT));
    }
  }

  private String add(String name, String node, String what, Set<String> after, Action action) {
    return draft.add(
        PHASE,
        new Step<>(
            PHASE + "/" + name,
            node,
            StepReason.POLICIES_DIFFER,
            what,
            Disruption.NONE,
            after,
            action));
  }
}
