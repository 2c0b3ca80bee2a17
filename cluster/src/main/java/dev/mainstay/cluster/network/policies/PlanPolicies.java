package dev.mainstay.cluster.network.policies;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.PlanDraft;
import dev.mainstay.cluster.plan.PlanError;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.steps.ApplyManifests;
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
   * Adds the steps. If the API is down, this is left to the next plan.
   *
   * @param prepared the steps after which the API responds and every host has the image. The
   *     controller then starts while other nodes are still joining
   */
  public void plan(Set<String> prepared) {
    if (facts.api().isEmpty() && facts.anyHost(HostFacts::isProvisioned)) {
      return;
    }
    Optional<ClusterApi.Workload> installed =
        facts.api().flatMap(api -> api.workload(PolicyManifest.NAME));
    if (spec.network().hasPolicyController()) {
      install(installed, prepared);
    } else {
      remove(installed.isPresent());
    }
  }

  private void install(Optional<ClusterApi.Workload> installed, Set<String> prepared) {
    Optional<String> image = bundle.image("kube-router");
    if (image.isEmpty() && installed.isPresent()) {
      // A repair does not depend on the image's registry, and has warned of that.
      return;
    }
    PolicyManifest manifest =
        PolicyManifest.of(spec, image.orElseThrow(PlanPolicies::missingImage));
    if (installed.filter(running -> running.digest().equals(manifest.digest())).isPresent()) {
      return;
    }
    add(
        "install",
        "",
        installed.isEmpty()
            ? "enforce NetworkPolicies: run the policy controller of kube-router on every node"
            : "update the NetworkPolicy controller; the policies stay in force",
        prepared,
        new ApplyManifests("installing the NetworkPolicy controller", List.of(manifest.text())));
    add(
        "wait",
        "",
        "wait until every node enforces NetworkPolicies",
        draft.ids(),
        new AwaitController(manifest, facts.reachable(spec.nodes())));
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
