package dev.mainstay.features.volumes.transfer;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.nodes.data.Pods;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.engine.Disruption;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.Sizes;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.features.volumes.VolumePlan;
import dev.mainstay.features.volumes.copies.Copy;
import dev.mainstay.features.volumes.copies.Inventory;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans {@code volumes undo} and {@code volumes discard}, which choose between the copies of one
 * claim. Only an undo also changes other claims, and only those of the same pods.
 */
public record ChooseCopy(VolumeContext context, Duration timeout) {
  /** Returns {@code claim} to the data that it had before its last transfer. */
  public VolumePlan undo(ClaimName claim) throws InterruptedException {
    Inventory inventory = Inventory.query(context);
    Optional<Transfer> open = inventory.volumes().unfinished(claim);
    return VolumePlan.of(
        "volumes/undo",
        "return to the earlier data",
        open.isPresent()
            ? undoUnfinished(claim, open.get())
            : List.of(returnToKept(claim, inventory)));
  }

  private List<VolumePlan.Part> undoUnfinished(ClaimName claim, Transfer open)
      throws InterruptedException {
    if (open.kind() == Transfer.Kind.UNDO) {
      return List.of(new BindCopies(open, timeout).part(context, List.of()));
    }
    boolean hasSwitched = new Rebind(context).hasSwitched(open);
    if (open.kind() == Transfer.Kind.FOLLOW || (hasSwitched && open.kind().followsLoss())) {
      throw open.refusal(context.spec());
    }
    if (!hasSwitched) {
      return List.of(new CancelTransfer(open).part(context));
    }
    List<ClaimName> group = withSamePods(claim, open.claims());
    Transfer back =
        open.only(item -> group.contains(item.claim()) && !item.old().path().isEmpty()).reversed();
    if (back.items().isEmpty()) {
      return List.of(settle(open, "; it had no earlier data"));
    }
    return List.of(
        settle(open, ""),
        new BindCopies(
                Transfer.toExisting(Transfer.Kind.UNDO, back.target(), back.items(), context.now()),
                timeout)
            .checked(context)
            .part(context, List.of()));
  }

  private VolumePlan.Part settle(Transfer open, String remark) {
    return new VolumePlan.Part(
        context.shortName(open.target()),
        "end " + open.describe() + remark,
        Disruption.NONE,
        new SettleTransfer(open));
  }

  private VolumePlan.Part returnToKept(ClaimName claim, Inventory inventory)
      throws InterruptedException {
    Copy last =
        inventory.copies(claim).reversed().stream()
            .filter(copy -> copy.kind() == Copy.Kind.KEPT)
            .findFirst()
            .orElseThrow(() ->
                new Failure.Usage(
                    VolumeError.VOLUME_NOT_FOUND,
                    claim + " has no unfinished transfer and no kept copy",
                    Message.of("Run %s to see the volumes.", mainstay("volumes list"))));
    List<Copy> siblings =
        inventory.copies().stream()
            .filter(copy ->
                copy.kind() == Copy.Kind.KEPT
                    && copy.node().equals(last.node())
                    && copy.transfer().equals(last.transfer()))
            .toList();
    List<ClaimName> group =
        withSamePods(claim, siblings.stream().map(Copy::claim).distinct().toList());
    List<Copy> copies = siblings.stream().filter(copy -> group.contains(copy.claim())).toList();
    List<Transfer.Item> items = new ArrayList<>();
    for (Copy copy : copies) {
      Failure.throwIfPresent(
          inventory.volumes().unfinished(copy.claim()).map(open -> open.refusal(context.spec())));
      items.add(
          Transfer.Item.of(
              inventory.volumes().require(copy.claim()).local().object(), copy.path()));
    }
    return new BindCopies(
            Transfer.toExisting(Transfer.Kind.UNDO, last.node(), items, context.now()), timeout)
        .checked(context)
        .part(context, copies);
  }

  /** Those of {@code claims} that pods connect with {@code claim}. */
  private List<ClaimName> withSamePods(ClaimName claim, List<ClaimName> claims) {
    return Pods.groups(
            claims,
            context.lists().items(ApiRequest.get(ApiKind.POD.path(claim.namespace())), Pod.class))
        .stream()
        .filter(group -> group.contains(claim))
        .findFirst()
        .orElseThrow();
  }

  /** Deletes the copy {@code id} of {@code claim}, or all copies of its data if that is empty. */
  public VolumePlan discard(ClaimName claim, String id) throws InterruptedException {
    Inventory inventory = Inventory.query(context);
    Optional<Transfer> open = inventory.volumes().unfinished(claim);
    List<Copy> copies =
        new ArrayList<>(
            id.isEmpty() ? inventory.copies(claim) : List.of(inventory.require(claim, id)));
    List<VolumePlan.Part> parts = new ArrayList<>();
    if (open.isPresent()) {
      boolean hasSwitched = new Rebind(context).hasSwitched(open.get());
      if (open.get().kind().isAutomatic()
          || !id.isEmpty()
          || (hasSwitched && open.get().stage() == Transfer.Stage.SWITCHING)) {
        throw open.get().refusal(context.spec());
      }
      parts.add(
          hasSwitched ? settle(open.get(), "") : new CancelTransfer(open.get()).part(context));
      if (hasSwitched) {
        open.get().only(item -> item.claim().equals(claim)).oldDirectories().stream()
            .filter(path -> copies.stream().noneMatch(copy -> copy.path().equals(path)))
            .map(path -> Copy.of(claim, path, open.get().at(Transfer.Stage.KEPT), Optional.empty()))
            .toList()
            .forEach(copies::add);
      }
    } else if (copies.isEmpty()) {
      inventory.volumes().require(claim);
    }
    List<Message> notes = List.of();
    if (id.isEmpty() && !copies.isEmpty()) {
      requireCurrentData(claim, inventory);
      List<Copy> spared = ofEarlierClaims(claim, inventory);
      copies.removeAll(spared);
      if (copies.isEmpty() && parts.isEmpty()) {
        throw new Failure.Refused(
            VolumeError.VOLUME_COPY_KEPT,
            claim.toString(),
            "nothing was deleted, because its only copies are from an earlier claim with that name",
            howToDelete(spared.getFirst()));
      }
      notes =
          spared.stream()
              .map(copy ->
                  Message.of("Mainstay keeps %s. %s", copy.describe(context), howToDelete(copy)))
              .toList();
    }
    Map<Copy, Long> sizes = Copy.measure(context, copies);
    for (Copy copy : copies) {
      parts.add(
          new VolumePlan.Part(
              context.shortName(copy.node()),
              (context.node(copy.node()).isPresent()
                      ? "delete %s"
                      : "forget %s, because its node has left the cluster")
                  .formatted(copy.describe(context)),
              sizes(List.of(copy), sizes),
              Disruption.NONE,
              new DiscardCopy(copy)));
    }
    return VolumePlan.of("volumes/discard", "delete the unused copies", parts)
        .with(notes, List.of());
  }

  /** The present volume does not continue their data, so each may be the last copy of it. */
  private static List<Copy> ofEarlierClaims(ClaimName claim, Inventory inventory) {
    return inventory.volumes().boundOrReserved(claim).isEmpty()
        ? List.of()
        : inventory.copies(claim).stream()
            .filter(copy ->
                List.of(Copy.Kind.DELETED, Copy.Kind.UNNAMED, Copy.Kind.FOREIGN)
                    .contains(copy.kind()))
            .toList();
  }

  private static Message howToDelete(Copy copy) {
    return Message.of(
        "To delete it, run %s.",
        mainstay("volumes discard " + copy.claim() + " --copy " + copy.id()));
  }

  /** Otherwise one of the copies may be the only one with the data. */
  private void requireCurrentData(ClaimName claim, Inventory inventory) {
    ClusterVolumes volumes = inventory.volumes();
    boolean isInDoubt =
        volumes
            .boundOrReserved(claim)
            .map(volume ->
                inventory.directory(volume).isEmpty() || inventory.successor(volume).isPresent())
            .orElseGet(
                () -> volumes.claims().containsKey(claim) || volumes.unfinished(claim).isPresent());
    if (isInDoubt) {
      throw new Failure.Refused(
          VolumeError.VOLUME_COPY_KEPT,
          claim.toString(),
          "its copies were not deleted, because its own directory is missing, unreachable or older"
              + " than a copy",
          Message.of(
              "Run %s to find the cause. To delete a copy all the same, name it with `--copy ID`.",
              mainstay("volumes list")));
    }
  }

  static String sizes(List<Copy> copies, Map<Copy, Long> sizes) {
    return copies.stream()
        .flatMap(copy ->
            Stream.ofNullable(sizes.get(copy))
                .map(bytes -> "The copy %s has %s.".formatted(copy.id(), Sizes.text(bytes))))
        .collect(Collectors.joining(" "));
  }
}
