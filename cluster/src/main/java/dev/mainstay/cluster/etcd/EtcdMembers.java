package dev.mainstay.cluster.etcd;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.etcd.members.EtcdError;
import dev.mainstay.cluster.etcd.members.Peers;
import dev.mainstay.cluster.etcd.members.Quorum;
import dev.mainstay.cluster.facts.DiskUsage;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.ClusterName;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.model.Worded;
import java.util.ArrayList;
import java.util.List;

/**
 * The members of etcd and the state of its quorum.
 *
 * @param voters how many members have a vote
 * @param healthy how many of these take part in a quorum
 * @param quorum how many voters a quorum needs
 * @param canLose how many more voters, whichever they are, can fail before writes stop. Without a
 *     quorum it is negative, and its absolute value is the number of voters that must recover
 */
public record EtcdMembers(
    ClusterName cluster,
    List<Row> rows,
    int voters,
    int healthy,
    int quorum,
    int canLose,
    List<Problem> problems,
    List<Failure> unreachable) {
  /** That etcd's quota is reached. */
  public static final Problem FULL =
      Problem.error(
          EtcdError.ETCD_DATABASE_FULL,
          "etcd",
          "the database has reached its quota, so the cluster rejects all writes",
          Message.of("Run %s to free space.", mainstay("etcd defrag")));

  public EtcdMembers {
    rows = List.copyOf(rows);
    problems = List.copyOf(problems);
    unreachable = List.copyOf(unreachable);
  }

  /**
   * Whether there is a quorum: a member that takes part in one proves it, also where the others
   * cannot be seen from here.
   */
  public boolean hasQuorum() {
    return healthy > 0;
  }

  /** Whether there is a problem other than a warning about a disk that is filling up. */
  public boolean hasFaults() {
    return !problems.stream().allMatch(DiskUsage::isEarlyWarning);
  }

  /** The role of a member. */
  public enum Role implements Worded {
    LEADER,
    VOTER,
    LEARNER,
    /** It has no vote that anybody knows of: it is no member, or cannot be asked. */
    NONE
  }

  /**
   * One member. Numbers are 0 and strings are empty if it did not respond.
   *
   * @param id hexadecimal, as etcdctl expects it
   * @param node the short name of its master; the member's own name, if any, when it is not in the
   *     file
   * @param dbSize the size of its database file in bytes, of which {@code dbInUse} are in use
   * @param lag how many entries of the raft log it is behind the leader; -1 where that is not known
   */
  public record Row(
      String id,
      String node,
      Role role,
      boolean healthy,
      List<String> peerUrls,
      String version,
      long dbSize,
      long dbInUse,
      long revision,
      long raftTerm,
      long raftIndex,
      long lag) {
    public Row {
      peerUrls = List.copyOf(peerUrls);
    }
  }

  /** The problems of etcd, whether or not the API responds. */
  public static List<Problem> problems(ClusterSpec spec, ClusterFacts facts, Peers peers) {
    if (facts.api().isEmpty()) {
      // Broken connections may be why etcd has no leader.
      return peers.problems(peers.misses().keySet(), Quorum.of(spec.masters().size()));
    }
    ClusterApi api = facts.api().get();
    List<Problem> problems = new ArrayList<>(api.full() ? List.of(FULL) : List.of());
    problems.addAll(peers.problems(new Quorum(api.members())));
    return problems;
  }
}
