package dev.mainstay.features.volumes.transfer;

import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.features.volumes.VolumeAction;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.copies.Copy;
import dev.mainstay.features.volumes.disks.Directories;
import dev.mainstay.model.Failure;
import java.util.List;

/** Deletes a copy that a person has chosen. */
record DiscardCopy(Copy copy) implements VolumeAction {
  @Override
  public List<ClaimName> claims() {
    return List.of(copy.claim());
  }

  @Override
  public void run(VolumeContext context, Progress progress) throws InterruptedException {
    List<String> paths = List.of(copy.path());
    if (context.node(copy.node()).isPresent()) {
      Directories directories = new Directories(context, copy.node());
      directories.requireUnnamed(paths);
      try {
        directories.delete(paths);
      } catch (Failure.Unreachable _) {
        progress.warn(
            context.shortName(copy.node())
                + " does not respond, so the copy is still on its disk; it is listed again when the"
                + " node returns");
      }
    }
    context.forgetCopies(copy.node(), paths);
  }
}
