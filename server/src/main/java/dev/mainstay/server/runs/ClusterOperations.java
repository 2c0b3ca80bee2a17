package dev.mainstay.server.runs;

import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.cluster.gate.VolumeHandling;
import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.operations.ApplyOperation;
import dev.mainstay.operations.ApplyRequest;
import dev.mainstay.operations.DefragOperation;
import dev.mainstay.operations.RecoverOperation;
import dev.mainstay.operations.RenewOperation;
import dev.mainstay.operations.ResetOperation;
import dev.mainstay.operations.RestoreOperation;
import dev.mainstay.operations.UndoOperation;
import dev.mainstay.operations.apply.NodeOptions;
import dev.mainstay.operations.autopilot.AutopilotOperation;
import dev.mainstay.operations.autopilot.Task;
import dev.mainstay.operations.rebuild.RebuildOperation;
import dev.mainstay.operations.rebuild.RebuildRequest;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Operation;
import dev.mainstay.operations.run.Preview;
import dev.mainstay.operations.servers.DestroyOperation;
import dev.mainstay.operations.servers.DestroyRequest;
import dev.mainstay.operations.volumes.VolumeOperation;
import dev.mainstay.server.clusters.Workspace;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Maps each request to the operation that the command line also uses. */
public record ClusterOperations(Backups backups) implements RunOperations {
  @Override
  public Preview plan(RunRequest request, Workspace workspace, ManagedCluster cluster)
      throws InterruptedException {
    Operation operation = operation(request, workspace, cluster, List.of());
    return operation instanceof ApplyOperation apply
        ? apply.planWithDiff()
        : new Preview(operation.plan());
  }

  @Override
  public Operation operation(
      RunRequest request, Workspace workspace, ManagedCluster cluster, List<String> removable)
      throws InterruptedException {
    return switch (request.kind()) {
      case APPLY -> apply(request, cluster, removable);
      case RENEW_CERTIFICATES ->
          request.all()
              ? RenewOperation.all(cluster)
              : RenewOperation.due(cluster, Optional.empty());
      case DEFRAGMENT -> new DefragOperation(cluster);
      case RESTORE ->
          new RestoreOperation(
              cluster,
              backups.locate(cluster, request.backup().orElseThrow()),
              workspace.ageIdentity(),
              names(request.replace()));
      case RECOVER -> new RecoverOperation(cluster, names(request.lost()));
      case UNDO -> new UndoOperation(cluster, names(request.lost()));
      case REBUILD ->
          new RebuildOperation(cluster, rebuild(request, workspace), backups.of(cluster));
      case RESET -> new ResetOperation(cluster);
      case DESTROY ->
          new DestroyOperation(
              cluster,
              new DestroyRequest(
                  request.volumes().equals(Optional.of(VolumeHandling.ABANDON))
                      ? DestroyRequest.LastBackups.NONE
                      : DestroyRequest.LastBackups.IF_CONFIGURED,
                  Set.of(),
                  false,
                  Optional.of(backups.of(cluster))));
      case VOLUME_MOVE ->
          VolumeOperation.move(
              cluster,
              request.claimName(),
              request.target().orElseThrow(),
              VolumeOperation.DEFAULT_TIMEOUT);
      case VOLUME_RESTORE ->
          VolumeOperation.restore(
              cluster, request.volumeRestore(), VolumeOperation.DEFAULT_TIMEOUT, Set.of());
      case VOLUME_UNDO ->
          VolumeOperation.undo(cluster, request.claimName(), VolumeOperation.DEFAULT_TIMEOUT);
      case VOLUME_DISCARD ->
          VolumeOperation.discard(cluster, request.claimName(), request.copy().orElse(""));
      case BACKUP, VOLUME_BACKUP, DRILL, AUTOPILOT ->
          throw new IllegalStateException(request.kind() + " has no plan");
    };
  }

  @Override
  public Operation autopilot(ManagedCluster cluster, Task task) {
    return new AutopilotOperation(cluster, task);
  }

  private static ApplyOperation apply(
      RunRequest request, ManagedCluster cluster, List<String> removable) {
    return new ApplyOperation(
        cluster,
        new ApplyRequest(
            RunOptions.NONE
                .replacing(names(request.replace()))
                .rebooting(names(request.reboot()))
                .removing(names(removable))
                .handlingVolumes(request.volumes().orElse(VolumeHandling.DEFAULT))));
  }

  static RebuildRequest rebuild(RunRequest request, Workspace workspace) {
    Path identity =
        workspace
            .ageIdentity()
            .orElseThrow(() ->
                new Failure.InvalidFile(
                    ClusterFileError.SECRET_UNAVAILABLE,
                    "a rebuild must decrypt the etcd backup, but the console has no secret named"
                        + " age-identity",
                    "Add the private key for `etcd.backup.recipient` as that secret in the settings"
                        + " of the cluster."));
    return new RebuildRequest(
        identity, request.at(), names(request.replace()), Set.copyOf(request.mayStartEmpty()));
  }

  private static Set<NodeName> names(List<String> names) {
    return NodeOptions.parse("node", names);
  }
}
