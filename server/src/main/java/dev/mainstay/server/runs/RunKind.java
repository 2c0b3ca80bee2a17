package dev.mainstay.server.runs;

import dev.mainstay.server.http.Role;
import java.util.List;

/** What a run does. */
public enum RunKind {
  APPLY("Apply", Role.OPERATOR),
  BACKUP("Back up etcd", Role.OPERATOR),
  DRILL("Drill", Role.OPERATOR),
  RENEW_CERTIFICATES("Renew certificates", Role.OPERATOR),
  DEFRAGMENT("Defragment etcd", Role.OPERATOR),
  RESTORE("Restore etcd", Role.ADMIN),
  RECOVER("Recover etcd", Role.ADMIN),
  UNDO("Undo a restore", Role.ADMIN),
  REBUILD("Rebuild the cluster", Role.ADMIN),
  RESET("Reset the cluster", Role.ADMIN),
  DESTROY("Delete the servers", Role.ADMIN),
  VOLUME_BACKUP("Back up volumes", Role.OPERATOR),
  VOLUME_MOVE("Move a volume", Role.OPERATOR),
  VOLUME_RESTORE("Restore a volume", Role.ADMIN),
  VOLUME_UNDO("Undo the transfer of a volume", Role.ADMIN),
  VOLUME_DISCARD("Discard unused copies of a volume", Role.ADMIN),
  AUTOPILOT("Autopilot", Role.OPERATOR);

  private final String title;
  private final Role role;

  RunKind(String title, Role role) {
    this.title = title;
    this.role = role;
  }

  public String title() {
    return title;
  }

  /** The role that is needed to approve or stop such a run. */
  public Role role() {
    return role;
  }

  /** The role that is needed to request such a run. A backup starts without an approval. */
  public Role requesterRole() {
    return role == Role.OPERATOR && !isBackup() ? Role.PLANNER : role;
  }

  /** A backup changes nothing in the cluster, so it has no plan. */
  boolean isBackup() {
    return this == BACKUP || this == VOLUME_BACKUP;
  }

  /** Whether it brings the whole cluster in line with its revision and its secrets. */
  boolean appliesFiles() {
    return this == APPLY || this == REBUILD;
  }

  public boolean isAboutVolumes() {
    return List.of(VOLUME_BACKUP, VOLUME_MOVE, VOLUME_RESTORE, VOLUME_UNDO, VOLUME_DISCARD)
        .contains(this);
  }

  /** Whether it can leave an unfinished transfer, which an undo cancels. */
  public boolean isTransfer() {
    return this == VOLUME_MOVE || this == VOLUME_RESTORE;
  }

  /** Whether a user can request or resume such a run. */
  public boolean isRequestable() {
    return this != AUTOPILOT;
  }
}
