package dev.mainstay.cluster.etcd;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.etcd.EtcdMembers.Role;
import dev.mainstay.cluster.etcd.EtcdMembers.Row;
import dev.mainstay.cluster.etcd.members.EtcdError;
import dev.mainstay.cluster.etcd.members.EtcdFacts;
import dev.mainstay.cluster.etcd.members.EtcdView;
import dev.mainstay.cluster.etcd.members.ObserveEtcd;
import dev.mainstay.cluster.etcd.members.Peers;
import dev.mainstay.cluster.facts.DiskUsage;
import dev.mainstay.cluster.facts.EtcdCrash;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Lists the etcd members as they report themselves. Changes nothing and works without a quorum. */
public record ListMembers(Hosts hosts) {

  /**
   * The members of {@code spec}'s cluster, in the file's order, then those that it does not have.
   */
  public EtcdMembers list(ClusterSpec spec) throws InterruptedException {
    return of(new ObserveEtcd(hosts).all(spec));
  }

  static EtcdMembers of(EtcdView view) {
    ClusterSpec spec = view.spec();
    List<EtcdFacts.Member> members = view.members();
    long leaderIndex =
        view.healthy().stream()
            .flatMap(master -> view.status(master).stream())
            .mapToLong(EtcdFacts.Status::raftIndex)
            .max()
            .orElse(-1);
    List<Row> rows = new ArrayList<>();
    List<Problem> problems = new ArrayList<>();
    Set<String> listed = new HashSet<>();
    for (NodeSpec master : spec.masters()) {
      Optional<EtcdFacts.Member> member =
          members.stream()
              .filter(one -> one.name().equals(spec.kubernetesName(master).value()))
              .findFirst();
      member.ifPresent(one -> listed.add(one.id()));
      Optional<Problem> restore = restoreThatBrokeOff(view, master);
      restore.ifPresent(problems::add);
      problems.addAll(
          DiskUsage.problems(master, view.of(master).flatMap(EtcdFacts::disk).stream().toList()));
      // what a restore holds answers nobody
      boolean mayAnswer =
          view.restore(master)
              .filter(EtcdFacts.Restoring::isUnfinished)
              .map(EtcdFacts.Restoring::step)
              .filter(step ->
                  step == EtcdFacts.Restoring.Step.STOPPED
                      || step == EtcdFacts.Restoring.Step.SWAPPED)
              .isEmpty();
      if (member.isEmpty() && view.status(master).isEmpty()) {
        if (mayAnswer && view.hostMatches(master, one -> one.stage() == Stage.PROVISIONED)) {
          problems.add(doesNotAnswer(view, master));
        }
        continue;
      }
      rows.add(row(view, master, member, leaderIndex));
      problems(view, master, member, mayAnswer, problems);
    }
    for (EtcdFacts.Member member : members) {
      if (!listed.contains(member.id())) {
        rows.add(
            new Row(
                member.id(),
                member.name(),
                member.learner() ? Role.LEARNER : Role.VOTER,
                false,
                member.peerUrls(),
                "",
                0,
                0,
                0,
                0,
                0,
                -1));
        problems.add(
            Problem.error(
                EtcdError.UNKNOWN_ETCD_MEMBER,
                member.name().isEmpty() ? "member " + member.id() : member.name(),
                "is an etcd member but is not a master in the cluster file; Mainstay did not query"
                    + " it and counts it as unhealthy",
                Message.of(
                    "If you deleted it from the cluster file, run %s. If an interrupted join left"
                        + " it behind, run %s.",
                    EtcdView.removalOf(member.name()), mainstay("apply"))));
      }
    }
    return withQuorum(view, rows, problems);
  }

  private static EtcdMembers withQuorum(EtcdView view, List<Row> rows, List<Problem> problems) {
    Set<String> healthy =
        rows.stream()
            .filter(row -> row.healthy() && row.role() != Role.LEARNER && row.role() != Role.NONE)
            .map(Row::node)
            .collect(Collectors.toSet());
    Set<String> answering =
        view.reachable().stream()
            .filter(master -> view.statusMatches(master, one -> !one.learner()))
            .map(master -> master.name().value())
            .collect(Collectors.toSet());
    severalClusters(view, problems);
    if (view.reachable().stream()
        .anyMatch(master -> view.statusMatches(master, EtcdFacts.Status::full))) {
      problems.add(EtcdMembers.FULL);
    }
    Peers peers = view.peers();
    // also of those that take no part in a quorum, as this may be why
    problems.addAll(peers.problems(answering, view.quorum()));
    return new EtcdMembers(
        view.spec().name(),
        rows,
        view.voters(),
        healthy.size(),
        view.quorum(),
        !healthy.isEmpty()
            ? Math.max(0, peers.canLose(healthy, view.quorum()))
            : Math.min(-1, answering.size() - view.quorum()),
        problems,
        List.copyOf(view.unreachable().values()));
  }

  private static Row row(
      EtcdView view, NodeSpec master, Optional<EtcdFacts.Member> member, long leaderIndex) {
    Optional<EtcdFacts.Status> status = view.status(master);
    boolean healthy = view.hostMatches(master, EtcdFacts::healthy);
    boolean learner =
        member
            .map(EtcdFacts.Member::learner)
            .or(() -> status.map(EtcdFacts.Status::learner))
            .orElse(false);
    Role role =
        member.isEmpty()
            ? Role.NONE
            : learner
                ? Role.LEARNER
                : status.map(EtcdFacts.Status::leads).orElse(false) ? Role.LEADER : Role.VOTER;
    return new Row(
        member
            .map(EtcdFacts.Member::id)
            .or(() -> status.map(EtcdFacts.Status::memberId))
            .orElse(""),
        master.name().value(),
        role,
        healthy,
        member.map(EtcdFacts.Member::peerUrls).orElse(List.of()),
        status.map(EtcdFacts.Status::version).orElse(""),
        status.map(EtcdFacts.Status::dbSize).orElse(0L),
        status.map(EtcdFacts.Status::dbInUse).orElse(0L),
        status.map(EtcdFacts.Status::revision).orElse(0L),
        status.map(EtcdFacts.Status::raftTerm).orElse(0L),
        status.map(EtcdFacts.Status::raftIndex).orElse(0L),
        leaderIndex < 0 || status.isEmpty()
            ? -1
            : Math.max(0, leaderIndex - status.get().applied()));
  }

  private static void problems(
      EtcdView view,
      NodeSpec master,
      Optional<EtcdFacts.Member> member,
      boolean mayAnswer,
      List<Problem> problems) {
    String where = master.name().value();
    if (view.of(master).isPresent() && view.status(master).isEmpty()) {
      if (mayAnswer) {
        problems.add(doesNotAnswer(view, master));
      }
    } else if (view.of(master).isPresent() && !view.of(master).get().healthy()) {
      problems.add(
          Problem.error(
              EtcdError.MEMBER_WITHOUT_QUORUM,
              where,
              "the etcd member is not part of a quorum",
              view.healthy().isEmpty()
                  ? Message.of(
                      "Bring the other masters back. If a majority of the masters is permanently"
                          + " lost, run %s.",
                      mainstay("etcd recover"))
                  : Message.of(
                      "Run %s to see what is wrong with this master.", mainstay("status"))));
    }
    String url = "https://" + view.spec().dnsName(master) + ":2380";
    if (member.isPresent() && !member.get().peerUrls().equals(List.of(url))) {
      problems.add(
          Problem.warning(
              EtcdError.MEMBER_REGISTERED_BY_ADDRESS,
              where,
              "the etcd member is registered by address instead of by name: "
                  + member.get().peerUrls(),
              Message.of("Run %s to register it by name.", mainstay("apply"))));
    }
  }

  private static Problem doesNotAnswer(EtcdView view, NodeSpec master) {
    Optional<EtcdCrash> crash = view.of(master).flatMap(EtcdFacts::crash);
    if (crash.isPresent()) {
      boolean othersHaveData =
          view.spec().masters().stream()
              .filter(other -> !other.equals(master))
              .anyMatch(other ->
                  view.of(other)
                      .flatMap(EtcdFacts::crash)
                      .filter(EtcdCrash::isDataCorrupt)
                      .isEmpty());
      return crash.get().problem(master.name(), !view.healthy().isEmpty(), othersHaveData);
    }
    return Problem.error(
        EtcdError.ETCD_NOT_RESPONDING,
        master.name().value(),
        "etcd does not respond",
        "On this master, find the container with `crictl ps -a --name etcd` and read its log with"
            + " `crictl logs ID`.");
  }

  private static Optional<Problem> restoreThatBrokeOff(EtcdView view, NodeSpec master) {
    return view.restore(master)
        .filter(restore ->
            restore.step().compareTo(EtcdFacts.Restoring.Step.STOPPED) >= 0
                && restore.isUnfinished())
        .map(restore ->
            Problem.error(
                EtcdError.RESTORE_UNFINISHED,
                master.name().value(),
                restore.id() + " has not finished on this master",
                EtcdFacts.FINISH_RESTORE));
  }

  /** Masters that were dead while the others were recovered, and came back with their old data. */
  private static void severalClusters(EtcdView view, List<Problem> problems) {
    Set<String> ids = new TreeSet<>();
    for (NodeSpec master : view.reachable()) {
      view.status(master).ifPresent(status -> ids.add(status.clusterId()));
    }
    if (ids.size() > 1) {
      String who =
          view.reachable().stream()
              .flatMap(master ->
                  view.status(master).stream()
                      .map(status ->
                          master.name()
                              + " in "
                              + status.clusterId()
                              + " at revision "
                              + status.revision()))
              .collect(Collectors.joining(", "));
      problems.add(
          Problem.error(
              ObservationError.ETCD_SPLIT_BRAIN,
              "etcd",
              "the masters are in " + ids.size() + " different etcd clusters (split brain): " + who,
              Message.of(
                  "The masters with the lower revision have old data, because they were down during"
                      + " a recovery or restore. Power them off immediately, or reinstall each of"
                      + " them with %s.",
                  mainstay("apply --replace NAME"))));
    }
  }
}
