package dev.mainstay.cluster.facts;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.remote.Excerpt;
import dev.mainstay.cluster.remote.KeyedLines;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The reason why etcd exits on a master.
 *
 * @param error the error message from etcd, on one line
 */
public record EtcdCrash(String error) {
  private static final int LONGEST = 300;
  private static final Pattern FIELD =
      Pattern.compile("\"(?:msg|error)\":\"((?:[^\"\\\\]|\\\\.)*+)");
  private static final Pattern OF_DATA =
      Pattern.compile(
          "(?i)bolt|page|checksum|crc|corrupt|invalid database|snap|\\bwal|assertion|fault address"
              + "|out of range|invalid memory|file size too small|unexpected EOF|unmarshal");
  private static final Pattern OF_HOST =
      Pattern.compile(
          "(?i)no space left|permission denied|read-only file|too many open files|timeout"
              + "|cannot allocate|flag|tls|certificate");

  /** Reads the value of the {@code etcd-crash} line: a line of etcd's log, in base64. */
  public static EtcdCrash parse(String base64) {
    String line = KeyedLines.decode(base64).strip();
    String fields =
        FIELD
            .matcher(line)
            .results()
            .map(field -> field.group(1).replace("\\\"", "\""))
            .collect(Collectors.joining(": "));
    String error = (fields.isEmpty() ? line : fields).replaceAll("\\p{Cntrl}", " ");
    return new EtcdCrash(Excerpt.of(error, LONGEST));
  }

  /** Whether the error points at the member's data, and not at its host or its flags. */
  public boolean isDataCorrupt() {
    return OF_DATA.matcher(error).find() && !OF_HOST.matcher(error).find();
  }

  /**
   * The crash as an error, with the way to recover.
   *
   * @param othersHaveQuorum whether the other members have a quorum without this one
   * @param othersHaveData whether another master may still have usable data
   */
  public Problem problem(NodeName master, boolean othersHaveQuorum, boolean othersHaveData) {
    Message restore =
        Message.of(
            "list the backups with %s and restore one with %s",
            mainstay("etcd backups"), mainstay("etcd restore FILE"));
    Message recovery =
        othersHaveQuorum
            ? Message.of(
                "The other members are healthy, so recreate this master from them with %s.",
                mainstay("apply --replace " + master))
            : othersHaveData
                ? Message.of(
                    "Bring the other masters back, then run %s. If they cannot form a quorum, run"
                        + " %s. Alternatively, %s.",
                    mainstay("apply --replace " + master), mainstay("etcd recover"), restore)
                : Message.of("No other member has the data, so %s.", restore);
    return Problem.error(
        isDataCorrupt() ? HostError.ETCD_DATA_CORRUPT : HostError.ETCD_CRASHING,
        master.value(),
        "etcd exits with: " + error,
        isDataCorrupt()
            ? Message.of("The data in /var/lib/etcd is corrupt. %s", recovery)
            : "After you fix the cause, the kubelet restarts etcd automatically. The full log is in"
                + " /var/log/pods/kube-system_etcd-* on this master.");
  }
}
