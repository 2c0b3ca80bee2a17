package dev.mainstay.operations.json;

import dev.mainstay.cluster.etcd.BackupEtcd;
import dev.mainstay.cluster.etcd.BackupRecord;
import dev.mainstay.cluster.etcd.EtcdMembers;
import dev.mainstay.cluster.etcd.ListBackups;
import dev.mainstay.cluster.etcd.VerifyBackup;
import dev.mainstay.model.NodeName;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The output of the {@code etcd} commands. A {@code backup} component is a backup's record in its
 * stored format.
 */
public final class EtcdJson {
  private EtcdJson() {}

  /** The output of {@code etcd members}. */
  public record Members(
      String cluster,
      String leader,
      int voters,
      int healthy,
      int quorum,
      int canLose,
      List<Member> members,
      List<ProblemJson> problems) {}

  /** One member of etcd. */
  public record Member(
      String id,
      String name,
      String role,
      boolean healthy,
      List<String> peerUrls,
      String version,
      long dbSize,
      long dbInUse,
      long revision,
      long raftTerm,
      long raftIndex,
      long lag) {}

  /** The output of {@code etcd backups}. */
  public record Backups(List<Backup> backups, List<ProblemJson> problems) {}

  /**
   * One backup.
   *
   * @param host the master that stores it, if a master does
   * @param file its path, or its URL in the bucket
   * @param location {@code local}, {@code master} or {@code bucket}
   */
  public record Backup(
      @Nullable String host, String file, String location, Map<String, Object> backup) {}

  /** The output of {@code etcd backup}. */
  public record Created(
      String file,
      @Nullable String authorities,
      double seconds,
      List<String> removed,
      Map<String, Object> backup) {}

  /** The output of {@code etcd verify}. */
  public record Verified(
      String file, List<String> proven, List<String> open, @Nullable Map<String, Object> backup) {}

  public static Members of(EtcdMembers members) {
    String leader =
        members.rows().stream()
            .filter(row -> row.role() == EtcdMembers.Role.LEADER)
            .map(EtcdMembers.Row::node)
            .reduce("", (_, last) -> last);
    return new Members(
        members.cluster().value(),
        leader,
        members.voters(),
        members.healthy(),
        members.quorum(),
        members.canLose(),
        members.rows().stream().map(EtcdJson::member).toList(),
        ProblemJson.of(members.problems(), members.unreachable()));
  }

  public static Backups of(ListBackups.Listed listed) {
    return new Backups(
        listed.backups().stream()
            .map(backup ->
                new Backup(
                    backup.host().map(NodeName::value).orElse(null),
                    backup.file(),
                    backup.location().word(),
                    backup.record().document()))
            .toList(),
        ProblemJson.of(List.of(), listed.unreachable()));
  }

  public static Created of(BackupEtcd.Made made, double seconds) {
    return new Created(
        made.file().toString(),
        made.authorities().map(Object::toString).orElse(null),
        seconds,
        made.removed().stream().map(Object::toString).toList(),
        made.record().document());
  }

  public static Verified of(VerifyBackup.Proof proof) {
    return new Verified(
        proof.file().toString(),
        proof.proven(),
        proof.open(),
        proof.record().map(BackupRecord::document).orElse(null));
  }

  private static Member member(EtcdMembers.Row row) {
    return new Member(
        row.id(),
        row.node(),
        row.role().word(),
        row.healthy(),
        row.peerUrls(),
        row.version(),
        row.dbSize(),
        row.dbInUse(),
        row.revision(),
        row.raftTerm(),
        row.raftIndex(),
        row.lag());
  }
}
