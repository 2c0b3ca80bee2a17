package dev.mainstay.cluster.volumes.status;

import dev.mainstay.cluster.volumes.ClaimName;
import dev.mainstay.cluster.volumes.ClusterVolumes;
import dev.mainstay.cluster.volumes.Disk;
import dev.mainstay.cluster.volumes.Volume;
import dev.mainstay.cluster.volumes.VolumeContext;
import dev.mainstay.cluster.volumes.backup.BackupHealth;
import dev.mainstay.cluster.volumes.backup.BackupInfo;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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
   * @param backups {@code off}, {@code none}, {@code ok}, {@code old} or {@code failing}
   * @param isOverdue whether its backup is old, even if it is also failing
   * @param transfer the kind of an unfinished transfer, such as {@code move}; empty if there is
   *     none
   * @param copies its unused directories, each as {@code NODE:PATH}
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
      List<String> copies) {}

  /** With {@code measures}, each node also adds up the files of its volumes. That can be slow. */
  public static VolumeList query(VolumeContext context, boolean measures)
      throws InterruptedException {
    ClusterVolumes all = context.volumes();
    VolumeHealth health = new VolumeHealth(context);
    BackupHealth backups = new BackupHealth(context);
    Map<ClaimName, Long> sizes = new HashMap<>();
    if (measures) {
      FanOut.map(
              all.bound().stream().collect(Collectors.groupingBy(Volume::node)).values(),
              ofNode -> measure(context, ofNode))
          .forEach(sizes::putAll);
    }
    List<Entry> entries = new ArrayList<>();
    for (ClaimName claim :
        Stream.concat(
                all.bound().stream().map(Volume::claim),
                all.transfers().stream().flatMap(one -> one.claims().stream()))
            .distinct()
            .toList()) {
      Optional<Volume> volume = all.find(claim);
      entries.add(
          new Entry(
              claim.toString(),
              volume.map(one -> context.shortName(one.node())).orElse(""),
              volume.map(one -> one.local().path()).orElse(""),
              volume.map(one -> one.local().capacity()).orElse(""),
              Optional.ofNullable(sizes.get(claim)),
              volume.map(one -> one.policy().word()).orElse("wait"),
              volume.map(backups::word).orElse("off"),
              volume.filter(backups::isOverdue).isPresent(),
              volume.flatMap(Volume::lastBackup).map(backup -> BackupInfo.of(claim, backup)),
              all.unfinished(claim).map(one -> one.kind().word()).orElse(""),
              all.copies(claim).stream()
                  .flatMap(copy ->
                      copy.items().stream()
                          .filter(item -> item.claim().equals(claim))
                          .map(item -> context.shortName(copy.source()) + ":" + item.old().path()))
                  .toList()));
    }
    entries.sort(Comparator.comparing(Entry::claim));
    return new VolumeList(entries, health.problems(all));
  }

  /** Empty if the node does not respond. */
  private static Map<ClaimName, Long> measure(VolumeContext context, List<Volume> ofNode)
      throws InterruptedException {
    try {
      Disk disk =
          Disk.query(
              context.remote(),
              context.require(ofNode.getFirst().node()),
              ofNode.stream().map(volume -> volume.local().path()).toList());
      return IntStream.range(0, ofNode.size())
          .boxed()
          .collect(
              Collectors.toMap(i -> ofNode.get(i).claim(), i -> disk.directories().get(i).bytes()));
    } catch (Failure unknown) {
      return Map.of();
    }
  }
}
