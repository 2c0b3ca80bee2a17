package dev.mainstay.cluster.nodes.details;

import dev.mainstay.cluster.facts.HostReport;
import dev.mainstay.controller.api.GoJson;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** What {@code host.sh} has found. {@code containers} is empty if containerd did not respond. */
record HostView(NodeDetails.HostUsage usage, Optional<List<Container>> containers) {
  record Containers(List<Container> containers) {}

  record Metadata(String name, long attempt) {}

  /** A container in the JSON of crictl. */
  record Container(Metadata metadata, String state, Map<String, String> labels) {
    /** {@code NAMESPACE/NAME}. */
    String pod() {
      return labels.getOrDefault("io.kubernetes.pod.namespace", "")
          + "/"
          + labels.getOrDefault("io.kubernetes.pod.name", "");
    }
  }

  /** Empty if the output is incomplete. */
  static Optional<HostView> parse(String output) {
    HostReport lines = HostReport.parse(output);
    UnaryOperator<String> value = key -> String.join("", lines.all(key));
    try {
      long memory = bytes(value.apply("memory"));
      return Optional.of(
          new HostView(
              new NodeDetails.HostUsage(
                  value.apply("kernel"),
                  Long.parseLong(value.apply("uptime")),
                  Long.parseLong(value.apply("cpus")),
                  Double.parseDouble(value.apply("load")),
                  new NodeDetails.Space("memory", memory - bytes(value.apply("available")), memory),
                  lines.all("disk").stream()
                      .map(line -> line.split(" ", 3))
                      .filter(disk -> disk.length == 3)
                      .map(disk ->
                          new NodeDetails.Space(
                              disk[2], bytes(disk[0]), bytes(disk[0]) + bytes(disk[1])))
                      .toList()),
              lines.all("containers").stream()
                  .filter(json -> !json.isEmpty())
                  .findFirst()
                  .flatMap(json -> GoJson.tryRead(json, Containers.class))
                  .map(Containers::containers)));
    } catch (NumberFormatException incomplete) {
      return Optional.empty();
    }
  }

  private static long bytes(String kibibytes) {
    return Long.parseLong(kibibytes) * 1024;
  }
}
