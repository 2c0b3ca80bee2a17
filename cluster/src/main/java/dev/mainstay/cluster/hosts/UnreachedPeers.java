package dev.mainstay.cluster.hosts;

import java.util.HashSet;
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
  private static final String KEY = "cut-off ";

  public UnreachedPeers {
    unreached = Set.copyOf(unreached);
  }

  /** Reads the line {@code cut-off} of all that a script printed; empty where there is none. */
  public static Optional<UnreachedPeers> find(String text) {
    return text.lines()
        .filter(line -> line.startsWith(KEY))
        .map(line -> List.of(line.substring(KEY.length()).strip().split(" +", -1)))
        .filter(ids -> !ids.getFirst().isEmpty())
        .map(ids -> new UnreachedPeers(ids.getFirst(), new HashSet<>(ids.subList(1, ids.size()))))
        .findFirst();
  }
}
