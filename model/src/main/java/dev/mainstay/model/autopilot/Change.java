package dev.mainstay.model.autopilot;

import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSettings;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.model.provider.Placement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * One thing that autopilot does to a cluster. The masters store it as JSON.
 *
 * @param node the short name of a node or a spare; empty for an upgrade
 */
public record Change(Kind kind, String node, String from, String to) {
  /** Also determines the meaning of {@code from} and {@code to}. */
  public enum Kind {
    /** From one address to another. */
    MOVE,
    /** A node that was off gets the generation {@code to} of the block in /etc/hosts. */
    CATCH_UP,
    /** From the address of the dead node to the name of the spare. */
    REPLACE,
    /** From one Kubernetes version to another. */
    UPGRADE,
    /** A spare gets the artifacts of the version {@code to}. */
    PREPARE,
    UPDATE_OS,
    /**
     * A server is created as the spare for a dead node of a group. The logbook has no entry for
     * this.
     */
    CREATE,
    /**
     * A node of a scaled group is put into service. A new one is for the workload {@code from}, and
     * {@code to} has the offers for its server.
     */
    GROW,
    /** A node of a scaled group is removed, and its server is deleted. */
    SHRINK
  }

  public static Change move(NodeSpec machine, Address to) {
    return new Change(Kind.MOVE, machine.name().value(), machine.address().value(), to.value());
  }

  public static Change catchUp(NodeName node, int generation) {
    return new Change(Kind.CATCH_UP, node.value(), "", String.valueOf(generation));
  }

  public static Change replace(NodeSpec dead, NodeName spare) {
    return new Change(Kind.REPLACE, dead.name().value(), dead.address().value(), spare.value());
  }

  public static Change upgrade(KubernetesVersion from, KubernetesVersion to) {
    return new Change(Kind.UPGRADE, "", from.toString(), to.toString());
  }

  public static Change shrink(NodeName node) {
    return new Change(Kind.SHRINK, node.value(), "", "");
  }

  public static Change updateOs(NodeName node) {
    return new Change(Kind.UPDATE_OS, node.value(), "", "");
  }

  /** The first of {@code changes} that has one of these kinds. */
  public static Optional<Change> find(List<Change> changes, Kind... kinds) {
    return changes.stream().filter(change -> List.of(kinds).contains(change.kind)).findFirst();
  }

  /** Whether one of {@code changes} makes a node of the machine {@code name}. */
  public static boolean adds(List<Change> changes, String name) {
    return changes.stream()
        .anyMatch(change ->
            (change.kind == Kind.REPLACE && change.to.equals(name))
                || (change.kind == Kind.GROW && change.node.equals(name)));
  }

  public static boolean scales(List<Change> changes) {
    return find(changes, Kind.GROW, Kind.SHRINK).isPresent();
  }

  public NodeName nodeName() {
    return new NodeName(node);
  }

  /**
   * {@code spec} after {@code changes}. A change whose node or spare is not listed has no effect.
   */
  public static ClusterSpec apply(List<Change> changes, ClusterSpec spec) {
    ClusterSpec result = spec;
    for (Change change : changes) {
      result = change.applyTo(result);
    }
    return result;
  }

  private ClusterSpec applyTo(ClusterSpec spec) {
    return switch (kind) {
      case MOVE ->
          spec.withNodes(with(spec.nodes(), this::moved))
              .withSpares(with(spec.spares(), this::moved));
      case REPLACE ->
          spec.spare(new NodeName(to))
              .filter(_ -> spec.node(nodeName()).isPresent())
              .map(spare ->
                  spec.withNodes(
                          with(
                              spec.nodes(),
                              dead -> member(spec, spare).orElseGet(() -> successor(dead, spare))))
                      .withSpares(
                          spec.spares().stream().filter(other -> !other.equals(spare)).toList()))
              .orElse(spec);
      case UPGRADE -> spec.with(KubernetesVersion.parse(to).orElseThrow());
      case CATCH_UP, PREPARE, UPDATE_OS, CREATE, GROW, SHRINK -> spec;
    };
  }

  private List<NodeSpec> with(List<NodeSpec> machines, UnaryOperator<NodeSpec> change) {
    return machines.stream()
        .map(one -> one.name().value().equals(node) ? change.apply(one) : one)
        .toList();
  }

  /** A DNS name may still resolve to the old address, so the login uses the new address. */
  private NodeSpec moved(NodeSpec machine) {
    return machine.at(new Address(to), machine.ssh().withName(Optional.empty()));
  }

  /** Empty unless a group has created the spare. A spare is stored without its server's ID. */
  private static Optional<NodeSpec> member(ClusterSpec spec, NodeSpec spare) {
    String serverId = Placement.of(spec, spare).map(Placement::serverId).orElse("");
    return NodeGroups.groupOf(spec, spare.name())
        .map(group -> group.node(spare.name(), serverId).at(spare.address(), spare.ssh()));
  }

  private static NodeSpec successor(NodeSpec dead, NodeSpec spare) {
    Map<String, Object> kubelet = new HashMap<>(dead.settings().kubelet());
    kubelet.remove(NodeSpec.PROVIDER_ID);
    return new NodeSpec(
        spare.name(),
        dead.role(),
        spare.address(),
        spare.ssh(),
        dead.marks().withoutLabels(NodeMarks::isTopology).overriddenBy(spare.marks()),
        dead.pool(),
        new NodeSettings(kubelet, dead.settings().containerd(), dead.settings().host()),
        dead.replacement());
  }

  /** A phrase that starts with a verb. */
  public String describe() {
    return switch (kind) {
      case MOVE -> "change the address of %s from %s to %s".formatted(node, from, to);
      case CATCH_UP -> "update the addresses that %s has for the other nodes".formatted(node);
      case REPLACE -> "replace %s with the spare %s".formatted(node, to);
      case UPGRADE -> "upgrade Kubernetes from %s to %s".formatted(from, to);
      case PREPARE -> "prepare the spare %s for Kubernetes %s".formatted(node, to);
      case CREATE -> "create a server to replace " + node;
      case GROW ->
          from.isEmpty()
              ? "put %s into service".formatted(node)
              : "add the node %s for %s".formatted(node, from);
      case SHRINK -> "remove the unneeded node %s and delete its server".formatted(node);
      case UPDATE_OS -> "install operating system updates on " + node;
    };
  }

  public static String describe(List<Change> changes) {
    return changes.stream().map(change -> change.describe()).collect(Collectors.joining("; "));
  }
}
