package dev.mainstay.features.volumes.rebuild;

import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.FanOut;
import dev.mainstay.engine.Step;
import dev.mainstay.engine.Wait;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.TransferAction;
import dev.mainstay.features.volumes.VolumeAction;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.features.volumes.copies.Inventory;
import dev.mainstay.features.volumes.rebuild.ClaimData.Fate;
import dev.mainstay.features.volumes.repair.PlanRepairs;
import dev.mainstay.features.volumes.transfer.CancelTransfer;
import dev.mainstay.features.volumes.transfer.FollowData;
import dev.mainstay.model.Failure;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Gives the claims their new volumes, on all nodes in parallel. A claim for which that fails waits,
 * so that it does not keep the rest of the cluster down.
 */
record FillClaims(RebuildRecord.Stored stored) implements VolumeAction {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  @Override
  public List<ClaimName> claims() {
    return due().stream().map(ClaimData::name).toList();
  }

  private List<ClaimData> due() {
    return stored.content().claims().stream().filter(ClaimData::isDue).toList();
  }

  @Override
  public void run(VolumeContext context, Progress progress) throws InterruptedException {
    RebuildRecord rebuild = stored.content();
    var _ =
        context
            .remote()
            .waitUpTo(TIMEOUT)
            .reporting(progress::at)
            .until(() -> release(context))
            .orThrow(why ->
                new Failure.Failed(
                    VolumeError.VOLUME_TRANSFER_FAILED,
                    "the claims cannot be unbound from their lost volumes: " + why,
                    "No pod has started without its data. Fix the cause, then run the same command"
                        + " again."));
    if (rebuild.stage() != RebuildRecord.Stage.FILLED && !rebuild.survivors().isEmpty()) {
      useSurvivingData(context, progress);
    }
    PlaceClaims places = new PlaceClaims(context, due(), TIMEOUT);
    // A new node needs a moment to become Ready.
    var _ =
        context
            .remote()
            .waitUpTo(TIMEOUT)
            .reporting(progress::at)
            .until(places::attempt)
            .unlessStopped();
    Map<ClaimName, String> failures = new ConcurrentHashMap<>(places.failures());
    FanOut.map(
        places.actions(),
        action -> {
          fill(context, action, progress)
              .ifPresent(why -> action.claims().forEach(claim -> failures.put(claim, why)));
          return true;
        });
    RebuildRecord filled =
        rebuild
            .with(one ->
                !one.isDue()
                    ? one
                    : Optional.ofNullable(failures.get(one.name()))
                        .map(one::failed)
                        .orElseGet(() -> one.with(Fate.DONE)))
            .at(RebuildRecord.Stage.FILLED);
    new HoldPolicy(context).update(filled);
    filled.save(context.remote(), stored.master());
  }

  private Wait.Result<Boolean> release(VolumeContext context) throws InterruptedException {
    try {
      new ReleaseClaims(stored).release(context);
      return Wait.done();
    } catch (Failure.Refused | Failure.Failed rejected) {
      return Wait.pending(rejected.what());
    }
  }

  /** A volume may have been created on a surviving node, or moved there, after the etcd backup. */
  private void useSurvivingData(VolumeContext context, Progress progress)
      throws InterruptedException {
    for (Step<Action> step :
        new PlanRepairs(context, Inventory.query(context), TIMEOUT).afterRestore().plan().steps()) {
      if (step.action() instanceof FollowData follow
          && stored.content().survivors().contains(follow.transfer().target())) {
        follow.run(context, progress);
      }
    }
  }

  /** Returns why the data could not be downloaded. Any later failure is left to the next run. */
  private static Optional<String> fill(
      VolumeContext context, TransferAction action, Progress progress) throws InterruptedException {
    try {
      action.run(context, progress);
      return Optional.empty();
    } catch (Failure.Failed | Failure.Refused failed) {
      Optional<Transfer> open = context.volumes().unfinished(action.claims().getFirst());
      if (context.remote().endsWaits()
          || open.filter(one -> one.stage() == Transfer.Stage.COPYING).isEmpty()) {
        throw failed;
      }
      new CancelTransfer(open.orElseThrow()).run(context, progress);
      return Optional.of(failed.what());
    }
  }
}
