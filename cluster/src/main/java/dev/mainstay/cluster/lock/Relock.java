package dev.mainstay.cluster.lock;

import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;

/** Takes the cluster lock again on a master that released it by rebooting. */
@FunctionalInterface
public interface Relock {
  /**
   * Takes the lock anew on {@code master} if the connection that held it there has ended, while
   * another master holds it. Where there is no other, nobody could take it during the reboot.
   *
   * @throws Failure.Unreachable if the master does not answer yet
   * @throws Failure.Locked if somebody else has it now, or may have had it
   */
  void renew(NodeSpec master) throws InterruptedException;
}
