package dev.mainstay.cluster.charts;

import dev.mainstay.cluster.objects.DiffText;
import dev.mainstay.cluster.objects.Drift;
import dev.mainstay.cluster.objects.KubeObject;
import dev.mainstay.cluster.objects.LiveObjects;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Finds the objects of a release that were changed or deleted outside of Mainstay. */
final class FindDrift {
  private final ChartQueries queries;
  private final List<Problem> warnings;

  /** {@code warnings} receives a problem for each comparison that cannot be made. */
  FindDrift(ChartQueries queries, List<Problem> warnings) {
    this.queries = queries;
    this.warnings = warnings;
  }

  /**
   * The lines that describe how {@code objects} would be restored. Empty if nothing has drifted.
   */
  List<String> find(AddonSpec addon, List<KubeObject> objects, LiveObjects live, DiffText text)
      throws InterruptedException {
    List<String> lines = new ArrayList<>();
    Map<String, List<KubeObject>> suspects = new TreeMap<>();
    for (KubeObject object : objects) {
      Optional<KubeObject> found = live.find(object);
      if (found.isEmpty() && !deletesItself(object)) {
        lines.add(text.line('+', object.id(), "was deleted"));
      } else if (found.filter(it -> Drift.mayDiffer(object, it)).isPresent()) {
        suspects.computeIfAbsent(object.id().namespace(), _ -> new ArrayList<>()).add(object);
      }
    }
    for (Map.Entry<String, List<KubeObject>> group : suspects.entrySet()) {
      try {
        LiveObjects applied = queries.dryRun(group.getKey(), group.getValue());
        for (KubeObject object : group.getValue()) {
          applied
              .find(object)
              .ifPresent(dryRun ->
                  lines.addAll(
                      text.changed(
                          object.id(),
                          "was changed",
                          Drift.confirmed(object, live.find(object).orElseThrow(), dryRun))));
        }
      } catch (Failure.Failed rejected) {
        // the API server's message is left out, because it may quote the objects
        warnings.add(
            Problem.warning(
                ChartError.ADDON_DRIFT_UNKNOWN,
                addon.key(),
                "cannot check for drift, because the API server rejected a dry run of these"
                    + " objects: "
                    + group.getValue().stream()
                        .map(object -> object.id().shown(addon.namespace()))
                        .collect(Collectors.joining(", ")),
                "Check that the admission webhooks are running, and that nobody has changed an"
                    + " immutable field. To skip this check, set `ignoreDrift: true` for the"
                    + " add-on."));
      }
    }
    return lines;
  }

  private static boolean deletesItself(KubeObject object) {
    return object.id().is("batch", "Job")
        && object.tree().path("spec").has("ttlSecondsAfterFinished");
  }
}
