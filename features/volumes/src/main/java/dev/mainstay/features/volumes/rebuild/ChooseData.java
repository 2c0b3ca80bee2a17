package dev.mainstay.features.volumes.rebuild;

import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.controller.volumes.Backup;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.controller.volumes.Replica;
import dev.mainstay.controller.volumes.Snapshot;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.Volume;
import dev.mainstay.features.volumes.rebuild.ClaimData.Fate;
import dev.mainstay.features.volumes.rebuild.ClaimData.Origin;
import dev.mainstay.features.volumes.restore.ChooseSnapshot;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides what each claim of a lost cluster gets. Pure.
 *
 * <pre>
 * 1. A volume on a server that has survived stays as it is.
 * 2. A replicated database gets the last backup of its primary. That goes to the instance which the
 *    etcd backup knows as the primary, and the claims of the other instances are deleted.
 * 3. Any other claim gets its last backup, also if it was created after the etcd backup.
 * 4. A claim without a usable backup waits.
 * </pre>
 */
final class ChooseData {

  private final ClusterVolumes cluster;
  private final Instant etcdTime;
  private final Instant now;
  private final Set<String> surviving;
  private final Map<ClaimName, List<Snapshot>> backups = new HashMap<>();

  /**
   * Prepares the choice.
   *
   * @param cluster the volumes in the etcd backup
   * @param snapshots all of each claim in the bucket, from old to new
   * @param at the latest acceptable time
   * @param surviving each directory that still exists, as {@code NODE:PATH}
   */
  ChooseData(
      ClusterVolumes cluster,
      Instant etcdTime,
      Map<ClaimName, List<Snapshot>> snapshots,
      Optional<Instant> at,
      Instant now,
      Set<String> surviving) {
    this.cluster = cluster;
    this.etcdTime = etcdTime;
    this.now = now;
    this.surviving = surviving;
    Set<String> related = new HashSet<>();
    Set<String> own = new HashSet<>();
    snapshots.forEach((claim, all) -> {
      for (Snapshot one : all) {
        if (one.tag(Snapshot.CLAIM_UID).equals(uid(claim))) {
          related.add(one.tag(Snapshot.CLUSTER));
        }
        if (reported(claim).filter(backup -> backup.id().equals(one.id())).isPresent()) {
          own.add(one.tag(Snapshot.CLUSTER));
        }
      }
    });
    snapshots.forEach((claim, all) ->
        backups.put(
            claim,
            lineage(
                all.stream()
                    .filter(one ->
                        one.backup().isPresent()
                            && at.filter(one.time().truncatedTo(ChronoUnit.SECONDS)::isAfter)
                                .isEmpty()
                            && (related.isEmpty()
                                ? cluster.nodes().contains(one.tag(Snapshot.NODE))
                                : related.contains(one.tag(Snapshot.CLUSTER))))
                    .toList(),
                own)));
  }

  /**
   * Another cluster with the same claims was created from an etcd backup. It is a successor if it
   * began after this cluster's last backup, and otherwise a copy or a predecessor.
   */
  private static List<Snapshot> lineage(List<Snapshot> all, Set<String> own) {
    int last =
        all.stream().map(one -> own.contains(one.tag(Snapshot.CLUSTER))).toList().lastIndexOf(true);
    Set<String> others = new HashSet<>();
    all.subList(0, last + 1).forEach(one -> others.add(one.tag(Snapshot.CLUSTER)));
    others.removeAll(own);
    return all.stream().filter(one -> !others.contains(one.tag(Snapshot.CLUSTER))).toList();
  }

  /** The last backup that the claim's node had reported when etcd was backed up. */
  Optional<Backup> reported(ClaimName claim) {
    return cluster.find(claim).flatMap(volume -> volume.backups().last());
  }

  /** Sorted by name. */
  List<ClaimData> all() {
    Map<String, List<ClaimName>> databases = new HashMap<>();
    List<ClaimData> all = new ArrayList<>();
    for (ClaimName claim : cluster.claims().keySet()) {
      if (hadData(claim)) {
        replica(claim)
            .ifPresentOrElse(
                replica ->
                    databases
                        .computeIfAbsent(replica.database(), _ -> new ArrayList<>())
                        .add(claim),
                () -> all.add(single(claim)));
      }
    }
    databases.forEach((database, claims) -> all.addAll(replicated(database, claims)));
    Stream.concat(backups.keySet().stream(), cluster.local().stream().map(ClaimName::of))
        .distinct()
        .filter(claim ->
            uid(claim).isEmpty()
                && (cluster.reserved(claim).isPresent() || !usable(claim).isEmpty()))
        .forEach(claim -> {
          String database = latest(usable(claim)).map(one -> one.tag(Snapshot.DATABASE)).orElse("");
          if (database.isEmpty()) {
            all.add(single(claim));
          } else if (!databases.containsKey(database)) {
            all.add(data(claim, Fate.WAIT).waiting("its database is not in the etcd backup"));
          }
        });
    return all.stream().sorted(Comparator.comparing(ClaimData::claim)).toList();
  }

  /** A claim that was pending may have got its volume after the etcd backup. */
  private boolean hadData(ClaimName claim) {
    return cluster.find(claim).isPresent()
        || (cluster.lacksVolume(claim)
            && (!Fields.text(cluster.claim(claim), "/spec/volumeName").isEmpty()
                || !usable(claim).isEmpty()));
  }

  /** An older backup of another claim with the same name has data that somebody has deleted. */
  private List<Snapshot> usable(ClaimName claim) {
    return backups.getOrDefault(claim, List.of()).stream()
        .filter(one ->
            one.tag(Snapshot.CLAIM_UID).equals(uid(claim))
                || one.time().isAfter(etcdTime)
                || cluster.reserved(claim).isPresent()
                || cluster
                    .find(claim)
                    .flatMap(Volume::lastBackup)
                    .map(Backup::id)
                    .equals(Optional.of(one.id())))
        .toList();
  }

  private ClaimData single(ClaimName claim) {
    if (survives(claim)) {
      return data(claim, Fate.KEEP);
    }
    Optional<Snapshot> latest = latest(usable(claim));
    boolean hasStartedEmpty =
        usable(claim).stream()
            .filter(one -> reported(claim).filter(last -> last.id().equals(one.id())).isPresent())
            .anyMatch(known ->
                latest
                    .filter(one ->
                        one.hasSame(Snapshot.CLAIM_UID, known)
                            && !one.hasSame(Snapshot.SERIES, known))
                    .isPresent());
    return hasStartedEmpty
        ? data(claim, Fate.WAIT)
            .waiting("its last backup has other data than the volume in the etcd backup had")
        : restore(claim, latest.map(one -> new Origin(claim.toString(), one)));
  }

  private List<ClaimData> replicated(String database, List<ClaimName> claims) {
    if (claims.stream().anyMatch(this::survives)) {
      return claims.stream()
          .map(claim -> data(claim, survives(claim) ? Fate.KEEP : Fate.DISCARD))
          .toList();
    }
    String primary =
        claims.stream()
            .flatMap(claim -> replica(claim).stream())
            .min(
                Comparator.comparing((Replica one) -> !one.isPrimary())
                    .thenComparing(Replica::instance))
            .orElseThrow()
            .instance();
    Optional<Origin> source = source(database, primary, claims);
    return claims.stream()
        .map(claim ->
            replica(claim).orElseThrow().instance().equals(primary)
                ? restore(
                    claim,
                    source.flatMap(main -> part(main, claim.name().substring(primary.length()))))
                : data(claim, Fate.DISCARD))
        .toList();
  }

  /** A standby may have been far behind, so its backup is the last resort. */
  private Optional<Origin> source(String database, String primary, List<ClaimName> claims) {
    List<Origin> all = new ArrayList<>();
    backups.forEach((claim, snapshots) ->
        snapshots.stream()
            .filter(one ->
                claim.namespace().equals(claims.getFirst().namespace())
                    && (one.tag(Snapshot.DATABASE).isEmpty()
                        ? claims.contains(claim)
                            && one.tag(Snapshot.CLAIM_UID).equals(uid(claim))
                            && replica(claim).orElseThrow().instance().equals(claim.name())
                        : one.tag(Snapshot.DATABASE).equals(database)
                            && !one.tag(Snapshot.ROLE).isEmpty()))
            .forEach(one -> all.add(new Origin(claim.toString(), one))));
    // A standby that was promoted before the etcd backup cannot have been far behind.
    Predicate<Origin> wasPrimary =
        one ->
            !one.snapshot().tag(Snapshot.ROLE).equals(Snapshot.STANDBY)
                || (ClaimName.parse(one.claim()).name().equals(primary)
                    && !one.time().isAfter(etcdTime));
    return all.stream()
        .max(
            Comparator.comparing((Origin one) -> one.backup().kind() == Backup.Kind.CONSISTENT)
                .thenComparing(one -> isPast(one.snapshot()))
                .thenComparing(wasPrimary::test)
                .thenComparing(Origin::time)
                .thenComparing(Origin::claim));
  }

  /** The time of the last backup that any replica of the database of {@code chosen} has made. */
  Instant lastOfDatabase(Origin chosen) {
    return backups.values().stream()
        .flatMap(List::stream)
        .filter(one ->
            !one.tag(Snapshot.DATABASE).isEmpty()
                && one.hasSame(Snapshot.DATABASE, chosen.snapshot())
                && isPast(one))
        .map(Snapshot::time)
        .max(Comparator.naturalOrder())
        .orElse(chosen.time());
  }

  /** The backup of another claim of the same instance, such as its WAL, from the same moment. */
  private Optional<Origin> part(Origin main, String suffix) {
    return backups.getOrDefault(ClaimName.parse(main.claim() + suffix), List.of()).stream()
        .filter(one -> one.time().equals(main.time()))
        .findFirst()
        .map(one -> new Origin(main.claim() + suffix, one));
  }

  private Optional<Snapshot> latest(List<Snapshot> all) {
    return all.stream().max(Comparator.comparing(this::isPast).thenComparing(Snapshot::time));
  }

  private boolean isPast(Snapshot one) {
    return !one.time().isAfter(now.plus(ChooseSnapshot.CLOCK_SKEW));
  }

  private ClaimData restore(ClaimName claim, Optional<Origin> origin) {
    ClaimData data = data(claim, Fate.RESTORE);
    if (origin.isEmpty()) {
      return data.waiting("it has no backup");
    }
    return origin.get().backup().kind() == Backup.Kind.DUMP
        ? data.waiting("its backup is a dump, which a person must import")
        : data.restoring(origin.get());
  }

  private ClaimData data(ClaimName claim, Fate fate) {
    Optional<LocalVolume> volume = cluster.boundOrReserved(claim);
    return new ClaimData(
        claim.toString(),
        uid(claim),
        volume.map(one -> Fields.text(one.object(), "/metadata/uid")).orElse(""),
        volume.map(LocalVolume::node).orElse(""),
        fate,
        Optional.empty(),
        "");
  }

  private boolean survives(ClaimName claim) {
    return cluster
        .boundOrReserved(claim)
        .filter(one -> surviving.contains(one.node() + ":" + one.path()))
        .isPresent();
  }

  private String uid(ClaimName claim) {
    return Fields.text(cluster.claim(claim), "/metadata/uid");
  }

  private Optional<Replica> replica(ClaimName claim) {
    return Replica.of(cluster.claim(claim));
  }
}
