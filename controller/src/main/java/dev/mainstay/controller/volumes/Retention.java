package dev.mainstay.controller.volumes;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Decides which snapshots of a claim are deleted. Pure.
 *
 * <p>A new backup displaces only earlier backups of the same cluster, the same claim and the same
 * data. A volume that has started empty therefore never displaces a good backup. A snapshot with a
 * later date stays too, because either clock may be the wrong one.
 *
 * @param keep how many of the latest backups stay
 * @param daily for how many of the days that have backups the last one stays, in UTC
 * @param weekly the same for weeks
 */
public record Retention(int keep, int daily, int weekly) {
  /** Accepts every collapse of a volume's size. */
  public static final String ALWAYS = "always";

  /**
   * The result for one claim.
   *
   * @param obsolete the snapshots to delete
   * @param large the backups that stay because the volume's size has collapsed, newest first
   */
  public record Verdict(List<Snapshot> obsolete, List<Snapshot> large) {}

  /**
   * Judges {@code all} snapshots of a claim.
   *
   * @param readable the new backup, which the caller must have read back from the bucket
   * @param accepted the start of the ID of the last large backup that a person has given up, {@link
   *     #ALWAYS}, or empty
   */
  public Verdict judge(Snapshot readable, List<Snapshot> all, String accepted) {
    List<Snapshot> earlier =
        all.stream()
            .filter(one -> !one.id().equals(readable.id()) && !one.time().isAfter(readable.time()))
            .filter(one -> isOwn(one, readable))
            .sorted(Comparator.comparing(Snapshot::time).reversed())
            .toList();
    List<Snapshot> series =
        Stream.concat(Stream.of(readable), earlier.stream())
            .filter(one -> one.kind().isPresent() && one.hasSame(Snapshot.SERIES, readable))
            .toList();
    List<Snapshot> intact = series.stream().filter(one -> one.backup().isPresent()).toList();
    List<Snapshot> large = large(intact, accepted);
    Set<Snapshot> kept = new HashSet<>(large);
    kept.addAll(scheduled(intact));
    // A damaged backup takes no other's place, but a person may still need its remaining files.
    kept.addAll(scheduled(series));
    kept.addAll(large(series, accepted));
    return new Verdict(
        earlier.stream()
            .filter(one -> one.kind().isEmpty() || (series.contains(one) && !kept.contains(one)))
            .toList(),
        large);
  }

  /**
   * A snapshot of 0.3.0 names no cluster. It is ours if it is of this very directory: a restore in
   * another cluster fills a new one, and an empty directory starts a new series.
   */
  private static boolean isOwn(Snapshot one, Snapshot readable) {
    return one.hasSame(Snapshot.CLAIM_UID, readable)
        && (one.tag(Snapshot.CLUSTER).isEmpty()
            ? one.hasSame(Snapshot.SERIES, readable)
                && one.path().equals(readable.tag(Snapshot.DIRECTORY))
            : one.hasSame(Snapshot.CLUSTER, readable));
  }

  /** {@code backups} are sorted from new to old. The newest one that is not live always stays. */
  private List<Snapshot> scheduled(List<Snapshot> backups) {
    return Stream.of(
            backups.stream().limit(keep),
            backups.stream().filter(one -> !isLive(one)).limit(1),
            lastOfEach(backups, day -> day).limit(daily),
            lastOfEach(backups, day -> day.with(DayOfWeek.MONDAY)).limit(weekly))
        .flatMap(some -> some)
        .toList();
  }

  /** Within a period, any other backup is better than a live one. */
  private static Stream<Snapshot> lastOfEach(
      List<Snapshot> backups, UnaryOperator<LocalDate> period) {
    Map<LocalDate, Snapshot> last = new LinkedHashMap<>();
    for (Snapshot one : backups) {
      last.merge(
          period.apply(LocalDate.ofInstant(one.time(), ZoneOffset.UTC)),
          one,
          (newer, older) -> isLive(newer) && !isLive(older) ? older : newer);
    }
    return last.values().stream();
  }

  /**
   * The backups that are more than twice as large as the newest, and larger than all later ones.
   * There can be several, because a backup may have run in the middle of the deletion.
   */
  private static List<Snapshot> large(List<Snapshot> backups, String accepted) {
    List<Snapshot> large = new ArrayList<>();
    if (backups.isEmpty() || accepted.equals(ALWAYS)) {
      return large;
    }
    Snapshot newest = backups.getFirst();
    long largest = 2 * newest.bytes();
    long largestReliable = largest;
    for (Snapshot one : backups) {
      if (accepted.length() >= 8 && one.id().startsWith(accepted)) {
        break;
      }
      // The size of a dump says nothing about that of the files.
      if (isDump(one) == isDump(newest)
          && one.bytes() > (isLive(one) ? largest : largestReliable)) {
        large.add(one);
        largest = Math.max(largest, one.bytes());
        largestReliable = isLive(one) ? largestReliable : one.bytes();
      }
    }
    return large;
  }

  private static boolean isLive(Snapshot one) {
    return one.tag(Snapshot.KIND).equals(Backup.Kind.LIVE.word());
  }

  private static boolean isDump(Snapshot one) {
    return one.tag(Snapshot.KIND).equals(Backup.Kind.DUMP.word());
  }
}
