package dev.mainstay.cluster.changes;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.addons.AddonSupply;
import dev.mainstay.bundle.addons.Pack;
import dev.mainstay.cluster.pipeline.AddonWork;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.pipeline.Scope;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.OptOut;
import dev.mainstay.model.Problem;
import dev.mainstay.model.failover.FailoverSpec;
import dev.mainstay.model.file.FailoverKeys;
import dev.mainstay.model.file.PodEncryptionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The artifacts of one plan.
 *
 * @param kubernetes the bundle without the artifacts of add-ons
 */
record Artifacts(Bundle kubernetes, Bundle all, AddonSupply addons, List<Problem> warnings) {
  /**
   * Finds, downloads or builds them. A plan that leaves add-ons alone is a repair or a part of an
   * apply. It does not fail if their artifacts or the default packs are unavailable.
   */
  static Artifacts resolve(ClusterState cluster, PlanChanges.BundleSource source, Scope scope)
      throws InterruptedException {
    ClusterSpec spec = cluster.spec();
    AddonSupply addons = source.addons();
    Bundle kubernetes = source.forAll(spec.kubernetes(), cluster.facts().hosts().values());
    return scope.includes(Scope.Work.ADDONS)
        ? new Artifacts(kubernetes, addons.extend(kubernetes, spec), addons, List.of())
        : available(kubernetes, addons, spec);
  }

  private static Artifacts available(Bundle kubernetes, AddonSupply addons, ClusterSpec spec)
      throws InterruptedException {
    ClusterSpec essential =
        OptOut.NETWORK_POLICIES
            .set(spec, false)
            .with(FailoverKeys.FAILOVER, FailoverSpec.DEFAULT)
            .with(spec.settings().withKubelet(Map.of("serverTLSBootstrap", false)))
            .with(PodEncryptionKey.ENCRYPT, Optional.empty());
    List<Problem> warnings = new ArrayList<>();
    Bundle all;
    try {
      all = addons.extend(kubernetes, essential);
    } catch (BundleException unavailable) {
      warnings.add(warning(unavailable, "This plan delivers no images for add-ons."));
      all = addons.extend(kubernetes, essential.withoutAddons());
    }
    for (Pack pack : Pack.DEFAULT.stream().filter(Pack.usedBy(spec)::contains).toList()) {
      try {
        all = addons.extend(all, essential.withoutAddons(), Set.of(pack));
      } catch (BundleException unavailable) {
        warnings.add(
            warning(
                unavailable,
                switch (pack) {
                  case NETWORK_POLICY ->
                      "This plan does not deliver the image of the NetworkPolicy controller. A new"
                          + " node enforces no policies until it has that image.";
                  case WIREGUARD ->
                      "This plan does not deliver WireGuard, so no node can join an encrypted pod"
                          + " network.";
                  default ->
                      "This plan does not deliver all files of the node controller. A master that"
                          + " is missing them detects no dead nodes until the next apply.";
                }));
      }
    }
    return new Artifacts(kubernetes, all, addons, warnings);
  }

  private static Problem warning(BundleException cause, String consequence) {
    return Problem.warning(
        cause.code(), cause.where(), cause.what(), consequence + " " + cause.advice());
  }

  /**
   * Adds Helm for a removal. A master that joined after the last add-on left the file does not have
   * it.
   */
  PlanInput complete(PlanInput input) throws InterruptedException {
    return !AddonWork.of(input).needsHelm()
        ? input
        : input.withBundle(addons.extend(kubernetes, input.spec(), Set.of(Pack.HELM)));
  }
}
