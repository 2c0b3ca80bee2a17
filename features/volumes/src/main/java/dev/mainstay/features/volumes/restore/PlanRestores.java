package dev.mainstay.features.volumes.restore;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.controller.volumes.Backup;
import dev.mainstay.controller.volumes.Snapshot;
import dev.mainstay.engine.Disruption;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.PersistentVolumes;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.Volume;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.features.volumes.VolumePlan;
import dev.mainstay.features.volumes.backup.BackupHistory;
import dev.mainstay.features.volumes.backup.VolumeBackups;
import dev.mainstay.features.volumes.copies.Copy;
import dev.mainstay.features.volumes.copies.Inventory;
import dev.mainstay.features.volumes.placement.ChooseTarget;
import dev.mainstay.features.volumes.transfer.BindCopies;
import dev.mainstay.features.volumes.transfer.CancelTransfer;
import dev.mainstay.features.volumes.transfer.ClaimPods;
import dev.mainstay.features.volumes.transfer.Rebind;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.file.VolumeBackupKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** Mutable: observes the cluster and the bucket, and plans a restore. */
public final class PlanRestores {
  private final VolumeContext context;
  private final RestoreRequest request;
  private final Duration timeout;
  private final Inventory inventory;
  private final RestoreCopies local;
  private final List<Loss> losses = new ArrayList<>();
  private final ClusterVolumes volumes;
  private final List<Message> notes = new ArrayList<>();

  /** {@code timeout} is the limit of each wait for pods. */
  public PlanRestores(VolumeContext context, RestoreRequest request, Duration timeout)
      throws InterruptedException {
    this.context = context;
    this.request = request;
    this.timeout = timeout;
    this.inventory = Inventory.query(context);
    this.volumes = inventory.volumes();
    this.local = new RestoreCopies(context, inventory, timeout);
  }

  /**
   * Claims that shared a node stay together, because a pod that does not exist yet may need them
   * all.
   */
  public VolumePlan plan() throws InterruptedException {
    String target =
        request.node().isEmpty()
            ? ""
            : context.spec().kubernetesName(context.require(request.node())).value();
    Map<Transfer, VolumePlan.Part> begun = new LinkedHashMap<>();
    List<Copy> copies = new ArrayList<>();
    Map<List<String>, List<Transfer.Item>> byNode = new LinkedHashMap<>();
    for (ClaimName from : request.claims().isEmpty() ? allClaims() : request.claims()) {
      ClaimName to = request.as().orElse(from);
      Optional<Transfer> open = volumes.unfinished(to);
      if (open.isPresent() && resumes(open.get(), from, target)) {
        begun.put(
            open.get(),
            open.get().usesCopies()
                ? new BindCopies(open.get(), timeout).part(context, List.of())
                : part(open.get()));
        continue;
      }
      open.ifPresent(failed -> begun.put(failed, cancel(failed)));
      Optional<Copy> copy = copy(from);
      copy.ifPresent(copies::add);
      if (copy.isPresent() || (request.claims().isEmpty() && wasRestored(to))) {
        continue;
      }
      BackupHistory all = backups(from);
      if (request.claims().isEmpty() && isLeftOut(from, all.backups())) {
        continue;
      }
      Snapshot snapshot = choose(from, all);
      Transfer.Item item = item(from, to, snapshot);
      String node = item.old().node();
      byNode
          .computeIfAbsent(
              List.of(node, node.isEmpty() ? snapshot.tag(Snapshot.NODE) : node),
              _ -> new ArrayList<>())
          .add(item);
    }
    List<VolumePlan.Part> parts = new ArrayList<>(begun.values());
    parts.addAll(local.parts(copies));
    ChooseTarget targets = new ChooseTarget(context, volumes);
    for (Map.Entry<List<String>, List<Transfer.Item>> group : byNode.entrySet()) {
      parts.add(
          part(
              place(
                  group.getValue(),
                  targets,
                  target.isEmpty()
                      ? targets.candidates(group.getKey().getLast())
                      : List.of(target))));
    }
    return VolumePlan.of("volumes/restore", "restore volumes", parts).with(notes, losses);
  }

  /** The directory on a node that is to be used instead of a backup. */
  private Optional<Copy> copy(ClaimName claim) throws InterruptedException {
    Optional<Copy> copy =
        request.copy().isEmpty()
            ? local.latest(claim)
            : Optional.of(inventory.require(claim, request.copy()));
    if (request.copy().isEmpty()
        && (request.needsBucket() || (copy.isPresent() && hasNewerBackup(copy.get())))) {
      copy.ifPresent(other -> notes.add(offer(other)));
      return Optional.empty();
    }
    if (copy.isPresent() && !volumes.claims().containsKey(claim)) {
      notes.add(waitsForClaim(claim));
    }
    if (copy.isEmpty() && VolumeBackupKeys.of(context.spec()).isEmpty()) {
      throw new Failure.Usage(
          VolumeError.VOLUME_BACKUP_SETTINGS_INVALID,
          "no node has a deleted directory of "
              + claim
              + ", and the cluster file has no key `volumes.backup`",
          Message.of(
              "Run %s to see the volumes and their copies. To use a copy, name it with `--copy"
                  + " ID`.",
              mainstay("volumes list")));
    }
    return copy;
  }

  private Message offer(Copy copy) {
    return Message.of(
        "There is also %s. To use it instead, run %s.",
        copy.describe(context),
        mainstay("volumes restore " + copy.claim() + " --copy " + copy.id()));
  }

  /** If no backup is the clear choice, a directory on a node may have what the person wants. */
  private Snapshot choose(ClaimName claim, BackupHistory all) {
    try {
      return ChooseSnapshot.of(claim, all, request.backup());
    } catch (Failure failure) {
      Copy copy =
          inventory.copies(claim).stream()
              .filter(one -> one.id().equals(request.backup()))
              .findFirst()
              .or(() -> local.latest(claim))
              .orElseThrow(() -> failure);
      Message advice = Message.join(" ", List.of(failure.remedy(), offer(copy)));
      throw failure instanceof Failure.Usage
          ? new Failure.Usage(failure.code(), failure.what(), advice)
          : new Failure.Refused(failure.code(), failure.host(), failure.what(), advice);
    }
  }

  /** A later claim of the same name may have been lost too. A copy needs no working bucket. */
  private boolean hasNewerBackup(Copy copy) throws InterruptedException {
    if (volumes.find(copy.claim()).flatMap(Volume::lastBackup).isPresent()) {
      return true;
    }
    if (copy.kind() != Copy.Kind.DELETED || VolumeBackupKeys.of(context.spec()).isEmpty()) {
      return false;
    }
    try {
      BackupHistory all = backups(copy.claim());
      return all.backups().stream()
          .anyMatch(one -> all.isOwn(one) && one.time().isAfter(copy.time()));
    } catch (Failure.Failed | Failure.Unreachable unknown) {
      notes.add(
          Message.of(
              "%s may have a newer backup, because its backups could not be listed: %s",
              copy.claim(), unknown.what()));
      return false;
    }
  }

  private static Message waitsForClaim(ClaimName claim) {
    return Message.of(
        "%s does not exist. It binds to the restored volume when your application creates it.",
        claim);
  }

  private BackupHistory backups(ClaimName claim) throws InterruptedException {
    return new VolumeBackups(context).history(claim);
  }

  /** Another restore replaces one that failed before it stopped any pod. */
  private VolumePlan.Part cancel(Transfer open) {
    if (open.kind() != Transfer.Kind.RESTORE || open.stage() != Transfer.Stage.COPYING) {
      throw open.refusal(context.spec());
    }
    return new CancelTransfer(open).part(context);
  }

  private List<ClaimName> allClaims() {
    return volumes.claims().keySet().stream()
        .filter(claim ->
            volumes.find(claim).isPresent()
                || volumes.unfinished(claim).isPresent()
                || volumes.lacksVolume(claim))
        .sorted(Comparator.comparing(ClaimName::toString))
        .toList();
  }

  /** This lets {@code --all} resume, and keeps it from replacing the writes since its last run. */
  private boolean wasRestored(ClaimName claim) {
    boolean isKept =
        inventory.copies(claim).stream().anyMatch(copy -> copy.kind() == Copy.Kind.KEPT);
    boolean isRecent =
        volumes
            .find(claim)
            .flatMap(volume -> inventory.directory(volume.local()))
            .filter(directory ->
                directory.recorded("filled").equals(Transfer.Kind.RESTORE.word())
                    && directory.since().plus(Duration.ofDays(1)).isAfter(context.now()))
            .isPresent();
    if (isKept || isRecent) {
      notes.add(
          Message.of(
              "%s is left out, because %s. To restore it, name it.",
              claim,
              isKept
                  ? "it still has the copy that an earlier restore has kept"
                  : "it was restored within the last day"));
    }
    return isKept || isRecent;
  }

  private boolean isLeftOut(ClaimName claim, List<Snapshot> all) {
    List<Snapshot> matches = all.stream().filter(ChooseSnapshot.filter(request.backup())).toList();
    if (matches.isEmpty()) {
      notes.add(Message.of("%s is left out, because it has no backup.", claim));
    } else if (isDump(matches.getLast())) {
      notes.add(
          Message.of(
              "%s is left out, because its backup is a dump. Restore that with `--as`, and import"
                  + " it.",
              claim));
    }
    return matches.isEmpty() || isDump(matches.getLast());
  }

  private static boolean isDump(Snapshot snapshot) {
    return snapshot.backup().orElseThrow().kind() == Backup.Kind.DUMP;
  }

  private boolean resumes(Transfer open, ClaimName from, String target)
      throws InterruptedException {
    if (open.kind() != Transfer.Kind.RESTORE || !List.of("", open.target()).contains(target)) {
      return false;
    }
    if (open.usesCopies()) {
      return request.backup().isEmpty()
          && request.as().isEmpty()
          && open.newDirectories().stream()
              .anyMatch(path ->
                  List.of("", Transfer.copyId(open.target(), path)).contains(request.copy()));
    }
    String id =
        request.backup().isEmpty()
            ? ""
            : ChooseSnapshot.of(from, backups(from), request.backup()).id();
    return request.copy().isEmpty()
        && open.items().stream()
            .flatMap(item -> item.origin().stream())
            .anyMatch(origin ->
                origin.claim().equals(from.toString()) && origin.backup().id().startsWith(id));
  }

  private Transfer.Item item(ClaimName from, ClaimName to, Snapshot snapshot)
      throws InterruptedException {
    Backup backup = snapshot.backup().orElseThrow();
    JsonNode claim = volumes.claim(to);
    if (isDump(snapshot) && (from.equals(to) || !claim.isMissingNode())) {
      throw new Failure.Refused(
          VolumeError.VOLUME_BACKUP_MISSING,
          from.toString(),
          "the backup "
              + backup.shortId()
              + " is a dump, so it cannot replace the files of a volume",
          Message.of(
              "Run %s, and import the file `dump` from that new claim.",
              mainstay("volumes restore " + from + " --as " + from + "-dump")));
    }
    JsonNode volume = volumes.volumeFor(to, PersistentVolumes.Properties.of(snapshot));
    if (request.as().isPresent()
        && context.find("/api/v1/namespaces/" + to.namespace()).isEmpty()) {
      throw new Failure.Usage(
          VolumeError.VOLUME_NOT_FOUND,
          "the namespace " + to.namespace() + " does not exist",
          "Create it first.");
    }
    if (claim.isMissingNode() && request.as().isEmpty()) {
      notes.add(waitsForClaim(to));
    }

    return new Transfer.Item(
        PersistentVolumes.withLastBackup(volume, Optional.of(backup).filter(_ -> from.equals(to))),
        "",
        "",
        Optional.of(
            new Transfer.Origin(
                from.toString(),
                backup,
                snapshot.path(),
                claim.isMissingNode() && request.as().isPresent())));
  }

  private Transfer place(List<Transfer.Item> items, ChooseTarget targets, List<String> candidates)
      throws InterruptedException {
    ChooseTarget.Need need =
        new ChooseTarget.Need(
            items.stream().map(Transfer.Item::claim).toList(),
            items.getFirst().old().node(),
            RestoreVolumes.bytes(items),
            List.of());
    Transfer transfer =
        Transfer.of(
            Transfer.Kind.RESTORE,
            targets.choose(need, candidates),
            targets.parent(),
            items,
            context.now());
    new Rebind(context).requireClaimsAdmitted(transfer);
    ClaimPods pods = new ClaimPods(context, transfer);
    pods.requireRestartable();
    pods.awaitEvictable(Duration.ZERO, _ -> {});
    return transfer;
  }

  private VolumePlan.Part part(Transfer transfer) {
    List<String> phrases = new ArrayList<>();
    for (Transfer.Item item : transfer.items()) {
      Transfer.Origin origin = item.origin().orElseThrow();
      boolean isOther = !origin.claim().equals(item.claim().toString());
      if (isOther && !item.old().path().isEmpty()) {
        losses.add(
            Loss.of(
                item.claim().toString(),
                "the current data of the existing claim "
                    + item.claim()
                    + ", which stays only as a copy"));
      }
      phrases.add(
          (isOther ? (item.createsClaim() ? "the new claim " : "the existing claim ") : "")
              + item.claim()
              + " from the backup "
              + ChooseSnapshot.describe(origin.backup())
              + (isOther ? " of " + origin.claim() : ""));
      notes.add(
          Message.of(
              "%s gets the backup %s on %s.",
              item.claim(),
              ChooseSnapshot.describe(origin.backup()),
              context.shortName(transfer.target())));
      if (origin.backup().kind() == Backup.Kind.LIVE) {
        notes.add(
            Message.of(
                "The files of %s changed during that backup. A database may not be able to use"
                    + " them.",
                origin.claim()));
      }
      if (!item.old().path().isEmpty() && context.node(transfer.source()).isPresent()) {
        notes.add(fateOfCurrentData(item));
      }
    }
    return new VolumePlan.Part(
        context.shortName(transfer.target()),
        "restore "
            + String.join(", ", phrases)
            + (transfer.oldDirectories().isEmpty() ? "" : ", and restart its pods"),
        transfer.oldDirectories().isEmpty() ? Disruption.NONE : Disruption.NODE,
        new RestoreVolumes(transfer, timeout));
  }

  private Message fateOfCurrentData(Transfer.Item item) {
    String node = context.shortName(item.old().node());
    return inventory.isMissing(item.old())
        ? Message.of(
            "The directory of %s is missing on %s. If it returns, %s shows it as a copy.",
            item.claim(), node, mainstay("volumes list"))
        : Message.of(
            "The current data of %s stays on %s. Return to it with %s, or delete it with %s.",
            item.claim(),
            node,
            mainstay("volumes undo " + item.claim()),
            mainstay(
                "volumes discard "
                    + item.claim()
                    + " --copy "
                    + Transfer.copyId(item.old().node(), item.old().path())));
  }
}
