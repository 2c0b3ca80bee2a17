package dev.mainstay.cluster.etcd.members;

import dev.mainstay.cluster.observe.ClusterApi.Member;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Calculates whether etcd keeps its quorum without some of its members. A pure function of the
 * observed state. A membership change needs a majority of the current voters, and the remaining
 * voters need a majority of their own afterwards.
 *
 * @param voters the members that vote, healthy or not
 */
public record Quorum(List<Member> voters) {
  public Quorum {
    voters = voters.stream().filter(member -> !member.learner()).toList();
  }

  /** How many of {@code members} voters have to be healthy. */
  public static int of(int members) {
    return members / 2 + 1;
  }

  /** Whether a majority of the voters is healthy. */
  public boolean isThere() {
    return healthy(voters).size() >= of(voters.size());
  }

  private static List<Member> healthy(List<Member> members) {
    return members.stream().filter(Member::healthy).toList();
  }

  /** These voters without those of {@code ids}. */
  public Quorum without(Set<String> ids) {
    return new Quorum(voters.stream().filter(member -> !ids.contains(member.id())).toList());
  }

  /**
   * Why {@code leaving} must not be removed now, with the arithmetic; empty where it may.
   *
   * @param leaving a voter
   */
  public Optional<String> refusalToRemove(Member leaving) {
    List<Member> up = healthy(voters);
    if (up.size() < of(voters.size())) {
      return Optional.of(
          "etcd has no quorum: %d of %d members are healthy%s, but at least %d are required"
              .formatted(up.size(), voters.size(), named(up), of(voters.size())));
    }
    List<Member> rest = without(Set.of(leaving.id())).voters();
    List<Member> left = healthy(rest);
    if (left.isEmpty()) {
      return Optional.of(leaving.name() + " has the only healthy copy of the etcd data");
    }
    if (left.size() < of(rest.size())) {
      return Optional.of(
          "without %s, etcd would have %d members with %d healthy%s, but a quorum needs %d"
              .formatted(leaving.name(), rest.size(), left.size(), named(left), of(rest.size())));
    }
    return Optional.empty();
  }

  private static String named(List<Member> members) {
    return members.isEmpty()
        ? ""
        : members.stream().map(Member::name).collect(Collectors.joining(", ", " (", ")"));
  }
}
