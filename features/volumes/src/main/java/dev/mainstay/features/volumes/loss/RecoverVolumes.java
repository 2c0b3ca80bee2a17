package dev.mainstay.features.volumes.loss;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.controller.volumes.Backup;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Wait;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.VolumeAction;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.features.volumes.placement.ChooseTarget;
import dev.mainstay.features.volumes.restore.RestoreVolumes;
import dev.mainstay.features.volumes.transfer.Rebind;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.Message;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/**
 * Restores what {@link ReleaseLostVolumes} has released. It chooses the node only now, after the
 * new nodes have joined.
 *
 * @param keepsOld whether the dead machine stays. Its directories may have newer writes, so they
 *     are recorded as kept copies
 */
public record RecoverVolumes(List<ClaimName> claims, Duration timeout, boolean keepsOld)
    implements VolumeAction.Saving {

  @Override
  public void run(VolumeContext context, Progress progress) throws InterruptedException {
    Optional<Transfer> open = context.volumes().unfinished(claims.getFirst());
    if (open.isEmpty()) {
      return;
    }
    Transfer transfer = open.get();
    if (!new Rebind(context).hasSwitched(transfer)) {
      transfer = transfer.to(target(context, transfer, progress));
    }
    new RestoreVolumes(transfer, timeout).run(context, progress);
    if (!keepsOld) {
      context.forget(transfer);
    }
    for (Transfer.Item item : transfer.items()) {
      Backup backup = item.origin().orElseThrow().backup();
      Timeline.add(
          context,
          "volumes restore",
          "Restored %s on %s after the loss of %s. The data is from %s, and was %s old."
              .formatted(
                  item.claim(),
                  context.shortName(transfer.target()),
                  context.shortName(transfer.source()),
                  backup.started(),
                  GoDuration.text(
                      Duration.between(backup.started(), context.now())
                          .abs()
                          .truncatedTo(ChronoUnit.SECONDS))));
    }
  }

  /** A node that has just joined may not be Ready yet. */
  private String target(VolumeContext context, Transfer transfer, Progress progress)
      throws InterruptedException {
    ChooseTarget.Need need =
        new ChooseTarget.Need(
            claims, "", RestoreVolumes.bytes(transfer.items()), transfer.newDirectories());
    return context
        .remote()
        .waitUpTo(timeout)
        .every(Duration.ofSeconds(3))
        .reporting(_ -> progress.at("waiting for a suitable node"))
        .<String>until(() -> {
          try {
            ChooseTarget targets = new ChooseTarget(context, context.volumes());
            return Wait.done(targets.choose(need, targets.candidates(transfer.target())));
          } catch (Failure.Refused none) {
            return Wait.pending(none.what());
          }
        })
        .orThrow(why ->
            new Failure.Failed(
                VolumeError.VOLUME_CANNOT_MOVE,
                ClaimName.join(claims),
                why,
                Message.of("Fix the cause or add a node, then run %s.", mainstay("apply"))));
  }
}
