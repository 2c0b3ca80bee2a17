package dev.mainstay.features.addons.helm;

import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.logs.HiddenValues;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.features.addons.charts.Chart;
import dev.mainstay.features.addons.charts.RenderChart;
import dev.mainstay.features.addons.charts.RenderedChart;
import dev.mainstay.features.addons.charts.WantedRelease;
import dev.mainstay.features.addons.objects.DiffText;
import dev.mainstay.features.addons.objects.ObjectChange;
import dev.mainstay.features.addons.releases.ChartQueries;
import dev.mainstay.features.addons.releases.ReleaseName;
import dev.mainstay.model.NodeSpec;
import java.util.List;
import java.util.Optional;

/** The actions that change Helm releases. Their content may be secret, so they never print it. */
public abstract sealed class ChartAction implements RunnableAction {
  /** What the plan shows. The step stops if it would have to do more. */
  final List<ObjectChange> changes;

  private final List<String> diff;

  private ChartAction(List<ObjectChange> changes, DiffText text) {
    this.changes = List.copyOf(changes);
    this.diff = text.lines(changes);
  }

  @Override
  public final List<String> diff() {
    return diff;
  }

  @Override
  public final List<String> signature() {
    return changes.stream().map(change -> change.signature(generatesNames())).sorted().toList();
  }

  /** Only the templates of a user's chart can give a new object a random name. */
  final boolean generatesNames() {
    return this instanceof Install install && install.wanted.chart() instanceof Chart.OnDisk;
  }

  /** Installs or upgrades a release. */
  static final class Install extends ChartAction {
    final WantedRelease wanted;
    final RenderChart renderer;
    final RenderedChart rendered;

    Install(
        WantedRelease wanted,
        RenderChart renderer,
        RenderedChart rendered,
        List<ObjectChange> changes,
        DiffText text) {
      super(changes, text);
      this.wanted = wanted;
      this.renderer = renderer;
      this.rendered = rendered;
    }
  }

  /** Applies the drifted objects of the current revision again. */
  static final class Restore extends ChartAction {
    final WantedRelease wanted;

    Restore(WantedRelease wanted, List<ObjectChange> changes, DiffText text) {
      super(changes, text);
      this.wanted = wanted;
    }
  }

  /** Uninstalls a release, except for its {@code KeptObjects}. */
  static final class Remove extends ChartAction {
    final ReleaseName release;

    @Override
    public Optional<String> removesAddon() {
      return Optional.of(release.name());
    }

    Remove(ReleaseName release, List<ObjectChange> changes) {
      super(changes, new DiffText(release.namespace(), new HiddenValues(List.of()), false));
      this.release = release;
    }
  }

  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    NodeSpec master = context.controlPlane().readyMaster();
    context.announced().require(losses(context.remote(), master));
    return run(context.remote(), master, progress);
  }

  /** Changes the release through {@code master}, and returns whether anything has changed. */
  final boolean run(RemoteScripts remote, NodeSpec master, Progress progress)
      throws InterruptedException {
    HelmOnMaster helm =
        new HelmOnMaster(remote, master, new ChartQueries(remote, master), progress);
    return switch (this) {
      case Install install -> new ChangeRelease(helm, install.wanted.name(), this).install(install);
      case Restore restore ->
          new ChangeRelease(helm, restore.wanted.name(), this).restore(restore.wanted);
      case Remove remove -> new ChangeRelease(helm, remove.release, this).remove();
    };
  }

  /**
   * The claims that are deleted with its objects. Throws {@link Failure.Failed} if that is unknown.
   */
  public final List<Loss> losses(RemoteScripts remote, NodeSpec master)
      throws InterruptedException {
    return new OwnedClaims(remote, master).lostWith(changes);
  }
}
