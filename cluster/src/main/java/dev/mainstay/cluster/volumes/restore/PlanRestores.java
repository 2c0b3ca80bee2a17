package dev.mainstay.cluster.volumes.restore;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.volumes.ClaimName;
import dev.mainstay.cluster.volumes.ClusterVolumes;
import dev.mainstay.cluster.volumes.PersistentVolumes;
import dev.mainstay.cluster.volumes.Transfer;
import dev.mainstay.cluster.volumes.VolumeContext;
import dev.mainstay.cluster.volumes.VolumeError;
import dev.mainstay.cluster.volumes.VolumePlan;
import dev.mainstay.cluster.volumes.backup.BackupHistory;
import dev.mainstay.cluster.volumes.backup.VolumeBackups;
import dev.mainstay.cluster.volumes.placement.ChooseTarget;
import dev.mainstay.cluster.volumes.transfer.ClaimPods;
import dev.mainstay.controller.volumes.Backup;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.controller.volumes.Snapshot;
import dev.mainstay.engine.Disruption;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** Mutable: observes the cluster and the bucket, and plans a restore. */
public final class PlanRestores {
  private final VolumeContext context;
  private final RestoreRequest request;
  private final Duration timeout;
  private final VolumeBackups backups;
  private final ClusterVolumes volumes;
  private final List<Message> notes = new ArrayList<>();

  /** {@code timeout} is the limit of each wait for pods. */
  public PlanRestores(VolumeContext context, RestoreRequest request, Duration timeout) {
    this.context = context;
    this.request = request;
    this.timeout = timeout;
    this.backups = new VolumeBackups(context);
    this.volumes = context.volumes();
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
    Set<Transfer> begun = new LinkedHashSet<>();
    Map<List<String>, List<Transfer.Item>> byNode = new LinkedHashMap<>();
    for (ClaimName from : request.claims().isEmpty() ? allClaims() : request.claims()) {
      ClaimName to = request.as().orElse(from);
      Optional<Transfer> open = volumes.unfinished(to);
      if (open.isPresent()) {
        begun.add(resumable(open.get(), from, target));
        continue;
      }
      if (hasKeptCopy(to)) {
        continue;
      }
      BackupHistory all = backups.history(from);
      if (request.claims().isEmpty() && isLeftOut(from, all.backups())) {
        continue;
      }
      Snapshot snapshot = ChooseSnapshot.of(from, all, request.backup());
      Transfer.Item item = item(from, to, snapshot);
      String node = item.old().node();
      byNode
          .computeIfAbsent(
              List.of(node, node.isEmpty() ? snapshot.tag(Snapshot.NODE) : node),
              _ -> new ArrayList<>())
          .add(item);
    }
    List<VolumePlan.Part> parts = new ArrayList<>(begun.stream().map(this::part).toList());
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
    VolumePlan plan = VolumePlan.of("volumes/restore", "restore volumes", parts);
    return new VolumePlan(plan.plan(), notes);
  }

  private List<ClaimName> allClaims() {
    return volumes.claims().keySet().stream()
        .filter(claim ->
            volumes.find(claim).isPresent()
                || volumes.unfinished(claim).isPresent()
                || lacksVolume(claim))
        .sorted(Comparator.comparing(ClaimName::toString))
        .toList();
  }

  /** Whether {@code claim} exists, belongs to the add-on, and is pending or lost. */
  private boolean lacksVolume(ClaimName name) {
    JsonNode claim = volumes.claims().getOrDefault(name, MissingNode.getInstance());
    return Fields.text(storageClass(Fields.text(claim, "/spec/storageClassName")), "/provisioner")
            .equals(LocalVolume.PROVISIONER)
        && volumes.object(Fields.text(claim, "/spec/volumeName")).isEmpty();
  }

  private JsonNode storageClass(String name) {
    return volumes.classes().getOrDefault(name, MissingNode.getInstance());
  }

  /** An undo reaches only one earlier copy. This also lets {@code --all} resume. */
  private boolean hasKeptCopy(ClaimName claim) {
    boolean isKept =
        volumes.copies(claim).stream().anyMatch(copy -> copy.stage() == Transfer.Stage.KEPT);
    if (isKept && !request.claims().isEmpty()) {
      throw new Failure.Refused(
          VolumeError.VOLUME_COPY_KEPT,
          claim.toString(),
          "it still has the copy that an earlier restore has kept",
          Message.of(
              "Nothing was changed. Delete that copy with %s. To keep it instead of the current"
                  + " data, run %s first.",
              mainstay("volumes discard " + claim), mainstay("volumes undo " + claim)));
    }
    if (isKept) {
      notes.add(
          Message.of(
              "%s is left out, because it still has the copy that an earlier restore has kept.",
              claim));
    }
    return isKept;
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

  private Transfer resumable(Transfer open, ClaimName from, String target)
      throws InterruptedException {
    String id =
        request.backup().isEmpty()
            ? ""
            : ChooseSnapshot.of(from, backups.history(from), request.backup()).id();
    boolean isSame =
        open.kind() == Transfer.Kind.RESTORE
            && List.of("", open.target()).contains(target)
            && open.items().stream()
                .flatMap(item -> item.origin().stream())
                .anyMatch(origin ->
                    origin.claim().equals(from.toString()) && origin.backup().id().startsWith(id));
    if (!isSame) {
      throw open.refusal(context.spec());
    }
    return open;
  }

  private Transfer.Item item(ClaimName from, ClaimName to, Snapshot snapshot)
      throws InterruptedException {
    Backup backup = snapshot.backup().orElseThrow();
    JsonNode claim = volumes.claims().getOrDefault(to, MissingNode.getInstance());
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
    JsonNode volume =
        claim.isMissingNode() || lacksVolume(to)
            ? newVolume(to, claim, snapshot)
            : volumes.require(to).local().object();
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

  private JsonNode newVolume(ClaimName to, JsonNode claim, Snapshot snapshot)
      throws InterruptedException {
    Optional<LocalVolume> reserved =
        volumes.objects().stream()
            .map(LocalVolume::new)
            .filter(one -> one.claimUid().isEmpty() && ClaimName.of(one).equals(to))
            .findFirst();
    if (reserved.isPresent()) {
      return LocalVolume.of(reserved.get().object())
          .orElseGet(() -> volumes.require(to).local())
          .object();
    }
    if (request.as().isPresent()
        && context.find("/api/v1/namespaces/" + to.namespace()).isEmpty()) {
      throw new Failure.Usage(
          VolumeError.VOLUME_NOT_FOUND,
          "the namespace " + to.namespace() + " does not exist",
          "Create it first.");
    }
    if (claim.isMissingNode() && request.as().isEmpty()) {
      notes.add(
          Message.of(
              "%s does not exist. It binds to the restored volume when your application creates"
                  + " it.",
              to));
    }
    String className =
        claim.at("/spec/storageClassName").asString(snapshot.tag(Snapshot.STORAGE_CLASS));
    return PersistentVolumes.forClaim(
        to, claim, snapshot, storageClass(className).path("reclaimPolicy").asString("Retain"));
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
    ClaimPods pods = new ClaimPods(context, transfer);
    pods.requireRestartable();
    pods.awaitEvictable(Duration.ZERO, _ -> {});
    return transfer;
  }

  private VolumePlan.Part part(Transfer transfer) {
    List<String> phrases = new ArrayList<>();
    for (Transfer.Item item : transfer.items()) {
      Transfer.Origin origin = item.origin().orElseThrow();
      phrases.add(
          item.claim()
              + " from the backup "
              + ChooseSnapshot.describe(origin.backup())
              + (origin.claim().equals(item.claim().toString()) ? "" : " of " + origin.claim()));
      if (origin.backup().kind() == Backup.Kind.LIVE) {
        notes.add(
            Message.of(
                "The files of %s changed during that backup. A database may not be able to use"
                    + " them.",
                origin.claim()));
      }
    }
    boolean keeps =
        !transfer.oldDirectories().isEmpty() && context.node(transfer.source()).isPresent();
    if (keeps) {
      notes.add(
          Message.of(
              "The current data stays on %s. Return to it with %s, or delete it with %s.",
              context.shortName(transfer.source()),
              mainstay("volumes undo " + transfer.claims().getFirst()),
              mainstay("volumes discard " + transfer.claims().getFirst())));
    }
    return new VolumePlan.Part(
        context.shortName(transfer.target()),
        "restore "
            + String.join(", ", phrases)
            + (transfer.oldDirectories().isEmpty() ? "" : ", and restart its pods"),
        "",
        transfer.oldDirectories().isEmpty() ? Disruption.NONE : Disruption.NODE,
        new RestoreVolumes(transfer, timeout));
  }
}
