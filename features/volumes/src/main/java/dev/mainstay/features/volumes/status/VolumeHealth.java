package dev.mainstay.features.volumes.status;

import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.Volume;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.features.volumes.backup.BackupHealth;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The problems of volumes in the status. */
public record VolumeHealth(VolumeContext context) {
  public List<Problem> problems(ClusterVolumes volumes) {
    List<Problem> problems = new ArrayList<>();
    volumes.transfers().stream()
        .filter(transfer -> !transfer.hasFinished())
        .forEach(
            transfer -> problems.add(transfer.unfinished(context.spec(), volumes::lacksVolume)));
    for (Volume volume : volumes.bound()) {
      Stream.of(volume.policy().mistake(), volume.options().mistake())
          .flatMap(Optional::stream)
          .forEach(why ->
              problems.add(
                  Problem.warning(
                      VolumeError.VOLUME_ANNOTATION_INVALID,
                      volume.claim().toString(),
                      why,
                      "Correct the annotation on the claim or on its StorageClass.")));
      problems.addAll(new BackupHealth(context).problems(volume));
    }
    return problems;
  }
}
