package dev.mainstay.controller.absence;

import static java.util.Objects.requireNonNull;

import dev.mainstay.controller.host.Host;
import dev.mainstay.controller.host.Memory;
import dev.mainstay.controller.report.NodeReport;
import dev.mainstay.controller.verdict.NodeRecord;
import dev.mainstay.controller.verdict.Sight;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Mutable and thread-safe: measures for how long each node has given no sign of life while the API
 * was working. The count is stored on this master's disk and needs only the Leases, so it survives
 * a reboot, a mass failure, and the deletion of the Node.
 */
public final class RollCall {
  /** The kubelet renews its Lease four times in this time. */
  private static final long OVERDUE_MILLIS = 40_000;

  /** A longer time between two calls is not counted, and interrupts the count. */
  private static final long GAP_MILLIS = 30_000;

  /** Three calls are due in this time while a node is absent. */
  private static final long FRESH_MILLIS = 15_000;

  /** The stored count advances in these steps, to spare the disk of etcd. */
  private static final long STORED_STEP_MILLIS = 30_000;

  /** Two reboots. */
  private static final int MOST_CHANGES = 4;

  private final Host host;
  private final Map<String, Entry> entries = new HashMap<>();
  private long lastCall;
  private long lastRenewal;

  /** Mutable: one node. */
  private static final class Entry {
    String signOfLife;
    String renewal = "";
    long heldSeconds;
    long unchangedSince;
    boolean isAbsent;
    long millis;
    long uninterruptedMillis;
    boolean wasSilent;
    int changes;

    Entry(String signOfLife, long millis, long now) {
      this.signOfLife = signOfLife;
      this.millis = millis;
      this.isAbsent = millis > 0;
      this.unchangedSince = now;
    }
  }

  public RollCall(Host host, Map<String, Memory.Absence> stored) {
    this.host = host;
    long now = host.uptime();
    this.lastCall = now - 2 * GAP_MILLIS;
    this.lastRenewal = lastCall;
    stored.forEach((name, absence) ->
        entries.put(name, new Entry(absence.signOfLife(), absence.millis(), now)));
  }

  /**
   * Counts the time since the previous call.
   *
   * @param leases by short name, including this master's
   * @param now the uptime before they were listed
   */
  public synchronized void count(
      String self, Map<String, NodeRecord> leases, Sight sight, long now) {
    if (sight.peers().isEmpty()) {
      return;
    }
    entries.keySet().removeIf(name -> !name.equals(self) && !sight.peers().containsKey(name));
    long elapsed = now - lastCall;
    lastCall = now;
    read(self, leases.get(self), now, elapsed);
    sight.peers().keySet().forEach(name -> read(name, leases.get(name), now, elapsed));
    // If no kubelet can renew its Lease, a missing renewal proves nothing.
    boolean isWorking = elapsed <= GAP_MILLIS && now - lastRenewal <= GAP_MILLIS;
    for (String name : sight.peers().keySet()) {
      Entry entry = requireNonNull(entries.get(name));
      boolean isSilent = sight.silent().containsKey(name);
      // A machine that starts or stops responding may be rebooting. One that does so in a loop gets
      // no more time.
      boolean stirs =
          entry.isAbsent && entry.wasSilent != isSilent && ++entry.changes <= MOST_CHANGES;
      entry.wasSilent = isSilent;
      if (entry.isAbsent) {
        entry.millis += isWorking ? elapsed : 0;
        entry.uninterruptedMillis = isWorking && !stirs ? entry.uninterruptedMillis + elapsed : 0;
      }
      entry.isAbsent |= isSilent || now - entry.unchangedSince >= OVERDUE_MILLIS;
    }
  }

  /** A deleted Lease is no sign of life. A running kubelet would create it again. */
  private void read(String name, @Nullable NodeRecord lease, long now, long elapsed) {
    Entry entry = entries.get(name);
    if (entry == null || (lease != null && !lease.signOfLife().equals(entry.signOfLife))) {
      if (entry != null && elapsed <= GAP_MILLIS) {
        lastRenewal = now;
      }
      entry = new Entry(lease == null ? "" : lease.signOfLife(), 0, now);
      entries.put(name, entry);
    }
    entry.renewal = lease == null ? "" : lease.renewal();
    entry.heldSeconds = lease == null ? 0 : lease.heldSeconds(host.now());
  }

  /** Whether a node is absent, so that the next call should come sooner. */
  public synchronized boolean missesAny() {
    return entries.values().stream().anyMatch(entry -> entry.isAbsent);
  }

  /** The count of one node; 0 if it is not absent. */
  public synchronized long absentMillis(String name) {
    Entry entry = entries.get(name);
    return entry == null ? 0 : entry.millis;
  }

  /** The absent nodes, by their short names. */
  public synchronized Map<String, NodeReport.Absence> absences() {
    boolean isFresh = host.uptime() - lastCall <= FRESH_MILLIS;
    Map<String, NodeReport.Absence> absences = new HashMap<>();
    entries.forEach((name, entry) -> {
      if (entry.isAbsent) {
        absences.put(
            name,
            new NodeReport.Absence(
                entry.renewal,
                entry.millis / 1000,
                isFresh ? entry.uninterruptedMillis / 1000 : 0,
                entry.heldSeconds));
      }
    });
    return absences;
  }

  /** What must survive a reboot. */
  public synchronized Map<String, Memory.Absence> toStore() {
    Map<String, Memory.Absence> stored = new HashMap<>();
    entries.forEach((name, entry) -> {
      if (entry.millis >= STORED_STEP_MILLIS) {
        // After an hour, the count is stored every hour.
        long step = entry.millis < 3_600_000 ? STORED_STEP_MILLIS : 3_600_000;
        stored.put(name, new Memory.Absence(entry.signOfLife, entry.millis / step * step));
      }
    });
    return stored;
  }
}
