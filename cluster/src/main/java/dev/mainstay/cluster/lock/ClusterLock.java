package dev.mainstay.cluster.lock;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.remote.Logins;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Output;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Mutable: the lock that allows one run at a time to change a cluster. It is taken on every
 * reachable master, so two operators exclude each other even if their cluster files differ. The
 * lock is tied to the SSH connection. A heartbeat every five seconds keeps it, and it is released
 * when this process exits or the connection closes.
 *
 * <p>Any one master is enough to reject a second run. To exclude a run on the other side of a
 * network partition, a run also needs a {@linkplain #requireMajority majority}. The lock then stays
 * valid until so many masters have released it that another run could get a majority. A master that
 * this run reboots takes the lock again.
 */
public final class ClusterLock implements Relock, AutoCloseable {
  private static final int TAKEN = 75;
  private static final Duration PROOF = Duration.ofSeconds(15);
  private static final Duration LOOK = Duration.ofMillis(50);

  private final ClusterSpec spec;
  private final Hosts hosts;
  private final String owner;
  private final InstantSource clock;
  private final Map<NodeName, LockHolder> holders = new ConcurrentHashMap<>();
  private final List<Failure> unreachable = new ArrayList<>();
  private Optional<Failure> lost = Optional.empty();

  /** The masters that count, and how many of them must keep holding the lock. */
  private List<NodeSpec> voters;

  private int needed = 1;

  private ClusterLock(ClusterSpec spec, Hosts hosts, String owner, InstantSource clock) {
    this.spec = spec;
    this.voters = spec.masters();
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
    ClusterLock lock = new ClusterLock(spec, hosts, owner, clock);
    List<Failure> unreachable = lock.unreachable;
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
          "Nothing was changed because no master is reachable. If the hosts have new addresses,"
              + " pass `--search CIDR` to `apply`.",
          unreachable.stream().anyMatch(Failure::isRetryable));
    }
    return lock;
  }

  /**
   * Requires that a majority of the masters holds the lock. Call this before the first change,
   * unless the run recovers from a lost majority. If the cluster file lists masters that are not
   * etcd members, as after a recovery, a majority of the members is enough.
   *
   * @throws Failure.Unreachable if too few masters are reachable
   */
  public synchronized void requireMajority() throws InterruptedException {
    excludeNewMasters();
    int size = voters.size();
    if (holding().size() <= size / 2) {
      ensureHeld();
      List<String> members = members();
      voters =
          voters.stream()
              .filter(master -> members.contains(spec.kubernetesName(master).value()))
              .toList();
      if (holding().size() <= members.size() / 2) {
        throw new Failure.Unreachable(
            LockError.LOCK_NEEDS_MAJORITY,
            "the cluster lock needs a majority of the %d masters, but too few of them are reachable%s"
                .formatted(
                    size,
                    unreachable.stream()
                        .map(why -> "\n" + why.getMessage())
                        .collect(Collectors.joining())),
            Message.of(
                "Nothing was changed. Restore SSH access to the masters. If a majority is"
                    + " permanently lost, run %s.",
                mainstay("etcd recover")),
            true);
      }
      size = members.size();
    }
    needed = size - size / 2;
  }

  /** Another operator's file may lack the masters that have not joined, so they do not count. */
  private void excludeNewMasters() throws InterruptedException {
    List<NodeSpec> reached = holding();
    List<NodeSpec> joined = new ArrayList<>(voters);
    for (NodeSpec master : reached) {
      Output output = new RemoteScripts(hosts).look(master, "lock/joined", List.of(), PROOF);
      if (output.stdout().strip().equals("no")) {
        joined.remove(master);
      }
    }
    // A sole member already holds the lock, and needs the new masters to keep it while it reboots.
    if (joined.size() > 1 && reached.stream().anyMatch(joined::contains)) {
      voters = joined;
    }
  }

  private List<NodeSpec> holding() {
    return voters.stream().filter(master -> holder(master).anyMatch(LockHolder::isHeld)).toList();
  }

  private Stream<LockHolder> holder(NodeSpec master) {
    return Stream.ofNullable(holders.get(master.name()));
  }

  /** The names of etcd's voting members; empty if no master that holds the lock has a quorum. */
  private List<String> members() throws InterruptedException {
    for (NodeSpec master : holding()) {
      Output output = new RemoteScripts(hosts).look(master, "lock/members", List.of(), PROOF);
      if (output.isSuccess()) {
        return output.stdout().lines().toList();
      }
    }
    return List.of();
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
    Failure.throwIfPresent(lost());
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
                  "this run lost the cluster lock, because it lost its connection to the masters"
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
    Wait.upTo(patience).every(LOOK).untilTrue(() -> holding().size() < needed || isSure());
    return isSure();
  }

  private boolean isSure() {
    return voters.stream().flatMap(this::holder).filter(LockHolder::isSure).count() >= needed;
  }

  @Override
  public void close() {
    holders.values().forEach(LockHolder::release);
    holders.values().forEach(LockHolder::awaitEnd);
  }
}
