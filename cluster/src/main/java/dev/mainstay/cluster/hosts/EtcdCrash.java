package dev.mainstay.cluster.hosts;

import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Why etcd exits on a master.
 *
 * @param error etcd's own words, on one line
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
    String line = new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8).strip();
    String fields =
        FIELD
            .matcher(line)
            .results()
            .map(field -> field.group(1).replace("\\\"", "\""))
            .collect(Collectors.joining(": "));
    String error = (fields.isEmpty() ? line : fields).replaceAll("\\p{Cntrl}", " ");
    return new EtcdCrash(error.length() > LONGEST ? error.substring(0, LONGEST) + "..." : error);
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
    String restore = "restore a backup: mainstay etcd backups, then mainstay etcd restore FILE";
    String recovery =
        othersHaveQuorum
            ? "The other members are healthy, so recreate this master from them: mainstay apply"
                + " --replace "
                + master
            : othersHaveData
                ? "Bring the other masters back, then run mainstay apply --replace %s. If they cannot form a quorum, run mainstay etcd recover, or %s"
                    .formatted(master, restore)
                : "No other member has the data, so " + restore;
    return Problem.error(
        master.value(),
        "etcd exits with: " + error,
        isDataCorrupt()
            ? "its data in /var/lib/etcd is corrupt. " + recovery
            : "fix the cause; the kubelet restarts etcd by itself. The full log is in"
                + " /var/log/pods/kube-system_etcd-* on this master");
  }
}
