package dev.mainstay.features.volumes;

import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import java.util.List;

/** A step that changes volumes. It can be part of an apply, or of a plan of its own. */
public interface VolumeAction extends RunnableAction {
  void run(VolumeContext context, Progress progress) throws InterruptedException;

  /** The claims that it changes. */
  List<ClaimName> claims();

  /** The claims that no longer depend on their node after this step. */
  default List<ClaimName> saved() {
    return List.of();
  }

  @Override
  default boolean run(StepContext context, Progress progress) throws InterruptedException {
    run(VolumeContext.of(context), progress);
    return true;
  }

  /** A step after which none of its claims depends on its node. */
  interface Saving extends VolumeAction {
    @Override
    default List<ClaimName> saved() {
      return claims();
    }
  }
}
