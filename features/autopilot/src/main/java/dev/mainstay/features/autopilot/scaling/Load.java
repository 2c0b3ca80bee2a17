package dev.mainstay.features.autopilot.scaling;

import dev.mainstay.features.servers.Inventory;
import dev.mainstay.features.servers.Prices;
import dev.mainstay.model.KubernetesName;
import java.util.List;
import java.util.Set;

/**
 * The facts that scaling needs. Each is queried only if it is needed, and throws a {@code Failure}
 * if that fails.
 */
public interface Load {
  /** The UIDs of some or all of the pods that the scheduler cannot place. */
  Set<String> unschedulable() throws InterruptedException;

  Snapshot snapshot();

  Inventory inventory() throws InterruptedException;

  Prices prices() throws InterruptedException;

  boolean isBilledHourly();

  /** What would be lost with {@code node}. */
  List<String> dataOn(KubernetesName node);
}
