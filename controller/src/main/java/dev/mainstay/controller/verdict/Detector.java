package dev.mainstay.controller.verdict;

import dev.mainstay.controller.host.Host;
import dev.mainstay.controller.host.Peer;
import dev.mainstay.controller.host.Settings;
import dev.mainstay.controller.report.NodeReport.Contact;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Mutable: finds the nodes that this master suspects. It uses the probes of the local proxy and the
 * kernel's record of packets, so it depends on no process on the other node.
 */
public final class Detector {
  public static final long INTERVAL_MILLIS = 5000;

  /** Nodes whose last packets are this close have failed together. */
  private static final long TOGETHER_MILLIS = 30_000;

  /** Nodes that fail together reach the timeout a moment apart. */
  private static final long EARLY_MILLIS = 300;

  private final Host host;
  private final long timeout;
  private final Map<String, Long> roundTrips = new HashMap<>();

  /** The uptime at the last packet from each silent address. It outlasts the kernel's record. */
  private Map<String, Long> silentSince = Map.of();

  private Set<String> massFailure;
  private long due;

  /** {@code massFailure} has the nodes that an earlier process has seen fail together. */
  public Detector(Host host, Settings settings, Set<String> massFailure) {
    this.host = host;
    this.timeout = settings.deadAfterMillis();
    this.massFailure = massFailure;
    this.due = host.uptime();
  }

  /** The uptime of the next observation, unless a probe changes its result earlier. */
  public long due() {
    return due;
  }

  /** These nodes are not suspected until they are heard, because they may be the last to boot. */
  public Set<String> massFailure() {
    return massFailure;
  }

  public Sight observe() {
    due = host.uptime() + INTERVAL_MILLIS;
    Map<String, Peer> peers = new LinkedHashMap<>();
    Set<String> addresses = new HashSet<>();
    boolean allAreUp = true;
    for (Peer peer : host.peers()) {
      peers.put(peer.name(), peer);
      addresses.add(peer.address());
      allAreUp &= peer.isUp();
    }
    if (!peers.isEmpty()) {
      host.recordPackets(addresses);
    }
    if (peers.isEmpty() || (allAreUp && massFailure.isEmpty() && silentSince.isEmpty())) {
      roundTrips.clear();
      return new Sight(peers, List.of(), Map.of());
    }
    // With the earlier time, a pause of this process cannot make a packet look older than it is.
    long now = host.uptime();
    Map<String, Long> ages = host.packetAges();
    Map<String, Long> since = new HashMap<>();
    Map<String, Sight.Silence> silent = new HashMap<>();
    for (Peer peer : peers.values()) {
      Long age = ages.get(peer.address());
      Long last = age == null ? silentSince.get(peer.address()) : Long.valueOf(now - age);
      if (last == null) {
        if (!peer.isUp()) {
          silent.put(peer.name(), new Sight.Silence(Contact.NEVER_HEARD, now));
        }
        continue;
      }
      if (now - last >= timeout - EARLY_MILLIS && (age != null || !peer.isUp())) {
        since.put(peer.address(), last);
      }
      if (!peer.isUp() && now - last < timeout) {
        due = Math.min(due, last + timeout + 20);
      }
    }
    silentSince = since;
    classify(peers.values(), silent, now);
    return new Sight(peers, host.masters(), silent);
  }

  /** Adds the nodes in {@link #silentSince} to {@code silent}. */
  private void classify(Collection<Peer> peers, Map<String, Sight.Silence> silent, long now) {
    int nodes = peers.size() + 1;
    boolean mostAreSilent = 2 * (silent.size() + silentSince.size()) > nodes;
    Set<String> together = new HashSet<>(silent.keySet());
    together.retainAll(massFailure);
    for (Peer peer : peers) {
      Long last = silentSince.get(peer.address());
      if (last == null) {
        roundTrips.remove(peer.address());
        continue;
      }
      // A node that failed long before the others is ignored only while they are unreachable.
      if (massFailure.contains(peer.name())
          || (mostAreSilent && now - last <= TOGETHER_MILLIS)
          || isInLargeGroup(last, nodes)) {
        together.add(peer.name());
      }
      if (mostAreSilent || together.contains(peer.name())) {
        silent.put(peer.name(), new Sight.Silence(Contact.MASS_FAILURE, last));
      } else if (!peer.isUp() && now - last >= timeout) {
        long certain =
            last + timeout + 8 * roundTrips.computeIfAbsent(peer.address(), host::roundTrip);
        if (now >= certain) {
          silent.put(peer.name(), new Sight.Silence(Contact.SUSPECTED, last));
        } else {
          due = Math.min(due, certain + 20);
        }
      }
    }
    massFailure = together;
  }

  private boolean isInLargeGroup(long last, int nodes) {
    int limit = Math.clamp(nodes / 3, 1, 10);
    return silentSince.values().stream()
            .filter(other -> Math.abs(other - last) <= TOGETHER_MILLIS)
            .limit(limit + 1L)
            .count()
        > limit;
  }
}
