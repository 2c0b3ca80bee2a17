package dev.mainstay.features.autopilot.alerts;

import dev.mainstay.model.NodeName;
import java.util.Set;

/** The masters' list of the instances that can send alerts, and their ledger. */
public interface Roster {
  /** Tells the masters that the instance {@code id} is running. A failed master is left out. */
  Roll announce(String id, String rank) throws InterruptedException;

  /** Ignores failures. The next {@link Roll} shows them. */
  void store(Ledger ledger, Set<NodeName> masters) throws InterruptedException;
}
