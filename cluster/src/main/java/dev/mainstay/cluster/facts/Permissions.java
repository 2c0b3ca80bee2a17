package dev.mainstay.cluster.facts;

import java.util.HashMap;
import java.util.Map;

/**
 * The mode and the owner of a file.
 *
 * @param owner {@code USER:GROUP}
 */
public record Permissions(int mode, String owner) {
  /** Those of the files that a security profile restricts, by path. */
  static Map<String, Permissions> parse(HostReport report) {
    Map<String, Permissions> found = new HashMap<>();
    for (String path : report.all("restricted")) {
      HostReport.Stat stat = report.stats().get(path);
      if (stat != null) {
        found.put(path, new Permissions(Integer.parseInt(stat.mode(), 8), stat.owner()));
      }
    }
    return found;
  }

  /** Whether only the owner has access. */
  public boolean isPrivate() {
    return (mode & 0b111_111) == 0;
  }
}
