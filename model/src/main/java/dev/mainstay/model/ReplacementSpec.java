package dev.mainstay.model;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What the entry of a machine specifies about automatic replacement.
 *
 * @param replace whether a spare may replace this node; see {@link ClusterSpec#isReplaceable}
 * @param roles the roles that this spare may take
 * @param pools the pools whose nodes this spare may replace. If absent, it may replace any node. An
 *     empty list stands for the nodes without a pool.
 */
public record ReplacementSpec(
    Optional<Boolean> replace, Set<Role> roles, Optional<List<String>> pools) {
  public static final ReplacementSpec DEFAULT = ofNode(Optional.empty());

  public ReplacementSpec {
    roles = Set.copyOf(roles);
    pools = pools.map(List::copyOf);
  }

  public static ReplacementSpec ofNode(Optional<Boolean> replace) {
    return new ReplacementSpec(replace, Set.of(Role.values()), Optional.empty());
  }

  /** Whether a spare with these settings may take the place of {@code node}. */
  public boolean accepts(NodeSpec node) {
    return roles.contains(node.role())
        && pools
            .map(names -> node.pool().map(names::contains).orElse(names.isEmpty()))
            .orElse(true);
  }
}
