package dev.mainstay.cli.text;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.etcd.BackupRecord;
import dev.mainstay.cluster.etcd.EtcdMembers;
import dev.mainstay.cluster.etcd.EtcdMembers.Row;
import dev.mainstay.cluster.etcd.ListBackups;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/** etcd members and backups as tables. */
public final class EtcdText {
  private EtcdText() {}

  /** For people: one line a member, what can be lost, then what is wrong. */
  public static Message table(EtcdMembers members) {
    Table table =
        new Table(
            "MASTER",
            "ROLE",
            "HEALTHY",
            "DB (IN USE)",
            "REVISION",
            "LAG",
            "ID",
            "PEER URLS",
            "RAFT INDEX");
    for (Row row : members.rows()) {
      table.row(
          row.node(),
          row.role().word(),
          row.healthy() ? "yes" : "NO",
          row.dbSize() == 0 ? "-" : size(row.dbSize()) + " (" + size(row.dbInUse()) + ")",
          row.revision() == 0 ? "-" : String.valueOf(row.revision()),
          row.lag() < 0 ? "-" : String.valueOf(row.lag()),
          row.id(),
          String.join(" ", row.peerUrls()),
          row.raftIndex() == 0 ? "-" : String.valueOf(row.raftIndex()));
    }
    return ProblemText.below(
        table
            + "%d of %d voting members are healthy, and quorum requires %d. %s"
                .formatted(members.healthy(), members.voters(), members.quorum(), canLose(members)),
        members.problems());
  }

  private static String canLose(EtcdMembers members) {
    if (members.hasQuorum()) {
      return members.healthy() < members.quorum()
          ? "etcd has quorum, but too few of its members are reachable from this machine."
          : "etcd can tolerate the loss of %d more %s."
              .formatted(members.canLose(), members.canLose() == 1 ? "member" : "members");
    }
    int lacking = -members.canLose();
    return lacking == members.quorum()
        ? "No member responds, so this machine cannot tell whether etcd has quorum."
        : "Quorum is lost until %d more %s healthy."
            .formatted(lacking, lacking == 1 ? "member is" : "members are");
  }

  /** For people: one line a backup, then where they lie. */
  public static Message table(ListBackups.Listed listed, Path here) {
    Table table = new Table("CREATED", "HOST", "FILE", "SIZE", "KEYS");
    Set<String> directories = new TreeSet<>();
    for (ListBackups.Backup backup : listed.backups()) {
      BackupRecord record = backup.record();
      String directory =
          backup
              .file()
              .substring(0, Math.max(0, backup.file().length() - backup.name().length() - 1));
      String host =
          switch (backup.location()) {
            case LOCAL -> "this machine";
            case MASTER -> {
              directories.add("\nDirectory on the masters: " + directory);
              yield backup.host().map(NodeName::value).orElseThrow();
            }
            case BUCKET -> {
              directories.add("\nDirectory in the bucket: " + directory);
              yield "bucket";
            }
          };
      table.row(
          record.at().truncatedTo(ChronoUnit.SECONDS).toString(),
          host,
          backup.name(),
          size(record.size()),
          String.valueOf(record.keys()));
    }
    boolean hasLocalBackup =
        listed.backups().stream()
            .anyMatch(backup -> backup.location() == ListBackups.Location.LOCAL);
    return Message.of(
        "%sDirectory on this machine: %s%s%s",
        listed.backups().isEmpty() ? "" : table,
        here,
        hasLocalBackup
            ? ""
            : Message.of(" (no backups; run %s to create one)", mainstay("etcd backup")),
        String.join("", directories));
  }

  /** Bytes in the largest unit that still tells something: {@code 5.2M}. */
  public static String size(long bytes) {
    return bytes >= 1_000_000_000
        ? String.format(Locale.ROOT, "%.1fG", bytes / 1e9)
        : bytes >= 1_000_000
            ? String.format(Locale.ROOT, "%.1fM", bytes / 1e6)
            : String.format(Locale.ROOT, "%.0fk", bytes / 1e3);
  }
}
