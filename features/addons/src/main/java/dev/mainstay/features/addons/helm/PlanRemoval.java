package dev.mainstay.features.addons.helm;

import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.features.addons.objects.ObjectChange;
import dev.mainstay.features.addons.releases.ClusterView;
import dev.mainstay.features.addons.releases.Hooks;
import dev.mainstay.features.addons.releases.Release;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The changes that uninstall one release. */
record PlanRemoval(Hooks hooks, Deletions deletions) {
  /** Also records the changes in {@code cluster}. */
  static PlanRemoval of(ClusterView cluster, Release release) throws InterruptedException {
    Collection<KubeObject> objects = cluster.kinds().byId(release.objects()).values();
    PlanRemoval plan =
        new PlanRemoval(
            Hooks.of(cluster, release.name(), release.latest().hooks(), "delete"),
            Deletions.of(release.name(), objects, cluster.find(objects)));
    cluster.planRelease(release.name(), Set.of(), plan.deletions.deleted());
    return plan;
  }

  /**
   * Without fields, because the secret values of a removed add-on are unknown and cannot be hidden.
   */
  List<ObjectChange> changes() {
    return Stream.concat(
            hooks.changes().stream()
                .map(hook -> new ObjectChange(hook.effect(), hook.id(), hook.note())),
            deletions.changes().stream())
        .toList();
  }
}
