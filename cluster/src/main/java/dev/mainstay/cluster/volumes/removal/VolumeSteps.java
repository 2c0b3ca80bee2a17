package dev.mainstay.cluster.volumes.removal;

import dev.mainstay.cluster.nodes.drain.DrainNode;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.cluster.volumes.ClaimName;
import dev.mainstay.cluster.volumes.VolumeAction;
import dev.mainstay.cluster.volumes.VolumeContext;
import dev.mainstay.cluster.volumes.VolumePlan;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import java.util.List;

/**
 * The steps of an apply that concern volumes.
 *
 * @param moves each with the running node that it empties
 * @param releases the steps for dead nodes that precede their removal
 * @param recoveries the steps that follow the joins
 */
record VolumeSteps(
    List<Move> moves, List<VolumePlan.Part> releases, List<VolumePlan.Part> recoveries) {
  record Move(NodeSpec source, VolumePlan.Part part) {}

  /**
   * Cordons the source first, so that it gets no new volume and an operator can release its pod.
   */
  record CordonAndMove(NodeSpec source, VolumeAction move) implements VolumeAction {
    @Override
    public List<ClaimName> claims() {
      return move.claims();
    }

    @Override
    public void run(VolumeContext context, Progress progress) throws InterruptedException {
      move.run(context, progress);
    }

    @Override
    public boolean run(StepContext context, Progress progress) throws InterruptedException {
      DrainNode drain = DrainNode.of(context);
      drain.cordon(source);
      try {
        return move.run(context, progress);
      } catch (Failure failed) {
        try {
          drain.undrain(source);
        } catch (Failure alsoFailed) {
          failed.addSuppressed(alsoFailed);
        }
        throw failed;
      }
    }
  }
}
