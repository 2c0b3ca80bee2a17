package dev.mainstay.features.autopilot.policy;

import dev.mainstay.cluster.discovery.FindNodes;
import dev.mainstay.features.autopilot.replacement.Evidence;
import dev.mainstay.features.autopilot.scaling.Scaler;
import dev.mainstay.model.KubernetesVersion;
import java.util.Optional;

/**
 * The facts for one decision. Each is queried only if it is needed. A query that fails throws a
 * {@code Failure}.
 */
public interface Observations {
  /** The facts about missing nodes. */
  Evidence evidence();

  /**
   * Looks for the missing machines. Unless it is urgent, a search may be left to a later round, and
   * then finds nothing.
   */
  FindNodes.Found search(boolean isUrgent) throws InterruptedException;

  /** One of the reasons why the status is not healthy. */
  Optional<String> whyDegraded() throws InterruptedException;

  /**
   * A node or an etcd member that is down. Unlike the status, this accepts unfinished maintenance.
   */
  Optional<String> whyIncomplete() throws InterruptedException;

  KubernetesVersion newestPatch() throws InterruptedException;

  /** What the scaled groups need. */
  Scaler.Needs scaling() throws InterruptedException;
}
