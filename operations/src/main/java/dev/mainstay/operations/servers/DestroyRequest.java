package dev.mainstay.operations.servers;

import dev.mainstay.cluster.gate.LossGate;
import dev.mainstay.cluster.gate.VolumeHandling;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/**
 * The options of a destruction.
 *
 * @param acceptedLosses the names of the data that may be lost even if nobody reviews the plan
 * @param abandonsVolumes whether all data that is not backed up may be lost
 * @param etcdBackups the directory for the last etcd backup; empty for the cluster's usual one
 */
public record DestroyRequest(
    LastBackups backups,
    Set<String> acceptedLosses,
    boolean abandonsVolumes,
    Optional<Path> etcdBackups) {
  public static final DestroyRequest PLAIN =
      new DestroyRequest(LastBackups.IF_CONFIGURED, Set.of(), false, Optional.empty());

  /** Which backups precede the deletion. */
  public enum LastBackups {
    IF_CONFIGURED,
    /** Also an etcd backup, which must be able to rebuild the cluster. */
    REQUIRED,
    NONE
  }

  public DestroyRequest {
    acceptedLosses = Set.copyOf(acceptedLosses);
  }

  /** The arguments of the command that makes this request. */
  String arguments() {
    return "destroy"
        + switch (backups) {
          case IF_CONFIGURED -> "";
          case REQUIRED -> " --backup";
          case NONE -> " --no-backup";
        }
        + (abandonsVolumes ? VolumeHandling.ABANDON.option() : "")
        + LossGate.options(acceptedLosses);
  }
}
