package dev.mainstay.features.addons.releases;

import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.ObjectId;
import dev.mainstay.features.addons.objects.Drift;
import dev.mainstay.features.addons.objects.LiveObjects;
import dev.mainstay.features.addons.objects.ObjectChange;
import dev.mainstay.features.addons.objects.ObjectChange.Effect;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What the hooks of a chart do in one operation. Helm deletes an existing object before it creates
 * a hook of the same name.
 *
 * @param skipped the hooks that must not run, because that would delete data or another release's
 *     object
 */
public record Hooks(List<ObjectChange> changes, Set<ObjectId> skipped) {
  public static final String ANNOTATION = "helm.sh/hook";

  /** {@code operation} is {@code install}, {@code upgrade} or {@code delete}. */
  public static Hooks of(
      ClusterView cluster, ReleaseName release, List<KubeObject> all, String operation)
      throws InterruptedException {
    List<KubeObject> running =
        all.stream()
            .filter(hook ->
                hook.annotation(ANNOTATION)
                    .toLowerCase(Locale.ROOT)
                    .matches("(?s).*\\b(pre|post)-" + operation + "\\b.*"))
            .map(cluster.kinds()::scoped)
            .toList();
    LiveObjects live = cluster.find(running);
    String note = (operation.equals("delete") ? "a " : "an ") + operation + " hook of the chart";
    List<ObjectChange> changes = new ArrayList<>();
    for (KubeObject hook : running) {
      Optional<KubeObject> found = live.find(hook);
      if (found.isEmpty() && operation.equals("delete") && cluster.kinds().of(hook).isEmpty()) {
        changes.add(
            new ObjectChange(
                Effect.KEEP, hook.id(), note + "; is skipped, because its kind no longer exists"));
      } else if (found.isEmpty()) {
        changes.add(new ObjectChange(Effect.CREATE, hook.id(), note));
      } else if (cluster.otherOwner(found.get(), release).isPresent()
          || (hook.id().isCrd()
              ? found.get().annotation(ANNOTATION).isEmpty()
              : KeptObjects.holdsData(hook.id()))) {
        changes.add(
            new ObjectChange(Effect.KEEP, hook.id(), note + "; the existing object is kept"));
      } else {
        changes.add(
            new ObjectChange(
                Effect.RECREATE,
                hook.id(),
                note + "; replaces the existing object",
                Drift.estimated(hook, hook, found.get()),
                false));
      }
    }
    return new Hooks(
        changes,
        changes.stream()
            .filter(change -> change.effect() == Effect.KEEP)
            .map(ObjectChange::id)
            .collect(Collectors.toSet()));
  }
}
