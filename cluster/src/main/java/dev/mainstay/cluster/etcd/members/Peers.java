package dev.mainstay.cluster.etcd.members;

import dev.mainstay.cluster.facts.UnreachedPeers;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Which etcd members can reach each other, as they report it. Pure. A follower counts as healthy as
 * long as the leader reaches it, so only the followers' own reports show whether they could form a
 * quorum without the leader.
 *
 * @param misses for each master, by short name, the masters that it cannot reach
 */
public record Peers(Map<String, Set<String>> misses) {
  public Peers {
    misses = Map.copyOf(misses);
  }

  /** What these masters' members say of each other. */
  public static Peers of(Map<NodeName, UnreachedPeers> members) {
    Map<String, String> names = new HashMap<>();
    members.forEach((name, its) -> names.put(its.member(), name.value()));
    Map<String, Set<String>> misses = new HashMap<>();
    members.forEach((name, its) ->
        misses.put(
            name.value(),
            its.unreached().stream()
                .filter(names::containsKey)
                .map(id -> names.getOrDefault(id, ""))
                .collect(Collectors.toSet())));
    return new Peers(misses);
  }

  /** The same of those of {@code masters} that say anything. */
  public static <T> Peers of(
      Map<NodeName, T> masters, Function<T, Optional<UnreachedPeers>> unreached) {
    Map<NodeName, UnreachedPeers> members = new HashMap<>();
    masters.forEach((name, its) -> unreached.apply(its).ifPresent(said -> members.put(name, said)));
    return of(members);
  }

  /** The same of the masters that were looked at. */
  public static Peers of(ClusterFacts facts) {
    return of(facts.hosts(), host -> host.kubernetes().peers());
  }

  /** The short names of the voters that live. */
  public static Set<String> living(Quorum quorum) {
    return quorum.voters().stream()
        .filter(ClusterApi.Member::healthy)
        .map(member -> member.name().replaceFirst("[.].*", ""))
        .collect(Collectors.toSet());
  }

  /** Two masters whose members cannot reach each other, sorted by name. */
  public record Pair(String one, String other) {
    @Override
    public String toString() {
      return one + " and " + other;
    }
  }

  /**
   * Those of {@code living} that do not reach each other: of whom both say so. A way in one
   * direction is enough for etcd.
   */
  public List<Pair> severed(Set<String> living) {
    List<Pair> severed = new ArrayList<>();
    for (String one : new TreeSet<>(living)) {
      for (String other : new TreeSet<>(living)) {
        if (one.compareTo(other) < 0 && areSevered(one, other)) {
          severed.add(new Pair(one, other));
        }
      }
    }
    return severed;
  }

  private boolean areSevered(String one, String other) {
    return misses.getOrDefault(one, Set.of()).contains(other)
        && misses.getOrDefault(other, Set.of()).contains(one);
  }

  /**
   * How many more voters may be lost, whichever they are, before nobody can lead a majority;
   * negative where nobody can now.
   *
   * @param living the voters that live
   * @param quorum how many a leader has to reach, itself among them
   */
  public int canLose(Set<String> living, int quorum) {
    if (severed(living).isEmpty()) {
      return living.size() - quorum;
    }
    if (living.stream().noneMatch(leader -> reach(leader, living) >= quorum)) {
      return -1;
    }
    int fewest = living.size();
    for (String lost : living) {
      Set<String> rest = new HashSet<>(living);
      rest.remove(lost);
      fewest = Math.min(fewest, Math.max(-1, canLose(rest, quorum)));
    }
    return fewest + 1;
  }

  private long reach(String leader, Set<String> living) {
    return living.stream().filter(one -> !areSevered(leader, one)).count();
  }

  /** {@link #canLose(Set, int)} of these voters. */
  public int canLose(Quorum voters) {
    return canLose(living(voters), Quorum.of(voters.voters().size()));
  }

  /** {@link #problems(Set, int)} of these voters. */
  public List<Problem> problems(Quorum voters) {
    return problems(living(voters), Quorum.of(voters.voters().size()));
  }

  /**
   * What is wrong, a problem for each pair: an error where fewer may be lost for it.
   *
   * @param living the voters that live
   * @param quorum as in {@link #canLose}
   */
  public List<Problem> problems(Set<String> living, int quorum) {
    int canLose = canLose(living, quorum);
    boolean costs = canLose < living.size() - quorum;
    String until =
        !costs
            ? ""
            : canLose < 0
                ? " Until this is fixed, etcd cannot form a quorum."
                : " Until this is fixed, losing another member can break the quorum.";
    return severed(living).stream()
        .map(pair -> {
          Problem problem =
              Problem.error(
                  EtcdError.ETCD_PEERS_DISCONNECTED,
                  pair.one(),
                  "the etcd members on this master and on %s cannot reach each other"
                      .formatted(pair.other()),
                  "Allow %s to reach each other by name on TCP port 2380, in both directions. The etcd log on either master shows the error.%s"
                      .formatted(pair, until));
          return costs ? problem : problem.asWarning();
        })
        .toList();
  }
}
