package dev.mainstay.features.volumes.rebuild;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.bundle.addons.AddonSupply;
import dev.mainstay.cluster.etcd.RebuildSource;
import dev.mainstay.cluster.etcd.contents.SnapshotContents;
import dev.mainstay.cluster.etcd.contents.StoredKind;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.controller.volumes.Backup;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.controller.volumes.Snapshot;
import dev.mainstay.controller.volumes.bucket.BucketFailure;
import dev.mainstay.controller.volumes.restic.RepositoryReader;
import dev.mainstay.engine.FanOut;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.PersistentVolumes;
import dev.mainstay.features.volumes.Volume;
import dev.mainstay.features.volumes.backup.BucketBackups;
import dev.mainstay.features.volumes.disks.NodeDisks;
import dev.mainstay.features.volumes.disks.VolumeDirectory;
import dev.mainstay.features.volumes.rebuild.ClaimData.Fate;
import dev.mainstay.model.BuiltInAddon;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.VolumeBackupSpec;
import dev.mainstay.model.file.VolumeBackupKeys;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Mutable: compares the claims in an etcd backup with the backups of volumes, and checks those that
 * it chooses. It reads each thing in the bucket once, and changes nothing.
 */
public final class FindBackups {
  private final ClusterSpec spec;
  private final RebuildSource source;
  private final ClusterVolumes cluster;
  private final Optional<BucketBackups> bucket;
  private final Map<ClaimName, List<Snapshot>> snapshots = new ConcurrentHashMap<>();
  private final Map<ClaimName, String> damage = new ConcurrentHashMap<>();
  private final Map<String, Optional<String>> readErrors = new ConcurrentHashMap<>();

  /**
   * The result for all claims.
   *
   * @param problems an error for each repository that is damaged, and warnings
   */
  public record Choice(List<ClaimData> claims, List<Problem> problems) {
    /** The claims that need a person's decision. */
    public List<ClaimData> waiting() {
      return claims.stream().filter(claim -> claim.fate() == Fate.WAIT).toList();
    }
  }

  /** Lists the backups. Throws a {@link Failure} if the bucket or the password does not work. */
  public FindBackups(ClusterSpec spec, RebuildSource source, AddonSupply tools)
      throws InterruptedException {
    this.spec = spec;
    this.source = source;
    SnapshotContents contents = source.contents();
    this.cluster =
        ClusterVolumes.of(
            contents.list(StoredKind.VOLUME),
            contents.list(StoredKind.CLAIM),
            contents.list(StoredKind.STORAGE_CLASS),
            contents.list(StoredKind.NODE),
            List.of());
    if (!spec.has(BuiltInAddon.LOCAL_STORAGE) && !cluster.bound().isEmpty()) {
      throw new Failure.Refused(
          RebuildError.REBUILD_DATA_INCOMPLETE,
          "the etcd backup has volumes of the add-on local-storage, but the cluster file does not"
              + " have that add-on",
          "Nothing was changed. Use the cluster file that was last applied.");
    }
    Optional<VolumeBackupSpec> settings = VolumeBackupKeys.of(spec);
    this.bucket =
        settings.isEmpty()
            ? Optional.empty()
            : Optional.of(new BucketBackups(settings.get(), tools, source.directory()));
    if (bucket.isPresent()) {
      FanOut.map(bucket.get().claims(), BucketBackups.PARALLEL_READS, this::list);
    }
  }

  private boolean list(ClaimName claim) {
    findDamage(
            claim,
            repository -> {
              snapshots.put(claim, Snapshot.parse(repository.snapshots()));
              repository.check();
            })
        .ifPresent(error -> damage.put(claim, error));
    return true;
  }

  /**
   * Chooses the backups. One that cannot be read makes its claim wait.
   *
   * @param surviving from {@link #directoriesOn}
   * @param largestRead a backup up to this size is read to its end, as is any in a damaged
   *     repository
   */
  public Choice choose(
      Optional<Instant> at,
      Instant now,
      Set<String> surviving,
      Set<String> accepted,
      long largestRead)
      throws InterruptedException {
    ChooseData choice =
        new ChooseData(cluster, source.backup().at(), snapshots, at, now, surviving);
    List<ClaimData> claims =
        FanOut.map(
            choice.all(),
            BucketBackups.PARALLEL_READS,
            one -> checked(one, largestRead).accepting(accepted));
    List<Problem> problems = new ArrayList<>();
    new TreeSet<>(damage.keySet().stream().map(ClaimName::toString).toList())
        .forEach(claim ->
            problems.add(
                damaged(claim, "its backups are damaged: " + damage.get(ClaimName.parse(claim)))));
    Duration interval =
        VolumeBackupKeys.of(spec)
            .flatMap(VolumeBackupSpec::every)
            .orElse(VolumeBackupSpec.DEFAULT_EVERY);
    for (ClaimData claim : claims) {
      choice
          .reported(claim.name())
          .filter(last ->
              bucket.isPresent()
                  && snapshots.getOrDefault(claim.name(), List.of()).stream()
                      .noneMatch(one ->
                          one.backup().isPresent() && one.time().getEpochSecond() >= last.time()))
          .ifPresent(last ->
              problems.add(
                  damaged(
                      claim.claim(),
                      "its backup %s from %s is missing in the bucket"
                          .formatted(last.shortId(), last.started()))));

      claim
          .origin()
          .filter(
              one -> one.time().plus(interval.multipliedBy(2)).isBefore(choice.lastOfDatabase(one)))
          .ifPresent(one ->
              problems.add(
                  Problem.error(
                      RebuildError.REBUILD_DATA_INCOMPLETE,
                      claim.claim(),
                      "the last consistent backup of its primary is much older than other backups"
                          + " of that database",
                      Message.of(
                          "If the cluster is running, %s shows why those backups fail.",
                          mainstay("status")))));
      if (claim.origin().filter(one -> one.backup().kind() == Backup.Kind.LIVE).isPresent()) {
        problems.add(
            Problem.warning(
                RebuildError.REBUILD_DATA_INCOMPLETE,
                claim.claim(),
                "its files changed during its backup, so a database may be unable to use them",
                "To use an earlier backup, pass `--at TIME`."));
      }
    }
    problems.addAll(otherVolumes());
    return new Choice(claims, problems);
  }

  private ClaimData checked(ClaimData claim, long largestRead) {
    if (claim.fate() != Fate.RESTORE) {
      return claim.fate() == Fate.WAIT && damage.containsKey(claim.name())
          ? claim.waiting("its backups cannot be read")
          : claim;
    }
    ClaimData.Origin origin = claim.origin().orElseThrow();
    ClaimName owner = ClaimName.parse(origin.claim());
    if (origin.bytes() > largestRead && !damage.containsKey(owner)) {
      return claim;
    }
    if (!readErrors.containsKey(origin.snapshot().id())) {
      readErrors.put(
          origin.snapshot().id(),
          findDamage(owner, repository -> repository.read(origin.snapshot().id())));
    }
    return readErrors
        .getOrDefault(origin.snapshot().id(), Optional.empty())
        .map(error -> {
          damage.putIfAbsent(owner, error);
          return claim.waiting("the backup %s of %s is damaged".formatted(origin.shortId(), owner));
        })
        .orElse(claim);
  }

  /** The error of {@code reading}. A bucket that is unavailable is no damage, and throws. */
  private Optional<String> findDamage(ClaimName claim, Consumer<RepositoryReader> reading) {
    try {
      reading.accept(bucket.orElseThrow().of(claim));
      return Optional.empty();
    } catch (BucketFailure unavailable) {
      throw Queries.failed("the backups of " + claim, String.valueOf(unavailable.getMessage()));
    } catch (IllegalStateException failed) {
      return Optional.of(String.valueOf(failed.getMessage()));
    }
  }

  private static Problem damaged(String claim, String what) {
    return Problem.error(
        RebuildError.REBUILD_BACKUP_DAMAGED,
        claim,
        what,
        Message.of(
            "If the cluster is running, run %s. Otherwise, `--at TIME` selects an earlier"
                + " backup.",
            mainstay("volumes backup " + claim)));
  }

  /** Hand-made volumes in the directories of a node. */
  private List<Problem> otherVolumes() {
    return cluster.objects().stream()
        .filter(object -> LocalVolume.of(object).isEmpty())
        .map(LocalVolume::new)
        .filter(volume -> !volume.path().isEmpty() && !volume.claimName().isEmpty())
        .map(volume ->
            Problem.warning(
                RebuildError.REBUILD_DATA_INCOMPLETE,
                volume.claim(),
                "its volume in "
                    + volume.path()
                    + " does not belong to the add-on local-storage, so it has no backup",
                "A rebuild keeps its PersistentVolume. Put its data on the new host before you"
                    + " rebuild."))
        .toList();
  }

  /** The directories with data on the machines that have survived, as {@code NODE:PATH}. */
  public Set<String> directoriesOn(RemoteScripts remote, List<NodeSpec> survivors)
      throws InterruptedException {
    return FanOut.map(
            survivors,
            node ->
                NodeDisks.query(remote, node, spec.kubernetesName(node).value(), cluster.paths()))
        .stream()
        .flatMap(disks -> disks.directories().stream())
        .filter(one -> one.place() == VolumeDirectory.Place.IN_PLACE && !one.isIncomplete())
        .map(one -> one.node() + ":" + one.path())
        .collect(Collectors.toSet());
  }

  /**
   * A volume of release 0.3.0 lets the kubelet create its directory. This prevents that on the new
   * machines among {@code nodes} that have the name of a lost one.
   */
  public void blockLostDirectories(RemoteScripts remote, List<NodeSpec> nodes)
      throws InterruptedException {
    for (NodeSpec node : nodes) {
      List<String> paths =
          cluster.on(spec.kubernetesName(node).value()).stream()
              .map(Volume::local)
              .filter(PersistentVolumes::startsEmpty)
              .map(LocalVolume::path)
              .toList();
      if (!paths.isEmpty()) {
        remote.run(
            node,
            "protecting the volumes",
            "volumes/rebuild/block",
            paths,
            StepContext.HOST_DEADLINE);
      }
    }
  }
}
