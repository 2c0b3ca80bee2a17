package dev.mainstay.features.servers.removal;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.nodes.drain.DrainNode;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.controller.api.AnyObject;
import dev.mainstay.controller.api.Metadata;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.controller.volumes.ClaimOptions;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Wait;
import dev.mainstay.features.volumes.Volume;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.features.volumes.backup.VolumeBackups;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Backs up volumes before their servers are deleted, so that no write follows the backup.
 *
 * <pre>
 * 1. Back up the claims with a dump command, which needs their running pods.
 * 2. Cordon the nodes of the other claims, and delete their pods gracefully.
 * 3. Back those up, and check that no pod has started meanwhile.
 * </pre>
 *
 * <p>After a failure, the nodes are uncordoned. After a kill, the next apply does that.
 */
public record LastBackup(VolumeContext context) {
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(10);

  /** A claim that was deleted, or that belongs to a pod, ends when that pod is stopped. */
  public static boolean canSave(Volume volume) {
    Metadata claim = AnyObject.metadata(volume.options().claim());
    return volume.options().hasBackups() && !claim.isTerminating() && !claim.isOwnedBy("Pod");
  }

  /** Whether the pods of {@code volume} still write after its last backup. */
  public static boolean isDumped(Volume volume) {
    return !volume.options().get(ClaimOptions.COMMAND).isEmpty();
  }

  /** {@code lastCheck} may throw to keep the cluster. */
  public void run(List<Volume> volumes, Progress progress, DrainNode.Work lastCheck)
      throws InterruptedException {
    List<Volume> files = volumes.stream().filter(volume -> !isDumped(volume)).toList();
    Set<String> nodes = files.stream().map(Volume::node).collect(Collectors.toSet());
    backUp(volumes.stream().filter(LastBackup::isDumped).toList(), progress);
    try {
      for (String node : nodes) {
        context
            .remote()
            .run(
                context.master(),
                "cordoning " + context.shortName(node),
                "nodes/drain/evict",
                List.of(node),
                StepContext.API_DEADLINE);
      }
      stopPods(files, progress);
      backUp(files, progress);
      List<Pod> started = pods(files);
      if (!started.isEmpty()) {
        throw failure(
            "the pod " + started.getFirst().qualifiedName() + " has started during the backup");
      }
      lastCheck.run();
    } catch (Failure failed) {
      try {
        context.change(
            context
                .lists()
                .items(ApiRequest.listMetadata(ApiKind.NODE.path("")), Node.class)
                .stream()
                .filter(node -> nodes.contains(node.name()))
                .map(DrainNode::undrain)
                .toList());
      } catch (Failure alsoFailed) {
        failed.addSuppressed(alsoFailed);
      }
      throw failed;
    }
  }

  /** Disruption budgets do not apply, because the whole cluster is about to end. */
  private void stopPods(List<Volume> volumes, Progress progress) throws InterruptedException {
    context
        .remote()
        .waitUpTo(STOP_TIMEOUT)
        .reporting(progress::at)
        .<Boolean>until(() -> {
          List<Pod> pods = pods(volumes);
          if (pods.isEmpty()) {
            return Wait.done();
          }
          context.change(
              pods.stream()
                  .filter(pod -> !pod.isTerminating())
                  .map(pod -> ApiRequest.delete(pod.path()))
                  .toList(),
              404);
          return Wait.pending("the pod " + pods.getFirst().qualifiedName() + " has not stopped");
        })
        .orThrow(LastBackup::failure);
  }

  private List<Pod> pods(List<Volume> volumes) {
    return context.podsUsing(claims(volumes)).stream()
        .filter(pod -> !pod.node().isEmpty())
        .toList();
  }

  private void backUp(List<Volume> volumes, Progress progress) throws InterruptedException {
    if (volumes.isEmpty()) {
      return;
    }
    progress.at("backing up " + ClaimName.join(claims(volumes)));
    VolumeBackups.Result made = new VolumeBackups(context).create(claims(volumes));
    List<String> unsaved = new ArrayList<>();
    for (ClaimName claim : claims(volumes)) {
      Optional<Problem> error =
          made.problems().stream()
              .filter(problem -> problem.isError() && problem.where().equals(claim.toString()))
              .findFirst();
      if (error.isPresent()
          || made.backups().stream()
              .noneMatch(backup ->
                  backup.claim().equals(claim.toString()) && !backup.kind().equals("live"))) {
        unsaved.add(
            "\n  "
                + claim
                + ": "
                + error.map(Problem::what).orElse("it has no new backup that is consistent"));
      }
    }
    if (!unsaved.isEmpty()) {
      throw failure("these volumes are not saved:" + String.join("", unsaved));
    }
  }

  private static List<ClaimName> claims(List<Volume> volumes) {
    return volumes.stream().map(Volume::claim).toList();
  }

  private static Failure failure(String why) {
    return new Failure.Failed(
        VolumeError.VOLUME_BACKUP_FAILED,
        "no server was deleted, because " + why,
        "Fix the cause, then run the same command again. Delete a workload whose pods also start on"
            + " cordoned nodes. To lose the volumes instead, add `--no-backup`.");
  }
}
