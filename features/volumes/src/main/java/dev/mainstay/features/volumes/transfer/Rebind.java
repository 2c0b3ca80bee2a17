package dev.mainstay.features.volumes.transfer;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponse;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.engine.Wait;
import dev.mainstay.features.volumes.PersistentVolumes;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Takes the volumes away from claims, and gives them others. Without its volume, the running
 * containers of a claim continue, but no new pod can start. The claim binds again to a volume with
 * the same name and its UID.
 */
public record Rebind(VolumeContext context) {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration PAUSE = Duration.ofMillis(100);

  /** Whether a claim has its new volume, so that a pod may have changed the new data. */
  public boolean hasSwitched(Transfer transfer) throws InterruptedException {
    if (transfer.stage() != Transfer.Stage.SWITCHING) {
      return transfer.stage() != Transfer.Stage.COPYING;
    }
    for (Transfer.Item item : transfer.items()) {
      if (live(item.old()).filter(volume -> volume.path().equals(item.directory())).isPresent()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Fails if admission control would reject the new volumes. A conflict is found only after that.
   */
  void requireAdmission(Transfer transfer) throws InterruptedException {
    context.change(
        transfer.items().stream()
            .map(item ->
                ApiRequest.send("POST", ApiKind.PERSISTENT_VOLUME.path(""), transfer.next(item))
                    .with("dryRun", "All"))
            .toList(),
        409);
  }

  /** Deletes the old volumes, but not their data. */
  public void hold(Transfer transfer) throws InterruptedException {
    for (LocalVolume volume : oldVolumes(transfer)) {
      Optional<LocalVolume> live = live(volume);
      if (live.isPresent()) {
        requireSamePlace(volume, live.get());
        withdraw(volume);
      }
    }
  }

  /** Deletes a volume, but not its data. */
  public void withdraw(LocalVolume volume) throws InterruptedException {
    context.change(List.of(setPolicy(volume, "Retain")), 404);
    delete(volume);
  }

  /** The same transfer with the reclaim policies that its old volumes have now. */
  Transfer withLivePolicies(Transfer transfer) throws InterruptedException {
    List<Transfer.Item> items = new ArrayList<>();
    for (Transfer.Item item : transfer.items()) {
      items.add(
          live(item.old())
              .map(live ->
                  item.with(
                      PersistentVolumes.withReclaimPolicy(
                          item.volume(), PersistentVolumes.reclaimPolicy(live))))
              .orElse(item));
    }
    return transfer.with(items);
  }

  /** Gives the claims their old volumes again. */
  public void giveBack(Transfer transfer) throws InterruptedException {
    bind(
        oldVolumes(transfer).stream()
            .map(old -> new LocalVolume(PersistentVolumes.at(old.object(), old.node(), old.path())))
            .toList());
  }

  /** Gives the claims their new volumes. */
  void bindNew(Transfer transfer) throws InterruptedException {
    bind(transfer.newVolumes());
  }

  /**
   * Replaces volumes that stay in their place. At most one claim is without its volume at a time.
   */
  void recreate(Transfer transfer) throws InterruptedException {
    for (Transfer.Item item : transfer.items()) {
      Transfer one = transfer.only(item::equals);
      hold(one);
      create(one.newVolumes().getFirst());
    }
    restorePolicies(transfer.newVolumes());
  }

  /** Creates the claims that a restore has announced. */
  void createClaims(Transfer transfer) throws InterruptedException {
    for (Transfer.Item item : transfer.only(Transfer.Item::createsClaim).items()) {
      createClaim(item, false);
      awaitBound(item.old());
    }
  }

  /** Throws {@link Failure.Refused} if the API server would not create one of these claims. */
  public void requireClaimsAdmitted(Transfer transfer) throws InterruptedException {
    for (Transfer.Item item : transfer.only(Transfer.Item::createsClaim).items()) {
      createClaim(item, true);
    }
  }

  private void createClaim(Transfer.Item item, boolean isDryRun) throws InterruptedException {
    if (context.find(item.claim().path()).isPresent()) {
      return;
    }
    ApiRequest create =
        ApiRequest.send(
            "POST",
            ApiKind.CLAIM.path(item.old().namespace()),
            PersistentVolumes.claimFor(item.old()));
    ApiResponse response =
        context.write(List.of(isDryRun ? create.with("dryRun", "All") : create)).getFirst();
    if (!response.isSuccess() && !response.isConflict()) {
      throw new Failure.Refused(
          VolumeError.VOLUME_TRANSFER_FAILED,
          item.claim().toString(),
          "the claim cannot be created: " + response.message(),
          Message.of(
              "Fix the cause, then run the same command again. If the restore has begun, %s cancels"
                  + " it.",
              mainstay("volumes undo " + item.claim())));
    }
  }

  private void bind(List<LocalVolume> volumes) throws InterruptedException {
    for (LocalVolume volume : volumes) {
      create(volume);
    }
    restorePolicies(volumes);
  }

  /** A volume that does not bind would be released, so it has {@code Retain} until it is bound. */
  private void create(LocalVolume volume) throws InterruptedException {
    JsonNode retained = PersistentVolumes.withReclaimPolicy(volume.object(), "Retain");
    ApiRequest create = ApiRequest.send("POST", ApiKind.PERSISTENT_VOLUME.path(""), retained);
    if (context.write(List.of(create)).getFirst().isSuccess()) {
      return;
    }
    Optional<LocalVolume> existing = live(volume);
    existing.ifPresent(found -> requireSamePlace(volume, found));
    if (existing.filter(found -> !Fields.isTerminating(found.object())).isEmpty()) {
      delete(volume);
      context.change(List.of(create));
    }
  }

  /** Waits until each volume is bound, and then gives it its own reclaim policy. */
  private void restorePolicies(List<LocalVolume> volumes) throws InterruptedException {
    for (LocalVolume volume : volumes) {
      if (volume.claimUid().isEmpty() || awaitBound(volume)) {
        context.change(List.of(setPolicy(volume, PersistentVolumes.reclaimPolicy(volume))));
      }
    }
  }

  /** Kubernetes adds the finalizer again if it is removed before the deletion. */
  private void delete(LocalVolume volume) throws InterruptedException {
    ObjectNode patch = JsonMapper.shared().createObjectNode();
    patch.putObject("metadata").putNull("finalizers");
    context.change(
        List.of(ApiRequest.delete(path(volume)), ApiRequest.merge(path(volume), patch)), 404);
  }

  private static void requireSamePlace(LocalVolume expected, LocalVolume live) {
    if (!live.path().equals(expected.path()) || !live.node().equals(expected.node())) {
      throw new Failure.Refused(
          VolumeError.VOLUME_TRANSFER_FAILED,
          expected.claim(),
          "its PersistentVolume is now in %s on %s, which the transfer did not expect"
              .formatted(live.path(), live.node()),
          Message.of(
              "No data was deleted. Run %s to see the current state.", mainstay("volumes list")));
    }
  }

  /** False if the claim was deleted. A stop does not end this wait, because the pods are down. */
  private boolean awaitBound(LocalVolume volume) throws InterruptedException {
    return Wait.upTo(TIMEOUT)
        .every(PAUSE)
        .<Boolean>until(() -> {
          Optional<JsonNode> claim = claim(volume);
          if (claim.isEmpty()) {
            return Wait.done(false);
          }
          String phase = Fields.text(claim.get(), "/status/phase");
          if (phase.equals("Lost")) {
            wakeController(volume, claim.get());
          }
          // The add-on keeps a claim Bound while it has no volume.
          String current =
              phase.equals("Bound")
                  ? live(volume)
                      .map(found -> Fields.text(found.object(), "/status/phase"))
                      .orElse("Lost")
                  : phase;
          return current.equals("Bound") ? Wait.done(true) : Wait.pending(current);
        })
        .orThrow(current ->
            new Failure.Failed(
                VolumeError.VOLUME_TRANSFER_FAILED,
                volume.claim(),
                "the claim is still %s instead of Bound".formatted(current),
                Message.of(
                    "No data was deleted. Check the controller manager with %s, then run the same"
                        + " command again.",
                    mainstay("status"))));
  }

  /**
   * A new volume does not make the controller look at a lost claim before its resync, which takes
   * up to 15 seconds. A change of the claim's status does.
   */
  private void wakeController(LocalVolume volume, JsonNode claim) throws InterruptedException {
    ObjectNode patch = JsonMapper.shared().createObjectNode();
    patch.putObject("metadata").set("resourceVersion", claim.at("/metadata/resourceVersion"));
    patch.putObject("status").put("phase", "Pending");
    context.write(List.of(ApiRequest.merge(ClaimName.of(volume).path() + "/status", patch)));
  }

  /** Empty if the claim of {@code volume} was deleted, even if another one has its name. */
  public Optional<JsonNode> claim(LocalVolume volume) throws InterruptedException {
    return context
        .find(ClaimName.of(volume).path())
        .filter(claim ->
            volume.claimUid().isEmpty()
                || Fields.text(claim, "/metadata/uid").equals(volume.claimUid()));
  }

  private static List<LocalVolume> oldVolumes(Transfer transfer) {
    return transfer.items().stream()
        .map(Transfer.Item::old)
        .filter(old -> !old.path().isEmpty())
        .toList();
  }

  private Optional<LocalVolume> live(LocalVolume volume) throws InterruptedException {
    return context.find(path(volume)).map(LocalVolume::new);
  }

  private static ApiRequest setPolicy(LocalVolume volume, String policy) {
    return ApiRequest.merge(
        path(volume),
        PersistentVolumes.withReclaimPolicy(JsonMapper.shared().createObjectNode(), policy));
  }

  private static String path(LocalVolume volume) {
    return ApiKind.PERSISTENT_VOLUME.path("", volume.name());
  }
}
