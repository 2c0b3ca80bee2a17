package dev.mainstay.features.volumes.status;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.remote.QueryError;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.Disk;
import dev.mainstay.features.volumes.Volume;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.backup.BackupHealth;
import dev.mainstay.features.volumes.backup.BackupInfo;
import dev.mainstay.features.volumes.copies.Copy;
import dev.mainstay.features.volumes.copies.Inventory;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The result of {@code volumes list}.
 *
 * @param volumes sorted by claim, including those of unfinished transfers and of kept copies
 */
public record VolumeList(List<Entry> volumes, List<Problem> problems) {
  /**
   * One claim.
   *
   * @param node the short name; empty if the claim has no volume
   * @param capacity what the claim has requested, which nothing enforces
   * @param bytes the disk usage; empty if it was not measured
   * @param policy {@code wait}, {@code discard} or {@code restore}
   * @param backups the state of its backups, as {@link BackupHealth#word} returns it
   * @param isOverdue whether its backup is old, even if it is also failing
   * @param transfer the kind of an unfinished transfer, such as {@code move}; empty if there is
   *     none
   * @param copies its unused directories, oldest first
   */
  public record Entry(
      String claim,
      String node,
      String path,
      String capacity,
      Optional<Long> bytes,
      String policy,
      String backups,
      boolean isOverdue,
      Optional<BackupInfo> lastBackup,
      String transfer,
      List<CopyInfo> copies) {}

  /**
   * A directory that no volume uses.
   *
   * @param id what {@code --copy} takes
   * @param kind {@code kept}, {@code deleted}, {@code unnamed}, {@code foreign}, {@code incomplete}
   *     or {@code leftover}
   * @param origin a phrase that {@code time} completes, such as {@code replaced by a restore}
   * @param bytes empty if it was not measured
   */
  public record CopyInfo(
      String id,
      String node,
      String path,
      String kind,
      String origin,
      Instant time,
      Optional<Long> bytes) {}

  /** The nodes also add up the files of the {@code measured} claims. That can be slow. */
  public static VolumeList query(VolumeContext context, Predicate<ClaimName> measured)
      throws InterruptedException {
    Inventory inventory = Inventory.query(context);
    ClusterVolumes all = inventory.volumes();
    VolumeHealth health = new VolumeHealth(context);
    BackupHealth backups = new BackupHealth(context);
    List<LocalVolume> present =
        all.local().stream()
            .filter(volume ->
                measured.test(ClaimName.of(volume)) && inventory.directory(volume).isPresent())
            .toList();
    Map<LocalVolume, Long> sizes =
        Disk.measure(context, present, LocalVolume::node, LocalVolume::path, Disk.WHOLE);
    Map<Copy, Long> copySizes =
        Copy.measure(
            context,
            inventory.copies().stream().filter(copy -> measured.test(copy.claim())).toList());
    List<Entry> entries = new ArrayList<>();
    for (ClaimName claim :
        Stream.of(
                all.bound().stream().map(Volume::claim),
                all.local().stream()
                    .filter(one -> one.claimUid().isEmpty() && !one.claimName().isEmpty())
                    .map(ClaimName::of),
                all.transfers().stream()
                    .filter(one -> !one.hasFinished())
                    .flatMap(one -> one.claims().stream()),
                inventory.copies().stream().map(Copy::claim))
            .flatMap(claims -> claims)
            .distinct()
            .toList()) {
      Optional<Volume> volume = all.find(claim);
      Optional<LocalVolume> local = all.boundOrReserved(claim);
      entries.add(
          new Entry(
              claim.toString(),
              local.map(one -> context.shortName(one.node())).orElse(""),
              local.map(LocalVolume::path).orElse(""),
              local.map(LocalVolume::capacity).orElse(""),
              local.map(sizes::get),
              volume.map(one -> one.policy().word()).orElse("wait"),
              volume.map(backups::word).orElse("off"),
              volume.filter(backups::isOverdue).isPresent(),
              volume.flatMap(Volume::lastBackup).map(backup -> BackupInfo.of(claim, backup)),
              all.unfinished(claim).map(one -> one.kind().word()).orElse(""),
              inventory.copies(claim).stream()
                  .map(copy ->
                      new CopyInfo(
                          copy.id(),
                          context.shortName(copy.node()),
                          copy.location(),
                          copy.kind().word(),
                          copy.origin(),
                          copy.time(),
                          Optional.ofNullable(copySizes.get(copy))))
                  .toList()));
    }
    entries.sort(Comparator.comparing(Entry::claim));
    List<Problem> problems = new ArrayList<>(new DiskHealth(context, inventory).problems());
    problems.addAll(health.problems(all));
    inventory.unknown().stream()
        .sorted()
        .filter(node -> !inventory.unreadable().contains(node))
        .forEach(node ->
            problems.add(
                Problem.warning(
                    QueryError.OBSERVATION_FAILED,
                    context.shortName(node),
                    "does not respond, so the list may lack copies that it has",
                    Message.of("Run %s to find the cause.", mainstay("status")))));
    return new VolumeList(entries, problems);
  }
}
