package dev.mainstay.cluster.volumes.transfer;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.volumes.ClaimName;
import dev.mainstay.cluster.volumes.PersistentVolumes;
import dev.mainstay.cluster.volumes.Pods;
import dev.mainstay.cluster.volumes.Transfer;
import dev.mainstay.cluster.volumes.VolumeContext;
import dev.mainstay.cluster.volumes.VolumeError;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Takes the volumes away from claims, and gives them others. A claim without its volume is {@code
 * Lost}: its running containers continue, but no new pod can start. It binds again to a volume with
 * the same name and its UID.
 */
public record Rebind(VolumeContext context) {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final String POLICY = "persistentVolumeReclaimPolicy";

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
    List<LocalVolume> old = oldVolumes(transfer);
    for (LocalVolume volume : old) {
      Optional<LocalVolume> live = live(volume);
      if (live.isPresent()) {
        requireSamePlace(volume, live.get());
        context.change(List.of(setPolicy(volume, "Retain")));
        delete(volume);
      }
    }
    for (LocalVolume volume : old) {
      awaitClaim(volume, "Lost");
    }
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
    bind(transfer.items().stream().map(item -> new LocalVolume(transfer.next(item))).toList());
    for (Transfer.Item item : transfer.items()) {
      if (item.origin().filter(Transfer.Origin::createsClaim).isPresent()) {
        context.change(
            List.of(
                ApiRequest.send(
                    "POST",
                    ApiKind.CLAIM.path(item.old().namespace()),
                    PersistentVolumes.claimFor(item.old()))),
            409);
        awaitClaim(item.old(), "Bound");
      }
    }
  }

  /** A volume that does not bind would be released, so it has {@code Retain} until it is bound. */
  private void bind(List<LocalVolume> volumes) throws InterruptedException {
    for (LocalVolume volume : volumes) {
      ObjectNode retained = (ObjectNode) volume.object().deepCopy();
      retained.withObject("/spec").put(POLICY, "Retain");
      ApiRequest create = ApiRequest.send("POST", ApiKind.PERSISTENT_VOLUME.path(""), retained);
      if (context.write(List.of(create)).getFirst().isSuccess()) {
        continue;
      }
      Optional<LocalVolume> existing = live(volume);
      existing.ifPresent(found -> requireSamePlace(volume, found));
      if (existing.filter(found -> !Pods.isTerminating(found.object())).isEmpty()) {
        delete(volume);
        context.change(List.of(create));
      }
    }
    for (LocalVolume volume : volumes) {
      if (volume.claimUid().isEmpty() || awaitClaim(volume, "Bound")) {
        context.change(
            List.of(
                setPolicy(volume, volume.object().path("spec").path(POLICY).asString("Retain"))));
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
  private boolean awaitClaim(LocalVolume volume, String phase) throws InterruptedException {
    if (volume.claimUid().isEmpty() && phase.equals("Lost")) {
      return false;
    }
    return Wait.upTo(TIMEOUT)
        .every(PAUSE)
        .<Boolean>until(() -> {
          Optional<JsonNode> claim = claim(volume);
          String current = claim.map(found -> Fields.text(found, "/status/phase")).orElse(phase);
          if (current.equals("Lost") && phase.equals("Bound")) {
            wakeController(volume, claim.orElseThrow());
          }
          return current.equals(phase) ? Wait.done(claim.isPresent()) : Wait.pending(current);
        })
        .orThrow(current ->
            new Failure.Failed(
                VolumeError.VOLUME_TRANSFER_FAILED,
                volume.claim(),
                "the claim is still %s instead of %s".formatted(current, phase),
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
    ObjectNode patch = JsonMapper.shared().createObjectNode();
    patch.putObject("spec").put(POLICY, policy);
    return ApiRequest.merge(path(volume), patch);
  }

  private static String path(LocalVolume volume) {
    return ApiKind.PERSISTENT_VOLUME.path("", volume.name());
  }
}
