package dev.mainstay.cluster.changes;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.addons.AddonSupply;
import dev.mainstay.bundle.addons.Pack;
import dev.mainstay.cluster.addons.helm.PlanCharts;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Problem;
import java.util.List;
import java.util.Set;

/**
 * The artifacts of one plan.
 *
 * @param kubernetes the bundle without the artifacts of add-ons
 */
record Artifacts(Bundle kubernetes, Bundle all, AddonSupply addons, List<Problem> warnings) {
  /**
   * Finds, downloads or builds them. A plan that leaves add-ons alone does not fail if theirs are
   * unavailable.
   */
  static Artifacts resolve(
      ClusterState cluster, PlanChanges.BundleSource source, PlanChanges.Wishes options)
      throws InterruptedException {
    ClusterSpec spec = cluster.spec();
    AddonSupply addons = source.addons();
    Bundle kubernetes = source.forAll(spec.kubernetes(), cluster.facts().hosts().values());
    try {
      return new Artifacts(kubernetes, addons.extend(kubernetes, spec), addons, List.of());
    } catch (BundleException unavailable) {
      if (options.inspectsAddons()) {
        throw unavailable;
      }
      Problem warning =
          Problem.warning(
              unavailable.code(),
              unavailable.where(),
              unavailable.what(),
              "This plan delivers no images for add-ons. " + unavailable.advice());
      return new Artifacts(
          kubernetes, addons.extend(kubernetes, spec.withoutAddons()), addons, List.of(warning));
    }
  }

  /**
   * Adds Helm for a removal. A master that joined after the last add-on left the file does not have
   * it.
   */
  PlanInput complete(PlanInput input) throws InterruptedException {
    return input.get(PlanCharts.class).removals().isEmpty()
        ? input
        : input.withBundle(addons.extend(kubernetes, input.spec(), Set.of(Pack.HELM)));
  }
}
