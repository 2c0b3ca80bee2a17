package dev.mainstay.cluster.pipeline;

import dev.mainstay.model.NodeName;
import dev.mainstay.model.autopilot.Change;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How much of a cluster a run takes care of.
 *
 * @param omitted the work that is left to another run
 * @param logged what the run changes in the configuration of the logbook; empty if it applies a
 *     cluster file
 */
public record Scope(Set<Work> omitted, Optional<List<Change>> logged) {
  public static final Scope EVERYTHING = new Scope(Set.of(), Optional.empty());

  /** Work that a run may omit. */
  public enum Work {
    /** Helm releases. If they are omitted, a broken or unavailable chart does not fail the plan. */
    ADDONS,
    /** The targets of the load balancer, except for the nodes that a logged change adds. */
    LOAD_BALANCER,
    /** Who may log in to the servers. */
    SSH_KEYS,
    /** Lost files, nodes that were reset, damaged volumes, and the diagnosis of other damage. */
    REPAIRS
  }

  public Scope {
    omitted = Set.copyOf(omitted);
  }

  /** Makes these {@code changes}, and omits all other work that it can. */
  public static Scope only(List<Change> changes) {
    return new Scope(Set.of(Work.values()), Optional.of(changes));
  }

  public Scope without(Work work) {
    return new Scope(
        Stream.concat(omitted.stream(), Stream.of(work)).collect(Collectors.toSet()), logged);
  }

  public boolean includes(Work work) {
    return !omitted.contains(work);
  }

  /** Whether a logged change adds {@code node}. */
  public boolean adds(NodeName node) {
    return Change.adds(logged.orElse(List.of()), node.value());
  }

  /** The dead nodes that the logged changes replace. */
  public List<NodeName> deadNodes() {
    return logged.orElse(List.of()).stream()
        .filter(change -> change.kind() == Change.Kind.REPLACE)
        .map(Change::nodeName)
        .toList();
  }
}
