package dev.mainstay.cluster.facts;

import dev.mainstay.cluster.remote.HostFile;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The lines between the markers of Mainstay's block in /etc/hosts. Every node has the same lines,
 * one for each node, so all {@link HostsFile}s share one instance.
 *
 * @param text with a line break after each line
 * @param addresses by short node name; the first one where a name occurs twice
 */
public record BlockLines(String sha256, String text, Map<String, String> addresses) {
  private static final Pattern NODE = Pattern.compile("(\\S+) \\S+\\.\\S+ (\\S+)");

  static final BlockLines NONE = of("");

  static BlockLines of(String text) {
    Map<String, String> addresses = new LinkedHashMap<>();
    for (String line : text.split("\n", -1)) {
      Matcher node = NODE.matcher(line);
      if (node.matches()) {
        addresses.putIfAbsent(node.group(2), node.group(1));
      }
    }
    return new BlockLines(digest(text), text, Collections.unmodifiableMap(addresses));
  }

  static String digest(String text) {
    return HostFile.sha256(text.getBytes(HostFile.BYTES));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof BlockLines lines && sha256.equals(lines.sha256);
  }

  @Override
  public int hashCode() {
    return sha256.hashCode();
  }
}
