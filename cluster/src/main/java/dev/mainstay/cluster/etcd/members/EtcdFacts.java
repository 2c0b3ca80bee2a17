package dev.mainstay.cluster.etcd.members;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.facts.DiskUsage;
import dev.mainstay.cluster.facts.EtcdCrash;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.facts.UnreachedPeers;
import dev.mainstay.cluster.observe.EtcdctlJson;
import dev.mainstay.cluster.remote.KeyedLines;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * The state of one master's etcd member, as the member reports it. This works without a quorum.
 *
 * @param clusterId Mainstay's ID of the cluster that the host belongs to; empty if it belongs to
 *     none
 * @param hasData whether the host has etcd data, whether or not etcd is running
 * @param healthy whether the member was part of a quorum
 * @param status empty if it does not respond
 * @param members the members that it knows, including itself; empty if it does not respond
 * @param peers the peers that it cannot reach; empty if it reports none
 * @param fileRevision the revision of the database on disk, if etcd is not running
 * @param restore the progress of the last restore or recovery on this host
 * @param disk the file system of its data directory
 * @param crash the error that it exited with, if it does not respond
 */
public record EtcdFacts(
    NodeName node,
    Stage stage,
    String clusterId,
    boolean hasData,
    boolean healthy,
    Optional<Status> status,
    List<Member> members,
    Optional<UnreachedPeers> peers,
    OptionalLong fileRevision,
    Optional<Restoring> restore,
    Optional<DiskUsage> disk,
    Optional<EtcdCrash> crash) {
  /** The advice for a master with an unfinished restore or recovery. */
  public static final Message FINISH_RESTORE =
      Message.of(
          "If the restore or recovery is still running, wait for it. If it was interrupted, run its"
              + " command again to resume it, or run %s to roll it back. If it finished but skipped"
              + " a master, rejoin that master with %s.",
          mainstay("etcd undo"), mainstay("apply --replace NAME"));

  public EtcdFacts {
    members = List.copyOf(members);
  }

  /**
   * The status of a member.
   *
   * @param memberId hexadecimal, as etcdctl expects it
   * @param clusterId etcd's cluster ID in hexadecimal, which changes with each restore
   * @param dbSize the size of its database file in bytes, of which {@code dbInUse} are in use
   * @param leader the leader's member id; empty without one
   * @param applied the last applied index of the Raft log
   * @param full whether any member's database has reached its quota, so that etcd rejects writes
   */
  public record Status(
      String memberId,
      String clusterId,
      String version,
      long dbSize,
      long dbInUse,
      String leader,
      long raftTerm,
      long raftIndex,
      long applied,
      long revision,
      boolean learner,
      boolean full) {
    public boolean leads() {
      return leader.equals(memberId);
    }
  }

  /**
   * An entry of the member list.
   *
   * @param id hexadecimal
   * @param name the full name; empty while it was never started
   */
  public record Member(String id, String name, List<String> peerUrls, boolean learner) {
    public Member {
      peerUrls = List.copyOf(peerUrls);
    }
  }

  /**
   * A restore of a snapshot, or a recovery, which continues with the data of the host.
   *
   * @param snapshot the sha256 of the snapshot; empty for a recovery
   */
  public record Restoring(String id, Optional<String> snapshot, Step step) {
    /** What a host has in place of the sha256 while it is in a recovery. */
    private static final String RECOVER = "recover";

    /** The stages, in order. */
    public enum Step {
      PREPARED,
      STOPPED,
      SWAPPED,
      STARTED,
      DONE
    }

    /** Reads {@code ID SHA256 STEP} or {@code ID recover STEP}; empty for any other text. */
    private static Optional<Restoring> parse(String line) {
      String[] words = line.split(" ", -1);
      if (words.length != 3) {
        return Optional.empty();
      }
      Optional<String> snapshot =
          words[1].equals(RECOVER) ? Optional.empty() : Optional.of(words[1]);
      return Stream.of(Step.values())
          .filter(step -> step.name().equalsIgnoreCase(words[2]))
          .findFirst()
          .map(step -> new Restoring(words[0], snapshot, step));
    }

    public boolean isRecovery() {
      return snapshot.isEmpty();
    }

    /** Whether it restores the snapshot with {@code sha256}. */
    public boolean isOf(String sha256) {
      return snapshot.equals(Optional.of(sha256));
    }

    public boolean isUnfinished() {
      return step != Step.DONE;
    }
  }

  /** The revision up to which its data reaches, as far as it can be known. */
  public OptionalLong revision() {
    return status.isPresent() ? OptionalLong.of(status.get().revision()) : fileRevision;
  }

  /**
   * Reads what {@code look.sh} printed.
   *
   * @throws IllegalArgumentException if the text is torn
   */
  public static EtcdFacts parse(NodeName node, String text) {
    Map<String, String> all = new HashMap<>();
    KeyedLines.parse(text).forEach((key, values) -> all.put(key, values.getLast()));
    if (!all.containsKey("end")) {
      throw new IllegalArgumentException("the output of the inspection script is truncated");
    }
    Optional<Status> status =
        EtcdctlJson.endpoints(KeyedLines.decodeOrEmpty(all.getOrDefault("status", "")))
            .flatMap(list -> list.stream().findFirst())
            .map(endpoint -> status(endpoint.status()));
    String stage = all.getOrDefault("stage", "");
    String file = all.getOrDefault("file-revision", "");
    return new EtcdFacts(
        node,
        stage.isEmpty() ? Stage.EMPTY : Stage.of(stage),
        all.getOrDefault("cluster-id", ""),
        all.containsKey("data"),
        all.containsKey("healthy")
            // etcdctl calls it unhealthy, though it answers and has a leader
            || status.filter(one -> one.full() && !one.leader().isEmpty()).isPresent(),
        status,
        GoJson.tryRead(
                KeyedLines.decodeOrEmpty(all.getOrDefault("members", "")),
                EtcdctlJson.MemberList.class)
            .stream()
            .flatMap(list -> list.members().stream())
            .map(one -> new Member(hex(one.id()), one.name(), one.peerUrls(), one.isLearner()))
            .toList(),
        UnreachedPeers.find(text),
        file.isEmpty() ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(file)),
        Restoring.parse(all.getOrDefault("restore", "")),
        DiskUsage.parse(all.getOrDefault("disk", "")),
        Optional.ofNullable(all.get("etcd-crash")).map(EtcdCrash::parse));
  }

  private static Status status(EtcdctlJson.Status json) {
    return new Status(
        hex(json.header().member()),
        hex(json.header().cluster()),
        json.version(),
        json.dbSize(),
        json.dbSizeInUse(),
        hex(json.leader()),
        json.raftTerm(),
        json.raftIndex(),
        json.raftAppliedIndex(),
        json.header().revision(),
        json.isLearner(),
        json.isFull());
  }

  private static String hex(BigInteger id) {
    return id.signum() == 0 ? "" : id.toString(16);
  }
}
