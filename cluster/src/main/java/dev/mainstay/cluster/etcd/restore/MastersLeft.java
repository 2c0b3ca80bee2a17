package dev.mainstay.cluster.etcd.restore;

import dev.mainstay.cluster.etcd.ClusterBackup;
import dev.mainstay.cluster.etcd.members.EtcdError;
import dev.mainstay.cluster.etcd.members.EtcdFacts;
import dev.mainstay.cluster.etcd.members.EtcdView;
import dev.mainstay.cluster.etcd.members.ObserveEtcd;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.remote.Logins;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Determines whether a cluster still has a master or must be rebuilt from a {@link ClusterBackup}.
 */
public record MastersLeft(Hosts hosts, Clock clock) {

  /**
   * Goes on if any master lets us in, or none answers.
   *
   * @throws Failure.Refused if other machines have their places: who gets the cluster's keys is for
   *     its owner to say
   */
  public void refuseOtherMachines(ClusterSpec spec) throws InterruptedException {
    Map<NodeName, Failure> lost = Logins.refused(hosts, spec.masters());
    if (lost.size() == spec.masters().size()
        && lost.values().stream().anyMatch(Failure::isOtherMachine)) {
      throw noneIsLeft(lost);
    }
  }

  /** What remains of a cluster's masters. */
  public enum Left {
    /** Some, or none that is known to be gone. */
    SOME,
    /** None. */
    NONE,
    /** One that has begun the cluster anew and is not finished: an apply goes on with it. */
    BEGUN
  }

  /**
   * What is left, as far as masters answer.
   *
   * @throws Failure.Refused if none of those that answer is one, and there may be others
   */
  public Left look(ClusterSpec spec) throws InterruptedException {
    EtcdView view = new ObserveEtcd(hosts).managed(spec, clock);
    List<EtcdFacts> masters = view.joined();
    if (!masters.isEmpty()) {
      return masters.stream()
              .allMatch(one ->
                  one.stage() == Stage.JOINED
                      && one.restore()
                          .filter(its -> its.id().startsWith(ClusterBackup.REBUILD))
                          .isPresent())
          ? Left.BEGUN
          : Left.SOME;
    }
    if (view.facts().isEmpty()) {
      return Left.SOME;
    }
    if (!view.unreachable().isEmpty()) {
      throw noneIsLeft(new TreeMap<>(view.unreachable()));
    }
    // what workers find then may be the one that an earlier run began
    if (view.facts().values().stream().noneMatch(one -> one.stage() == Stage.STARTED)) {
      for (RecoverEtcd.Worker worker : RecoverEtcd.workers(spec, hosts)) {
        if (worker.answers()) {
          throw new Failure.Refused(
              EtcdError.MASTERS_RUNNING_ELSEWHERE,
              "none of the hosts in the cluster file is a master yet, but %s can still reach a ready API server"
                  .formatted(worker.node().name()),
              "Nothing was changed. The masters are running at other addresses. Put those addresses"
                  + " in the cluster file.");
        }
      }
    }
    return Left.NONE;
  }

  /** The masters that have an etcd member. Throws if one cannot be inspected. */
  public List<NodeSpec> joined(ClusterSpec spec) throws InterruptedException {
    EtcdView view = new ObserveEtcd(hosts).all(spec);
    Failure.throwIfPresent(view.unreachable().values().stream().findFirst());
    return spec.masters().stream()
        .filter(master -> view.hostMatches(master, view.joined()::contains))
        .toList();
  }

  private static Failure noneIsLeft(Map<NodeName, Failure> lost) {
    String others =
        lost.entrySet().stream()
            .filter(one -> one.getValue().isOtherMachine())
            .map(one -> " --replace " + one.getKey())
            .collect(Collectors.joining());
    return new Failure.Refused(
        EtcdError.NO_MASTER_LEFT,
        "none of the cluster's masters is reachable:\n"
            + lost.values().stream().map(Failure::getMessage).collect(Collectors.joining("\n")),
        "Nothing was changed. Bring a master back. If all masters are permanently lost, Mainstay"
            + " can rebuild the cluster from the backup. "
            + (others.isEmpty()
                ? "To do that, edit the cluster file: for each master, set the address of a new"
                    + " machine or delete the entry."
                : "If the machines that now respond at these addresses are the new masters, add `%s` to the command."
                    .formatted(others.strip())));
  }
}
