package dev.mainstay.features.volumes.backup;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.remote.ScriptError;
import dev.mainstay.controller.volumes.BackupState;
import dev.mainstay.controller.volumes.ClaimOptions;
import dev.mainstay.controller.volumes.Snapshot;
import dev.mainstay.controller.volumes.restic.ResticErrors;
import dev.mainstay.engine.FanOut;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.Volume;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.file.VolumeBackupKeys;
import dev.mainstay.ssh.Output;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Creates and lists backups through the nodes, which have restic and the password. */
public record VolumeBackups(VolumeContext context) {
  private static final int PARALLEL_LISTINGS = 4;

  /**
   * The backups that were made or found.
   *
   * @param problems the claims for which that failed
   * @param notices warnings that do not make a backup fail
   */
  public record Result(List<BackupInfo> backups, List<Problem> problems, List<Problem> notices) {
    public Result(List<BackupInfo> backups, List<Problem> problems) {
      this(backups, problems, new ArrayList<>());
    }

    public List<Problem> problemsAndNotices() {
      return Stream.concat(problems.stream(), notices.stream()).toList();
    }
  }

  /** Throws {@link Failure.Usage} if the cluster file has no volume backups. */
  public VolumeBackups {
    if (VolumeBackupKeys.of(context.spec()).isEmpty()) {
      throw new Failure.Usage(
          VolumeError.VOLUME_BACKUP_SETTINGS_INVALID,
          "the cluster file has no key `volumes.backup`",
          Message.of("Add the key with a bucket and a password, and run %s.", mainstay("apply")));
    }
  }

  /**
   * Backs up {@code claims}, or all volumes if there are none. A node also backs up the other
   * claims of their pods.
   */
  public Result create(List<ClaimName> claims) throws InterruptedException {
    ClusterVolumes volumes = context.volumes();
    List<Volume> wanted =
        claims.isEmpty()
            ? volumes.bound().stream().filter(volume -> volume.options().hasBackups()).toList()
            : claims.stream().map(volumes::require).toList();
    Map<String, List<Volume>> byNode = wanted.stream().collect(Collectors.groupingBy(Volume::node));
    Map<String, BackupState> states = new HashMap<>();
    FanOut.map(byNode.values(), this::runAgent).forEach(states::putAll);
    Result result = new Result(new ArrayList<>(), new ArrayList<>());
    BackupHealth health = new BackupHealth(context);
    for (Volume volume : wanted) {
      BackupState state =
          states.getOrDefault(
              volume.local().claim(),
              new BackupState(
                  "",
                  Optional.empty(),
                  "the claim was deleted or moved, or has the annotation "
                      + ClaimOptions.BACKUP
                      + ": off"));
      if (state.error().isEmpty() || state.obstacle().isPresent()) {
        state
            .last()
            .ifPresent(backup -> result.backups().add(BackupInfo.of(volume.claim(), backup)));
        result.notices().addAll(health.notices(volume, state));
      }
      if (!state.error().isEmpty()) {
        result.problems().add(health.failure(volume, state));
      }
    }
    // Such a claim may have no volume at the moment.
    volumes.transfers().stream()
        .filter(transfer -> claims.isEmpty() && transfer.stage() == Transfer.Stage.SWITCHING)
        .forEach(transfer -> result.problems().add(transfer.refusal(context.spec()).asProblem()));
    return result;
  }

  private Map<String, BackupState> runAgent(List<Volume> ofNode) throws InterruptedException {
    List<String> claims = ofNode.stream().map(volume -> volume.local().claim()).toList();
    Map<String, BackupState> states = new HashMap<>();
    try {
      states.putAll(
          BackupState.parse(
              context.run(
                  ofNode.getFirst().node(),
                  "backing up volumes",
                  "volumes/backup/now",
                  claims,
                  Duration.ofDays(1))));
      states.keySet().retainAll(claims);
    } catch (Failure failed) {
      claims.forEach(
          claim -> states.put(claim, new BackupState("", Optional.empty(), failed.what())));
    }
    return states;
  }

  /** The backups of {@code claims}, or of all claims in the bucket if there are none. */
  public Result list(List<ClaimName> claims) throws InterruptedException {
    Result result = new Result(new ArrayList<>(), Collections.synchronizedList(new ArrayList<>()));
    FanOut.map(
            claims.isEmpty() ? claimsInBucket(result.problems()) : claims,
            PARALLEL_LISTINGS,
            claim -> {
              try {
                BackupHistory history = history(claim);
                return history.backups().reversed().stream()
                    .map(one ->
                        BackupInfo.of(claim, one.backup().orElseThrow(), history.isForeign(one)))
                    .toList();
              } catch (Failure.Failed unreadable) {
                result.problems().add(unreadable.asProblem());
                return List.<BackupInfo>of();
              }
            })
        .forEach(result.backups()::addAll);
    return result;
  }

  private List<ClaimName> claimsInBucket(List<Problem> problems) throws InterruptedException {
    try {
      return BackupFiles.claimsIn(VolumeBackupKeys.of(context.spec()).orElseThrow().bucket());
    } catch (Failure.Failed | Failure.InvalidFile unlisted) {
      problems.add(
          Problem.warning(
              unlisted.code(),
              "volumes.backup.s3",
              "only the claims of this cluster are listed: " + unlisted.what(),
              unlisted.remedy()));
      return context.volumes().bound().stream().map(Volume::claim).toList();
    }
  }

  /** The backups of {@code claim}. Any running node can list them. */
  public BackupHistory history(ClaimName claim) throws InterruptedException {
    String subject = "the backups of " + claim;
    Failure last = Queries.failed(subject, "no host is available");
    // A master is less likely to be compromised, and to be the node that was lost.
    for (NodeSpec node :
        Stream.concat(context.spec().masters().stream(), context.spec().workers().stream())
            .toList()) {
      try {
        return parse(
            subject,
            context
                .remote()
                .look(
                    node,
                    "volumes/backup/snapshots",
                    List.of(claim.toString()),
                    Duration.ofMinutes(2)),
            node);
      } catch (Failure unavailable) {
        if (!(unavailable instanceof Failure.Unreachable)
            && !unavailable.code().equals(ScriptError.VOLUME_BACKUPS_NOT_INSTALLED)) {
          throw unavailable;
        }
        last = unavailable;
      }
    }
    throw last;
  }

  private BackupHistory parse(String subject, Output output, NodeSpec node) {
    if (RemoteScripts.reports(output, ScriptError.VOLUME_BACKUPS_NOT_INSTALLED)) {
      throw RemoteScripts.failure(node, "listing backups", output);
    }
    if (!output.isSuccess()) {
      throw Queries.failed(
          subject, node.name() + ": " + ResticErrors.describe(output.exit(), output.stderr()));
    }
    try {
      String[] parts = output.stdout().split("\n", 2);
      return new BackupHistory(Snapshot.parse(parts[parts.length - 1]), parts[0], context.now());
    } catch (IllegalArgumentException | DateTimeParseException unreadable) {
      throw Queries.failed(subject, "the output of restic is unreadable");
    }
  }
}
