package dev.mainstay.cluster.facts;

import dev.mainstay.cluster.remote.KeyedLines;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The peers that a host's etcd member cannot reach, according to its log. IDs are hexadecimal, as
 * etcd prints them.
 *
 * @param member the id of the host's own member
 * @param unreached the members that it cannot reach, including those that are down
 */
public record UnreachedPeers(String member, Set<String> unreached) {

  public UnreachedPeers {
    unreached = Set.copyOf(unreached);
  }

  /** Reads the line {@code cut-off} of all that a script printed; empty where there is none. */
  public static Optional<UnreachedPeers> find(String text) {
    return KeyedLines.parse(text).getOrDefault("cut-off", List.of()).stream()
        .findFirst()
        .flatMap(UnreachedPeers::parse);
  }

  static Optional<UnreachedPeers> parse(String line) {
    List<String> ids = HostReport.words(line);
    return ids.stream()
        .findFirst()
        .map(own -> new UnreachedPeers(own, Set.copyOf(ids.subList(1, ids.size()))));
  }
}
