package dev.mainstay.cluster.lock;

import dev.mainstay.cluster.remote.Logins;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Mutable: the lock that allows one run at a time to change a cluster. It is taken on every
 * reachable master, so two operators exclude each other even if their cluster files differ. The
 * lock is tied to the SSH connection. A heartbeat every five seconds keeps it, and it is released
 * when this process exits or the connection closes.
 *
 * <p>Any one master is enough to reject a second run. The lock therefore stays valid as long as one
 * master has held it without interruption, even if others are reset or become unreachable. Once the
 * last such master releases the lock, this run has lost it permanently. A master that this run
 * reboots takes the lock again.
 */
public final class ClusterLock implements Relock, AutoCloseable {
  private static final int TAKEN = 75;
  private static final Duration PROOF = Duration.ofSeconds(15);
  private static final Duration LOOK = Duration.ofMillis(50);

  private final Hosts hosts;
  private final String owner;
  private final InstantSource clock;
  private final Map<NodeName, LockHolder> holders = new ConcurrentHashMap<>();
  private Optional<Failure> lost = Optional.empty();

  private ClusterLock(Hosts hosts, String owner, InstantSource clock) {
    this.hosts = hosts;
    this.owner = owner;
    this.clock = clock;
  }

  /**
   * Takes the lock of {@code spec}'s cluster.
   *
   * @param owner who takes it and since when, for whoever comes second
   * @param clock one that goes on while this machine sleeps
   * @throws Failure.Locked if somebody has it
   * @throws Failure.Unreachable if no master can be reached, with each and why
   */
  public static ClusterLock take(ClusterSpec spec, Hosts hosts, String owner, InstantSource clock)
      throws InterruptedException {
    Map<NodeName, Failure> silent = Logins.refused(hosts, spec.nodes());
    ClusterLock lock = new ClusterLock(hosts, owner, clock);
    List<Failure> unreachable = new ArrayList<>();
    boolean held = false;
    try {
      for (NodeSpec master : spec.masters()) {
        if (silent.get(master.name()) instanceof Failure.Unreachable lost) {
          unreachable.add(lost);
          continue;
        }
        try {
          lock.takeOn(master);
          held = true;
        } catch (Failure.Unreachable lost) {
          unreachable.add(lost);
        }
      }
    } catch (RuntimeException | InterruptedException taken) {
      lock.close();
      throw taken;
    }
    if (!held && !unreachable.isEmpty()) {
      lock.close();
      throw Logins.unreachable(
          LockError.NO_MASTER_REACHABLE,
          unreachable,
          "Nothing was changed because no master is reachable.",
          unreachable.stream().anyMatch(Failure::isRetryable));
    }
    return lock;
  }

  private void takeOn(NodeSpec master) throws InterruptedException {
    LockHolder holder = LockHolder.start(hosts.login(master), owner, clock, System::nanoTime);
    holders.put(master.name(), holder);
    String said = holder.firstWord();
    if (!said.equals("locked")) {
      throw new Failure.Locked(
          LockError.CLUSTER_LOCKED,
          "another run is changing the cluster"
              + (said.equals("exit " + TAKEN)
                  ? "; " + master.name() + " does not report who started it"
                  : ": " + said),
          "Wait for that run to finish, or ask its owner to stop it with Ctrl-C. A run that has"
              + " lost its connection releases the lock within 30 seconds.");
    }
  }

  @Override
  public void renew(NodeSpec master) throws InterruptedException {
    LockHolder holder = holders.get(master.name());
    if (holder == null || holder.hasEnded()) {
      if (holders.size() > 1) {
        // else another run may have had it on the others meanwhile
        ensureHeld();
      }
      takeOn(master);
    } else if (!holder.isSure()) {
      // its end has not come here yet
      throw new Failure.Unreachable(
          LockError.LOCK_NO_RESPONSE, master.name() + " does not respond", "", true);
    }
  }

  /**
   * Goes on only while the lock is held: to be called after every wait for a person.
   *
   * @throws Failure.Locked as {@link #lost} says
   */
  public void ensureHeld() throws InterruptedException {
    Optional<Failure> gone = lost();
    if (gone.isPresent()) {
      throw gone.get();
    }
  }

  /**
   * Why this run may change nothing more; empty while the lock is held. Answers at once, but where
   * no master has answered a beat lately: then it asks them, for 15 s at the most.
   */
  public Optional<Failure> lost() throws InterruptedException {
    return lost(PROOF);
  }

  synchronized Optional<Failure> lost(Duration patience) throws InterruptedException {
    if (lost.isEmpty() && !isProven(patience)) {
      lost =
          Optional.of(
              new Failure.Locked(
                  LockError.CLUSTER_LOCK_LOST,
                  "this run lost the cluster lock, because it lost its connection to every master"
                      + " that held the lock",
                  "This usually happens when the network goes down or the control machine goes to"
                      + " sleep. Another run may have changed the cluster in the meantime. Run the"
                      + " same command again. Mainstay inspects the cluster again and keeps the"
                      + " completed work."));
    }
    return lost;
  }

  private boolean isProven(Duration patience) throws InterruptedException {
    if (isSure()) {
      return true;
    }
    holders.values().forEach(LockHolder::ask);
    long start = System.nanoTime();
    while (System.nanoTime() - start < patience.toNanos()
        && !holders.values().stream().allMatch(LockHolder::hasEnded)) {
      if (isSure()) {
        return true;
      }
      Thread.sleep(LOOK);
    }
    return isSure();
  }

  private boolean isSure() {
    return holders.values().stream().anyMatch(LockHolder::isSure);
  }

  @Override
  public void close() {
    holders.values().forEach(LockHolder::release);
    holders.values().forEach(LockHolder::awaitEnd);
  }
}
