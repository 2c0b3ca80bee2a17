package dev.mainstay.features.autopilot.run;

import dev.mainstay.cluster.discovery.FindNodes;
import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.cluster.logbook.LogbookCache;
import dev.mainstay.cluster.logbook.LogbookStore;
import dev.mainstay.features.autopilot.AutopilotError;
import dev.mainstay.features.autopilot.replacement.AppliedSpec;
import dev.mainstay.features.autopilot.replacement.Evidence;
import dev.mainstay.features.autopilot.replacement.KnownAbsent;
import dev.mainstay.features.autopilot.replacement.LiveEvidence;
import dev.mainstay.model.ClusterHome;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.autopilot.Change;
import dev.mainstay.model.file.AutopilotKeys;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A cluster whose current logbook is known.
 *
 * @param spec the applied configuration with the pending changes; the cluster file if there is no
 *     logbook
 * @param found the result of the search, if one was needed to reach the masters
 */
public record LocatedCluster(
    ClusterSpec spec,
    LogbookStore.Reading reading,
    FindNodes.Presence presence,
    Optional<FindNodes.Found> found) {
  private static final int ATTEMPTS = 4;

  /**
   * Starts with the cached logbook, and follows newer copies until a majority of the masters
   * confirms one.
   */
  public static LocatedCluster locate(
      Hosts hosts, ClusterSpec file, ClusterHome home, Searches searches, Instant now)
      throws InterruptedException {
    LogbookCache cache = new LogbookCache(home);
    LogbookStore store = new LogbookStore(hosts);
    LogbookStore.Reading known = cache.read();
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      ClusterSpec spec = specOf(known.logbook(), file);
      FindNodes.Presence presence = new FindNodes(hosts).check(spec, spec.machines());
      LogbookStore.Reading reading =
          new LogbookStore(new KnownAbsent(hosts, presence.missing())).read(spec.masters());
      Optional<FindNodes.Found> found = Optional.empty();
      if (!reading.hasMajorityOf(spec) && !isNewer(reading, known) && known.logbook().exists()) {
        FindNodes.Found result =
            searches.find(hosts, spec, file, presence.missing(), !known.pause().paused(), now);
        found = Optional.of(result);
        ClusterSpec moved =
            new AppliedSpec(known.logbook(), file)
                .toObserve(
                    Stream.concat(
                            known.logbook().pending().stream(),
                            spec.masters().stream()
                                .map(master ->
                                    Change.move(
                                        master,
                                        result
                                            .addresses()
                                            .getOrDefault(master.name(), master.address()))))
                        .toList());
        reading =
            new LogbookStore(new KnownAbsent(hosts, stillMissing(presence, result)))
                .read(moved.masters());
      }
      if (reading.hasMajorityOf(spec) && specOf(reading.logbook(), file).equals(spec)) {
        cache.write(reading);
        return new LocatedCluster(spec, reading, presence, found);
      }
      if (reading.hasMajorityOf(spec) || isNewer(reading, known)) {
        known = reading;
        continue;
      }
      // The cluster file may be newer than the cache.
      LogbookStore.Reading listed =
          file.masters().equals(spec.masters()) ? reading : store.read(file.masters());
      if (!isNewer(listed, known) && (listed.logbook().exists() || !listed.hasMajorityOf(file))) {
        found.stream()
            .flatMap(result -> result.inconclusive().values().stream())
            .findFirst()
            .ifPresent(problem -> {
              throw new Failure.Unreachable(
                  problem.code(), problem.where(), problem.what(), problem.remedy(), true);
            });
        reading.requireMajorityOf(spec);
      }
      known = listed;
    }
    throw outdated();
  }

  /** The failure for a cluster that another run has changed since it was observed. */
  public static Failure outdated() {
    return new Failure.Locked(
        AutopilotError.AUTOPILOT_DECISION_OUTDATED,
        "the cluster has changed since autopilot inspected it",
        "Nothing was changed. Autopilot decides again in its next round.");
  }

  static Set<NodeName> stillMissing(FindNodes.Presence presence, FindNodes.Found found) {
    return presence.missing().stream()
        .filter(name -> !found.addresses().containsKey(name))
        .collect(Collectors.toSet());
  }

  private static boolean isNewer(LogbookStore.Reading reading, LogbookStore.Reading known) {
    return reading.logbook().sequence() > known.logbook().sequence();
  }

  /** The applied configuration with the pending changes; {@code file} if there is no logbook. */
  public static ClusterSpec specOf(Logbook logbook, ClusterSpec file) {
    return logbook.exists() ? new AppliedSpec(logbook, file).toObserve(logbook.pending()) : file;
  }

  /**
   * The cluster without its workers, and with each master at the address where it has responded.
   */
  public ClusterSpec masters() {
    return spec.withNodes(
        spec.masters().stream()
            .map(master ->
                reading.masters().stream()
                    .filter(reached -> reached.name().equals(master.name()))
                    .findFirst()
                    .orElse(master))
            .toList());
  }

  /** Whether the applied configuration asks for nothing. */
  public boolean isOff() {
    return !reading.logbook().exists() || spec.get(AutopilotKeys.AUTOPILOT).isOff();
  }

  /** The facts about its missing nodes, which are queried when they are needed. */
  public Evidence evidence(Hosts hosts, ClusterSpec file, Clock clock) {
    Logbook logbook = reading.logbook();
    return new LiveEvidence(
        hosts,
        spec,
        () -> new AppliedSpec(logbook, file).toPlan(logbook.pending()),
        presence,
        clock);
  }
}
