package dev.mainstay.operations.autopilot;

import dev.mainstay.cluster.lock.ClusterLock;
import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.cluster.logbook.LogbookCache;
import dev.mainstay.cluster.logbook.LogbookStore;
import dev.mainstay.cluster.logbook.OutdatedFile;
import dev.mainstay.features.autopilot.replacement.KnownAbsent;
import dev.mainstay.features.autopilot.replacement.Replacements;
import dev.mainstay.features.autopilot.run.Heartbeat;
import dev.mainstay.features.autopilot.run.LocatedCluster;
import dev.mainstay.features.autopilot.run.Searches;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.autopilot.ClusterFileEdits;
import dev.mainstay.model.file.AutopilotKeys;
import dev.mainstay.operations.UpdateClusterFile;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Owner;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a person does with autopilot. All of it works while the API is down, and with an outdated
 * cluster file.
 */
public record AutopilotControl(ManagedCluster cluster) {
  /** The state, the history, and what will become of each missing node. */
  public Inspection status() throws InterruptedException {
    try (Hosts hosts = cluster.connect()) {
      LocatedCluster located = locate(hosts);
      Inspection inspection = Inspection.of(located, cluster.spec());
      if (located.isOff()) {
        return inspection;
      }
      LogbookStore.Reading reading = located.reading();
      List<Problem> problems = new ArrayList<>(inspection.alerts());
      reading.logbook().progress().ifPresent(problems::add);
      problems.addAll(
          Replacements.explain(
              located.spec(),
              reading,
              located.evidence(hosts, cluster.spec(), cluster.clock()),
              cluster.clock().instant()));
      return inspection
          .with(Optional.empty(), problems)
          .with(new Heartbeat(hosts).read(located.spec(), reading));
    }
  }

  /** A running repair finishes, and maintenance stops before the next node. */
  public void pause(String by) throws InterruptedException {
    setPause(true, by);
  }

  /** Ends a pause, and also the halt after a failure. */
  public void resume(String by) throws InterruptedException {
    setPause(false, by);
  }

  /** Adds the changes of autopilot to the cluster file, including those of an unfinished action. */
  public ClusterFileEdits.Result updateFile() throws InterruptedException {
    try (Hosts hosts = cluster.connect()) {
      return UpdateClusterFile.apply(
          cluster.file(), OutdatedFile.missing(cluster.spec(), newestLogbook(hosts)));
    }
  }

  /** A recovery of etcd needs a current cluster file, so any copy must do. */
  private Logbook newestLogbook(Hosts hosts) throws InterruptedException {
    try {
      return locate(hosts).reading().logbook();
    } catch (Failure.Unreachable noMajority) {
      return Stream.of(
              new LogbookCache(cluster.home()).read(),
              new LogbookStore(hosts).read(cluster.spec().masters()))
          .map(LogbookStore.Reading::logbook)
          .filter(Logbook::exists)
          .max(Comparator.comparingLong(Logbook::sequence))
          .orElseThrow(() -> noMajority);
    }
  }

  /** A warning if this machine knows that the cluster file is outdated. It contacts no host. */
  public Optional<Problem> outdatedFile() {
    return OutdatedFile.problem(
        cluster.spec(), new LogbookCache(cluster.home()).read().logbook(), _ -> false);
  }

  private void setPause(boolean paused, String by) throws InterruptedException {
    try (Hosts hosts = cluster.connect()) {
      LocatedCluster located = locate(hosts);
      if (!located.reading().logbook().exists()) {
        Problem off = Inspection.off();
        throw new Failure.Failed(off.code(), off.where(), off.what(), off.remedy());
      }
      Clock clock = cluster.clock();
      ClusterSpec spec = located.masters();
      Hosts present =
          new KnownAbsent(
              hosts,
              spec.masters().stream()
                  .filter(master -> !located.reading().masters().contains(master))
                  .map(NodeSpec::name)
                  .collect(Collectors.toSet()));
      LogbookStore store = new LogbookStore(present);
      Logbook logbook = located.reading().logbook();
      if (!paused && !logbook.resume().equals(logbook)) {
        try (ClusterLock lock = ClusterLock.take(spec, present, Owner.thisProcess(clock), clock)) {
          lock.requireMajority();
          store.update(spec, Logbook::resume, clock.instant());
        }
      }
      store.setPause(spec, located.reading(), paused, by, clock.instant());
      new LogbookCache(cluster.home()).refresh(present, spec);
    }
  }

  /**
   * It searches only those applied ranges that the cluster file also lists. The server relies on
   * that.
   */
  private LocatedCluster locate(Hosts hosts) throws InterruptedException {
    return LocatedCluster.locate(
        hosts,
        cluster.spec(),
        cluster.home(),
        new Searches(cluster.spec().get(AutopilotKeys.AUTOPILOT).ranges()::contains),
        cluster.clock().instant());
  }
}
