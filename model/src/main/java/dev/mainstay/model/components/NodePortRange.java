package dev.mainstay.model.components;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Checks the kube-apiserver flag that sets the range of NodePort Services. */
final class NodePortRange {
  static final String FLAG = "service-node-port-range";

  /** FIRST-LAST, FIRST+OFFSET, or one port. */
  private static final Pattern RANGE = Pattern.compile("(\\d{1,5})(?:([-+])(\\d{1,5}))?");

  private static final List<Integer> IN_USE =
      List.of(22, 2379, 2380, 2381, 6443, 7443, 7444, 7446, 10248, 10250, 10256, 10257, 10259);

  private NodePortRange() {}

  /** Warns if a Service could get a port that the cluster itself needs. */
  static void check(YamlFile yaml, Value value) {
    Matcher range = RANGE.matcher(YamlFile.firstScalar(value).orElse("").strip());
    if (!range.matches()) {
      return;
    }
    int first = Integer.parseInt(range.group(1));
    int last =
        range.group(3) == null
            ? first
            : Integer.parseInt(range.group(3)) + ("+".equals(range.group(2)) ? first : 0);
    String ports =
        IN_USE.stream()
            .filter(port -> port >= first && port <= last)
            .map(String::valueOf)
            .collect(Collectors.joining(", "));
    if (!ports.isEmpty()) {
      yaml.warning(
          ClusterFileError.NODE_PORTS_OVERLAP,
          value,
          "includes ports that the control plane and the nodes use: " + ports,
          "A Service that gets one of these ports takes over its traffic on every node. Use a range"
              + " above 10259.");
    }
  }
}
