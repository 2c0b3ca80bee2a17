package dev.mainstay.operations.run;

import dev.mainstay.cluster.changes.ApplyChanges;
import dev.mainstay.cluster.lock.ClusterLock;
import dev.mainstay.cluster.logbook.LogbookStore;
import dev.mainstay.cluster.logbook.OutdatedFile;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.file.AutopilotKeys;
import dev.mainstay.ssh.Hosts;
import java.util.Map;

/**
 * A plan that was made while holding the cluster lock. Closing it releases the lock.
 *
 * @param stop forbids further steps once the lock is lost
 */
public record LockedPlan(PreparedPlan prepared, StopSignal stop, Runnable unlock)
    implements AutoCloseable {
  /** Takes the lock and plans. */
  public interface Source {
    LockedPlan open(Hosts hosts) throws InterruptedException;
  }

  /** Plans, assuming that the caller holds the lock. */
  public interface Planning {
    PreparedPlan prepare() throws InterruptedException;
  }

  /** For a plan that has no master to hold a lock, or whose steps take the lock themselves. */
  public static LockedPlan withoutLock(PreparedPlan prepared) {
    return new LockedPlan(prepared, new StopSignal(), () -> {});
  }

  /** The plan of {@code run}, which holds the lock. {@code facts} are for the journal. */
  public static LockedPlan of(ApplyChanges.Run run, Proposal proposal, Map<String, String> facts) {
    return new LockedPlan(
        new PreparedPlan(proposal, facts, (listeners, _) -> run.carryOut(listeners)),
        run.stop(),
        run::close);
  }

  /** Takes the lock, and releases it again if {@code planning} fails. */
  public static LockedPlan take(ManagedCluster cluster, Hosts hosts, Planning planning)
      throws InterruptedException {
    return take(cluster, hosts, planning, true);
  }

  static LockedPlan take(
      ManagedCluster cluster, Hosts hosts, Planning planning, boolean needsMajority)
      throws InterruptedException {
    ClusterLock lock = cluster.lock(hosts);
    try {
      if (!cluster.spec().get(AutopilotKeys.AUTOPILOT).isOff()) {
        OutdatedFile.refuse(
            hosts,
            cluster.spec(),
            new LogbookStore(hosts).read(cluster.spec().masters()).logbook());
      }
      // Planning changes nothing, and its refusals are more specific.
      PreparedPlan prepared = planning.prepare();
      if (needsMajority) {
        lock.requireMajority();
      }
      return new LockedPlan(prepared, new StopSignal(lock::lost), lock::close);
    } catch (RuntimeException | InterruptedException failed) {
      lock.close();
      throw failed;
    }
  }

  @Override
  public void close() {
    unlock.run();
  }
}
