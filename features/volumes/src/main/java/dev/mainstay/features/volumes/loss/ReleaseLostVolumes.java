package dev.mainstay.features.volumes.loss;

import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.controller.volumes.Backup;
import dev.mainstay.controller.volumes.Snapshot;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Wait;
import dev.mainstay.features.volumes.LossPolicy;
import dev.mainstay.features.volumes.PersistentVolumes;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.Volume;
import dev.mainstay.features.volumes.VolumeAction;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.backup.VolumeBackups;
import dev.mainstay.features.volumes.transfer.Rebind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Takes a group of volumes away from a dead node, before its Node is deleted or another machine
 * gets its name. It discards them, or leaves them to {@link RecoverVolumes}. The record then stands
 * for the evidence, which is deleted with the Node.
 *
 * @param isOff whether the provider has confirmed the power-off; otherwise the Node must be fenced
 */
public record ReleaseLostVolumes(String node, List<ClaimName> claims, boolean isOff)
    implements VolumeAction.Saving {

  @Override
  public void run(VolumeContext context, Progress progress) throws InterruptedException {
    LostVolumes lost = new LostVolumes(context, node);
    if (!isOff && !lost.isFenced()) {
      throw lost.refusal(claims, "nothing confirms that the machine is off");
    }
    LostVolumes.Group group =
        context
            .remote()
            .waitUpTo(StepContext.API_DEADLINE)
            .reporting(progress::at)
            .until(() -> releasable(lost))
            .orThrow(why -> lost.refusal(claims, why));
    boolean discards = group.policy().kind() == LossPolicy.Kind.DISCARD;
    List<Transfer.Item> items = new ArrayList<>();
    for (Volume volume : group.volumes()) {
      items.add(
          new Transfer.Item(
              PersistentVolumes.withLastBackup(volume.local().object(), volume.lastBackup()),
              "",
              "",
              discards ? Optional.empty() : Optional.of(origin(context, lost, volume))));
    }
    Transfer transfer =
        context.save(
            Transfer.of(
                    discards ? Transfer.Kind.DISCARD : Transfer.Kind.RECOVERY,
                    "",
                    context.parentDirectory(),
                    items,
                    context.now())
                .at(Transfer.Stage.SWITCHING));
    if (discards) {
      new DiscardVolumes(transfer).run(context, progress);
    } else {
      new Rebind(context).hold(transfer);
    }
  }

  /** The bucket must still have the backup that the node has reported. */
  private Transfer.Origin origin(VolumeContext context, LostVolumes lost, Volume volume)
      throws InterruptedException {
    Backup backup = volume.lastBackup().orElseThrow();
    Snapshot snapshot =
        new VolumeBackups(context)
            .history(volume.claim()).backups().stream()
                .filter(one -> one.id().equals(backup.id()))
                .findFirst()
                .orElseThrow(() ->
                    lost.refusal(
                        claims, "the bucket no longer has the backup " + backup.shortId()));
    return new Transfer.Origin(volume.claim().toString(), backup, snapshot.path(), false);
  }

  private Wait.Result<LostVolumes.Group> releasable(LostVolumes lost) throws InterruptedException {
    for (LostVolumes.Group group : lost.assess(lost.context().volumes())) {
      if (group.claims().equals(claims)) {
        return group.objection().map(Wait::<LostVolumes.Group>pending).orElse(Wait.done(group));
      }
    }
    return Wait.hopeless("the volumes have changed since the plan was made");
  }
}
