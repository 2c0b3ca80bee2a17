package dev.mainstay.cluster.charts;

import dev.mainstay.cluster.objects.KubeObject;
import dev.mainstay.cluster.plan.Action;
import java.util.List;

/** The actions that change Helm releases. */
public sealed interface ChartAction extends Action.OfCharts {
  /** Installs or upgrades a release. It is not a record, so that its content is never printed. */
  final class Install implements ChartAction {
    final WantedRelease wanted;
    final RenderedChart rendered;

    /** The prerequisites of the chart that belong to this add-on, or to nobody yet. */
    final List<KubeObject> prerequisites;

    /** Whether objects exist that the release takes over, as the plan says. */
    final boolean adopts;

    private final List<String> diff;

    Install(
        WantedRelease wanted,
        RenderedChart rendered,
        List<KubeObject> prerequisites,
        boolean adopts,
        List<String> diff) {
      this.wanted = wanted;
      this.rendered = rendered;
      this.prerequisites = List.copyOf(prerequisites);
      this.adopts = adopts;
      this.diff = List.copyOf(diff);
    }

    @Override
    public List<String> diff() {
      return diff;
    }
  }

  /** Applies the current revision again, so that values which the chart generated stay the same. */
  final class Restore implements ChartAction {
    final WantedRelease wanted;
    private final List<String> diff;

    Restore(WantedRelease wanted, List<String> diff) {
      this.wanted = wanted;
      this.diff = List.copyOf(diff);
    }

    @Override
    public List<String> diff() {
      return diff;
    }
  }

  /** Uninstalls a release, except for its {@link KeptObjects}. */
  record Remove(ReleaseName release, List<String> diff) implements ChartAction {
    public Remove {
      diff = List.copyOf(diff);
    }
  }
}
