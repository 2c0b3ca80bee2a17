package dev.mainstay.model.provider;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Setting;
import java.util.Map;
import java.util.Optional;

/**
 * What the provider reports about the server of a node. It is never stored in the cluster: while
 * the provider is down, it is unknown, and the Node keeps what it has.
 *
 * <p>Each part may be empty.
 */
public record Placement(String location, String providerId, String serverId) {
  /** By SSH host key, because two servers can have the name of one node. No file can set it. */
  public static final Setting<Map<String, Placement>> KEY =
      Setting.of("placements of servers", Map.of());

  private static final int LONGEST_LABEL = 63;

  /** Empty for a listed node, and if the provider has not listed its server. */
  public static Optional<Placement> of(ClusterSpec spec, NodeSpec node) {
    return node.ssh()
        .hostKey()
        .filter(_ -> NodeGroups.isInGroup(spec, node.name()))
        .map(spec.get(KEY)::get);
  }

  /** The location as a label value. If it is not one, a digest keeps similar locations apart. */
  public Optional<String> zone() {
    String valid = location.replaceAll("[^\\w.-]", "-").replaceAll("^[_.-]+|[_.-]+$", "");
    if (valid.equals(location) && valid.length() <= LONGEST_LABEL) {
      return Optional.of(location).filter(_ -> !location.isEmpty());
    }
    String digest = "%08x".formatted(location.hashCode());
    String start = valid.substring(0, Math.min(valid.length(), LONGEST_LABEL - 9));
    return Optional.of(start.isEmpty() ? digest : start + "-" + digest);
  }
}
