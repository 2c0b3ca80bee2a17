package dev.mainstay.cluster.upgrade;

import dev.mainstay.cluster.hosts.HostFacts;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Which hosts a run reboots: a pure function of what was observed. None does unless it was asked
 * for: who adds a worker does not expect a new kernel on the masters.
 *
 * @param waiting nodes whose packages want a reboot, and that do not get one
 */
public record Reboots(Set<NodeName> nodes, List<NodeName> waiting) {
  public Reboots {
    nodes = Set.copyOf(nodes);
    waiting = List.copyOf(waiting);
  }

  /**
   * Those that are {@code named}, and with {@code required} all whose packages want it.
   *
   * @throws Failure.Refused if a named one cannot be reached or is no node
   */
  public static Reboots of(
      ClusterSpec spec, ClusterFacts facts, Set<NodeName> named, boolean required) {
    for (NodeName name : named) {
      HostFacts host =
          facts
              .host(name)
              .orElseThrow(() ->
                  new Failure.Refused(
                      "--reboot " + name + ": its host cannot be reached",
                      "nothing was changed. Bring it back"));
      if (!host.isProvisioned()) {
        throw new Failure.Refused(
            "--reboot " + name + ": its host is no node yet", "reboot it yourself, then apply");
      }
    }
    List<NodeName> wanting =
        spec.nodes().stream()
            .map(NodeSpec::name)
            .filter(name ->
                facts
                    .host(name)
                    .filter(host -> host.isProvisioned() && host.wantsReboot())
                    .isPresent())
            .toList();
    Set<NodeName> nodes = new HashSet<>(named);
    if (required) {
      nodes.addAll(wanting);
    }
    return new Reboots(nodes, wanting.stream().filter(name -> !nodes.contains(name)).toList());
  }

  /** Names those that are waiting; empty where none is. */
  public Optional<Problem> warning() {
    return waiting.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Problem.warning(
                waiting.stream().map(NodeName::value).collect(Collectors.joining(", ")),
                "updated packages want a reboot",
                "mainstay apply --reboot-required"));
  }
}
