package dev.mainstay.cluster.etcd.members;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.SuggestedCommand;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The state of etcd as all reachable masters report it. Pure.
 *
 * @param facts the state of each master that responded
 * @param unreachable the masters that did not respond, with the reason
 */
public record EtcdView(
    ClusterSpec spec, Map<NodeName, EtcdFacts> facts, Map<NodeName, Failure> unreachable) {
  public EtcdView {
    facts = Map.copyOf(facts);
    unreachable = Map.copyOf(unreachable);
  }

  public Optional<EtcdFacts> of(NodeSpec master) {
    return Optional.ofNullable(facts.get(master.name()));
  }

  /** The masters that answered, in the file's order. */
  public List<NodeSpec> reachable() {
    return spec.masters().stream().filter(master -> of(master).isPresent()).toList();
  }

  /** The state of the reachable masters that have joined the cluster. */
  public List<EtcdFacts> joined() {
    return facts.values().stream().filter(one -> one.stage().compareTo(Stage.JOINED) >= 0).toList();
  }

  /** Those whose etcd takes part in a quorum, in the file's order. */
  public List<NodeSpec> healthy() {
    return reachable().stream().filter(master -> hostMatches(master, EtcdFacts::healthy)).toList();
  }

  /**
   * The members as that one lists them which came furthest; those that take part in a quorum go
   * before others.
   */
  public List<EtcdFacts.Member> members() {
    return facts.values().stream()
        .filter(one -> !one.members().isEmpty())
        .max(
            Comparator.comparing(EtcdFacts::healthy)
                .thenComparingLong(one -> one.revision().orElse(0))
                .thenComparing(one -> one.node().value(), Comparator.reverseOrder()))
        .map(EtcdFacts::members)
        .orElse(List.of());
  }

  /** How many members have a vote; the file's masters where nobody can be asked. */
  public int voters() {
    int voters = (int) members().stream().filter(member -> !member.learner()).count();
    return voters == 0 ? spec.masters().size() : voters;
  }

  /** Who of those that answered does not reach whom. */
  public Peers peers() {
    return Peers.of(facts, EtcdFacts::peers);
  }

  public int quorum() {
    return Quorum.of(voters());
  }

  /**
   * The masters that can give a snapshot, the best first: healthy followers, the leader, and last
   * of all members without a quorum, of which the one that came furthest is the best.
   */
  public List<NodeSpec> sources() {
    List<NodeSpec> sources = new ArrayList<>(healthy());
    sources.removeIf(master -> status(master).map(EtcdFacts.Status::learner).orElse(true));
    sources.sort(
        Comparator.comparing(master -> status(master).map(EtcdFacts.Status::leads).orElse(true)));
    if (sources.isEmpty()) {
      reachable().stream()
          .filter(master -> statusMatches(master, one -> !one.learner()))
          .sorted(
              Comparator.comparingLong((NodeSpec master) -> revision(master).orElse(0)).reversed())
          .forEach(sources::add);
    }
    return sources;
  }

  public Optional<EtcdFacts.Status> status(NodeSpec master) {
    return of(master).flatMap(EtcdFacts::status);
  }

  /** Whether {@code master} was inspected and meets {@code condition}. */
  public boolean hostMatches(NodeSpec master, Predicate<EtcdFacts> condition) {
    return of(master).filter(condition).isPresent();
  }

  /** Whether the member of {@code master} responded and meets {@code condition}. */
  public boolean statusMatches(NodeSpec master, Predicate<EtcdFacts.Status> condition) {
    return status(master).filter(condition).isPresent();
  }

  /** The furthest revision that anybody is known to have; 0 where nothing is known. */
  public long newestRevision() {
    return facts.values().stream().mapToLong(one -> one.revision().orElse(0)).max().orElse(0);
  }

  /**
   * A member that the file does not name was not asked: whether it lives, and what it has, is not
   * known.
   *
   * @throws Failure.Refused if there is one among {@code members}
   */
  public void refuseStrangers(List<EtcdFacts.Member> members) {
    Set<String> ours = new HashSet<>();
    spec.masters().forEach(master -> ours.add(spec.kubernetesName(master).value()));
    for (EtcdFacts.Member member : members) {
      if (!ours.contains(member.name())) {
        throw new Failure.Refused(
            EtcdError.UNKNOWN_ETCD_MEMBER,
            (member.name().isEmpty() ? "member " + member.id() : member.name())
                + " is an etcd member but is not a master in the cluster file",
            Message.of(
                "Nothing was changed. Add this master back to the cluster file. If etcd has a"
                    + " quorum, you can instead remove the master from the cluster with %s.",
                removalOf(member.name())));
      }
    }
  }

  /** Mainstay's id of the cluster, which all hosts of it share; empty where there is none. */
  public String clusterId() {
    Set<String> ids = new HashSet<>();
    facts.values().forEach(one -> ids.add(one.clusterId()));
    ids.remove("");
    if (ids.size() > 1) {
      throw new Failure.Refused(
          EtcdError.MASTERS_OF_DIFFERENT_CLUSTERS,
          "the masters belong to different clusters: "
              + facts.entrySet().stream()
                  .filter(one -> !one.getValue().clusterId().isEmpty())
                  .map(one -> one.getKey() + " is in cluster " + one.getValue().clusterId())
                  .sorted()
                  .collect(Collectors.joining(", ")),
          "Nothing was changed. Check the addresses in the cluster file.");
    }
    return ids.stream().findFirst().orElse("");
  }

  /**
   * The command that removes the master of an etcd member. A member that never started has no name.
   */
  public static SuggestedCommand removalOf(String member) {
    return mainstay("apply --remove " + (member.isEmpty() ? "NAME" : member.split("[.]", 2)[0]));
  }

  /**
   * The last restore or recovery on {@code master}; empty if there is none or it is unreachable.
   */
  public Optional<EtcdFacts.Restoring> restore(NodeSpec master) {
    return of(master).flatMap(EtcdFacts::restore);
  }

  /** The revision of a master's data; empty if it is unknown. */
  public OptionalLong revision(NodeSpec master) {
    return of(master).map(EtcdFacts::revision).orElse(OptionalLong.empty());
  }
}
