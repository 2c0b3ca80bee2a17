package dev.mainstay.cluster.nodes.upgrade;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides which hosts a run reboots. A pure function of the observed state. A host reboots only on
 * request, because a user who adds a worker does not expect a new kernel on the masters.
 *
 * @param waiting the nodes that need a reboot but do not get one in this run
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
                      UpgradeError.REBOOT_NOT_POSSIBLE,
                      "--reboot " + name + ": the host is unreachable",
                      "Nothing was changed. Restore access to the host, then run the same command"
                          + " again."));
      if (!host.isProvisioned()) {
        throw new Failure.Refused(
            UpgradeError.REBOOT_NOT_POSSIBLE,
            "--reboot " + name + ": the host is not a node yet",
            Message.of("Reboot the host yourself, then run %s.", mainstay("apply")));
      }
    }
    List<NodeName> wanting =
        spec.nodes().stream()
            .filter(facts::isProvisioned)
            .filter(node -> facts.hostMatches(node, host -> host.os().wantsReboot()))
            .map(NodeSpec::name)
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
                UpgradeError.REBOOT_REQUIRED,
                waiting.stream().map(NodeName::value).collect(Collectors.joining(", ")),
                "package updates require a reboot",
                Message.of(
                    "Run %s to reboot these hosts safely.", mainstay("apply --reboot-required"))));
  }
}
