package dev.mainstay.features.volumes;

import dev.mainstay.cluster.plan.Autonomy;
import dev.mainstay.cluster.plan.ClusterReason;

/** Why a plan changes a volume. */
public enum VolumeReason implements ClusterReason {
  VOLUME_CHANGE_ASKED,
  /** The API and the disks disagree, or the volume does not protect its data. */
  VOLUME_DAMAGED,
  /** Its node leaves the cluster. */
  VOLUME_ON_LEAVING_NODE,
  /** Its node is dead, and its annotation says what to do. */
  VOLUME_ON_DEAD_NODE;

  @Override
  public Autonomy autonomy() {
    return this == VOLUME_ON_DEAD_NODE ? Autonomy.ALWAYS : Autonomy.NEVER;
  }
}
