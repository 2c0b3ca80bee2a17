package dev.mainstay.features.autopilot.simulation;

import dev.mainstay.controller.host.Memory;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Mutable: a node or a spare, with everything that can be wrong with it. */
final class Machine {
  final String name;
  final String zone;
  String address;

  boolean hasJoined;
  boolean isRetired;
  boolean isOn = true;
  boolean isCut;
  boolean isPaused;

  /** Its kernel responds, but nothing else does. */
  boolean hasDeadDisk;

  /** Nobody will repair it. */
  boolean isLost;

  /** Another machine responds at its address. */
  boolean hasLostAddress;

  boolean isBehindNat;
  boolean isRestarting;
  boolean isHiddenFromAutopilot;
  boolean isCloned;
  boolean hasAnnouncedShutdown;
  boolean hasLocalData;
  boolean hasVolumes;
  boolean isCordonedByPerson;
  boolean isDrained;
  final Set<String> brokenLinks = new HashSet<>();

  long renewedAt;

  /** The last renewal before a gap, and the first one after it. */
  long leftAt;

  long returnedAt;
  long unreachableSince;

  /** Whether the fence script has confirmed since its last renewal that it is off. */
  boolean isConfirmedOff;

  Memory disk = Memory.EMPTY;
  Optional<SimulatedMaster> master = Optional.empty();

  Machine(String name, String address, String zone) {
    this.name = name;
    this.address = address;
    this.zone = zone;
  }

  boolean isOnNetwork() {
    return isOn && !isCut && !isPaused;
  }

  boolean runsPrograms() {
    return isOnNetwork() && !hasDeadDisk;
  }

  /**
   * For how long it has not renewed its Lease. A return in the last {@code unseen} milliseconds is
   * ignored.
   */
  long absentFor(long now, long unseen) {
    return now - (now - returnedAt <= unseen ? leftAt : renewedAt);
  }
}
