package dev.mainstay.cluster.etcd;

import dev.mainstay.cluster.hosts.DiskUsage;
import dev.mainstay.cluster.hosts.EtcdCrash;
import dev.mainstay.cluster.hosts.Stage;
import dev.mainstay.cluster.hosts.UnreachedPeers;
import dev.mainstay.model.NodeName;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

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
  private static final ObjectMapper JSON = new ObjectMapper();

  public EtcdFacts {
    members = List.copyOf(members);
  }

  /** Facts of a member that has not crashed, and whose disk is not known. */
  public EtcdFacts(
      NodeName node,
      Stage stage,
      String clusterId,
      boolean hasData,
      boolean healthy,
      Optional<Status> status,
      List<Member> members,
      Optional<UnreachedPeers> peers,
      OptionalLong fileRevision,
      Optional<Restoring> restore) {
    this(
        node,
        stage,
        clusterId,
        hasData,
        healthy,
        status,
        members,
        peers,
        fileRevision,
        restore,
        Optional.empty(),
        Optional.empty());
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
    boolean leads() {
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

    boolean isRecovery() {
      return snapshot.isEmpty();
    }

    /** Whether it restores the snapshot with {@code sha256}. */
    boolean isOf(String sha256) {
      return snapshot.equals(Optional.of(sha256));
    }

    boolean isUnfinished() {
      return step != Step.DONE;
    }
  }

  /** The revision up to which its data reaches, as far as it can be known. */
  OptionalLong revision() {
    return status.isPresent() ? OptionalLong.of(status.get().revision()) : fileRevision;
  }

  /**
   * Reads what {@code etcd/look.sh} printed.
   *
   * @throws IllegalArgumentException if the text is torn
   */
  static EtcdFacts parse(NodeName node, String text) {
    Map<String, String> all = new HashMap<>();
    text.lines()
        .forEach(line -> {
          int space = line.indexOf(' ');
          if (space > 0) {
            all.put(line.substring(0, space), line.substring(space + 1).strip());
          }
        });
    if (!all.containsKey("end")) {
      throw new IllegalArgumentException("the output of the inspection script is truncated");
    }
    Optional<Status> status = status(tree(all, "status"));
    String stage = all.getOrDefault("stage", "");
    String file = all.getOrDefault("file-revision", "");
    return new EtcdFacts(
        node,
        stage.isEmpty() ? Stage.EMPTY : Stage.of(stage),
        all.getOrDefault("cluster-id", ""),
        all.containsKey("data"),
        all.containsKey("healthy")
            // etcdctl calls it unhealthy, though it answers and has a leader
            || status
                .filter(one -> one.full() && !one.leader().isEmpty() && !one.leader().equals("0"))
                .isPresent(),
        status,
        members(tree(all, "members")),
        UnreachedPeers.find(text),
        file.isEmpty() ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(file)),
        Restoring.parse(all.getOrDefault("restore", "")),
        DiskUsage.parse(all.getOrDefault("disk", "")),
        Optional.ofNullable(all.get("etcd-crash")).map(EtcdCrash::parse));
  }

  private static Optional<Status> status(JsonNode answer) {
    JsonNode status = answer.path(0).path("Status");
    if (!status.isObject()) {
      return Optional.empty();
    }
    JsonNode header = status.path("header");
    return Optional.of(
        new Status(
            hex(header.path("member_id")),
            hex(header.path("cluster_id")),
            status.path("version").asString(""),
            status.path("dbSize").asLong(0),
            status.path("dbSizeInUse").asLong(0),
            status.path("leader").isNumber() ? hex(status.path("leader")) : "",
            status.path("raftTerm").asLong(0),
            status.path("raftIndex").asLong(0),
            status.path("raftAppliedIndex").asLong(0),
            header.path("revision").asLong(0),
            status.path("isLearner").asBoolean(false),
            status.path("errors").toString().contains("NOSPACE")));
  }

  private static List<Member> members(JsonNode answer) {
    List<Member> members = new ArrayList<>();
    for (JsonNode member : answer.path("members")) {
      List<String> urls = new ArrayList<>();
      member.path("peerURLs").forEach(url -> urls.add(url.asString("")));
      members.add(
          new Member(
              hex(member.path("ID")),
              member.path("name").asString(""),
              urls,
              member.path("isLearner").asBoolean(false)));
    }
    return members;
  }

  /** etcd's JSON has ids as unsigned numbers of 64 bits. */
  private static String hex(JsonNode number) {
    return number.isNumber() ? number.bigIntegerValue().toString(16) : "";
  }

  private static JsonNode tree(Map<String, String> all, String key) {
    try {
      String json =
          new String(Base64.getDecoder().decode(all.getOrDefault(key, "")), StandardCharsets.UTF_8);
      return json.isBlank() ? JSON.createObjectNode() : JSON.readTree(json);
    } catch (JacksonException | IllegalArgumentException torn) {
      return JSON.createObjectNode();
    }
  }
}
