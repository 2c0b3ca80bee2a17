package dev.mainstay.cluster.addons.helm;

import dev.mainstay.cluster.addons.releases.ChartQueries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;

/**
 * Changes add-ons through a ready master. Each step plans its add-on again, and stops if it would
 * change an object that the approved plan does not list. No failure uninstalls or rolls back a
 * release: its old pods keep running, and the next apply tries again.
 */
public final class ChartSteps {
  /** Added to an add-on's timeout for everything besides waiting for its objects. */
  static final Duration MARGIN = Duration.ofMinutes(5);

  private ChartSteps() {}

  static boolean run(RemoteScripts remote, NodeSpec master, ChartAction action, Progress progress)
      throws InterruptedException {
    HelmOnMaster helm =
        new HelmOnMaster(remote, master, new ChartQueries(remote, master), progress);
    return switch (action) {
      case ChartAction.Install install ->
          new ChangeRelease(helm, install.wanted.name(), action).install(install);
      case ChartAction.Restore restore ->
          new ChangeRelease(helm, restore.wanted.name(), action).restore(restore.wanted);
      case ChartAction.Remove remove -> new ChangeRelease(helm, remove.release, action).remove();
    };
  }
}
