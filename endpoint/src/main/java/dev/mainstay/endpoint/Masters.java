package dev.mainstay.endpoint;

import dev.mainstay.model.NodeSpec;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Mutable: the health and the connections of all masters, guarded by one lock.
 *
 * <ul>
 *   <li>A new connection goes to the first master in the order of {@link Choice}. It never goes to
 *       a master whose etcd does not respond, because requests would hang there.
 *   <li>Two consecutive health checks change the state of a master ({@link MasterHealth}). After a
 *       failure, the next check runs sooner.
 *   <li>The connections to a master that is down are closed, but only if another master has
 *       responded since the failures began. Clients then reconnect to that master. The same applies
 *       if a master's etcd does not respond while another master is ready.
 * </ul>
 *
 * If all masters stop responding at the same time, the cause is this machine's network. Connections
 * may survive such an outage, so they stay open.
 */
final class Masters {
  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final Duration INTERVAL_AFTER_FAILURE = Duration.ofMillis(100);
  private static final Duration INTERVAL_DOWN = Duration.ofSeconds(1);
  private static final Duration UNKNOWN_ROUND_TRIP = Duration.ofMillis(250);
  private static final Duration LONGEST_ROUND_TRIP = Duration.ofSeconds(1);

  /** The first handshakes of a JVM also load and initialize TLS, which can take seconds. */
  private static final int COLD_CHECKS = 4;

  private final Map<NodeSpec, Member> members = new LinkedHashMap<>();
  private final int offset;
  private final Consumer<Change> changed;
  private long choices;
  private boolean closed;

  /**
   * Mutable, guarded by the lock: the state of one master. Times are from {@link System#nanoTime}.
   */
  private static final class Member {
    final NodeSpec node;
    final Set<Session> sessions = new LinkedHashSet<>();
    // those that it had when it went down, for as long as it is down and they are not closed
    final Set<Session> stranded = new LinkedHashSet<>();
    final CountDownLatch checked = new CountDownLatch(1);
    final Semaphore recheck = new Semaphore(0);
    MasterHealth health = MasterHealth.NONE;
    MasterState reported = MasterState.DOWN;
    Duration roundTrip = UNKNOWN_ROUND_TRIP;
    String why = "";
    int opening;
    long lastChosen;
    int downs;
    // checks are numbered: the last one, and the last ones that told of either
    long checks;
    long aliveCheck;
    long readyCheck;
    // the last one that had begun when another master came back
    long checkBeforeReturn;
    // when the last check that it answered began, and the first one that it has not answered since
    long answered;
    long failing;
    // when the last check began at which it was ready, and the first one since at which its etcd
    // did not answer
    OptionalLong ready = OptionalLong.empty();
    OptionalLong withoutEtcd = OptionalLong.empty();

    Member(NodeSpec node) {
      this.node = node;
    }
  }

  /**
   * The master that was selected for a new connection.
   *
   * @param downs how many times it had gone down when it was selected
   */
  record Chosen(NodeSpec master, int downs) {}

  /**
   * Nothing is known of them yet.
   *
   * @param offset which of them is the first among equals; endpoints of many people should not all
   *     begin with the same one
   * @param changed called under the lock for each change after the first check of a master; must
   *     not wait
   */
  Masters(List<NodeSpec> masters, int offset, Consumer<Change> changed) {
    masters.forEach(node -> members.put(node, new Member(node)));
    this.offset = offset;
    this.changed = changed;
  }

  private Member member(NodeSpec master) {
    return Objects.requireNonNull(members.get(master));
  }

  /** The state of each, in the order in which they were given. */
  synchronized Map<NodeSpec, MasterState> states() {
    Map<NodeSpec, MasterState> states = new LinkedHashMap<>();
    members.forEach((node, member) -> states.put(node, member.health.state()));
    return states;
  }

  /** Why {@code master} is not ready, by the last check that said so; empty for others. */
  synchronized String why(NodeSpec master) {
    Member member = members.get(master);
    return member == null ? "" : member.why;
  }

  /** Waits until every master was checked once, and for {@code most} at the most. */
  void awaitFirstCheck(Duration most) throws InterruptedException {
    long deadline = System.nanoTime() + most.toNanos();
    for (Member member : members.values()) {
      boolean _ =
          member.checked.await(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
    }
  }

  /** From now on no connection is added and no change reported; returns those that are open. */
  synchronized List<Session> close() {
    closed = true;
    return members.values().stream().flatMap(member -> member.sessions.stream()).toList();
  }

  // connections

  /**
   * The best master that is not in {@code tried}, with one more connection counted for it until
   * {@link #endOpening}; null if there is none.
   */
  synchronized @Nullable Chosen choose(Set<NodeSpec> tried) {
    List<Member> left = new ArrayList<>(members.values());
    Collections.rotate(left, offset);
    left.removeIf(member ->
        tried.contains(member.node)
            || (member.health.state() == MasterState.DRAINING && member.withoutEtcd.isPresent()));
    List<Member> order =
        Choice.order(
            left.stream()
                .map(member ->
                    new Choice.Candidate<>(
                        member,
                        member.health.state(),
                        member.sessions.size() + member.opening,
                        member.lastChosen))
                .toList());
    if (order.isEmpty()) {
      return null;
    }
    Member best = order.getFirst();
    best.opening++;
    best.lastChosen = ++choices;
    return new Chosen(best.node, best.downs);
  }

  /** The connection to {@code chosen} was added, or could not be opened. */
  synchronized void endOpening(Chosen chosen) {
    member(chosen.master()).opening--;
  }

  /** False, and nothing is added, if the master went down since it was chosen, or all is closed. */
  synchronized boolean add(Chosen chosen, Session session) {
    Member member = member(chosen.master());
    return !closed && member.downs == chosen.downs() && member.sessions.add(session);
  }

  synchronized void remove(Chosen chosen, Session session) {
    Member member = member(chosen.master());
    member.sessions.remove(session);
    member.stranded.remove(session);
  }

  /** How long a round trip to {@code master} takes, by how long opening connections took so far. */
  synchronized Duration roundTrip(NodeSpec master) {
    return member(master).roundTrip;
  }

  /** A connection was opened within {@code took}. */
  synchronized void reached(NodeSpec master, Duration took) {
    Member member = member(master);
    member.roundTrip = member.roundTrip.plus(took).dividedBy(2);
  }

  /** No connection could be opened; {@code master} may be farther away than {@code roundTrip}. */
  synchronized void notReached(NodeSpec master, Duration roundTrip) {
    Duration doubled = roundTrip.multipliedBy(2).plusMillis(1);
    member(master).roundTrip =
        doubled.compareTo(LONGEST_ROUND_TRIP) < 0 ? doubled : LONGEST_ROUND_TRIP;
  }

  // health checks

  /** Waits until {@code master} should be checked again; called when a check begins. */
  void awaitNextCheck(NodeSpec master) throws InterruptedException {
    Member member = member(master);
    boolean down;
    synchronized (this) {
      down = member.health.state() == MasterState.DOWN && member.checked.getCount() == 0;
    }
    Thread.sleep(INTERVAL_AFTER_FAILURE);
    boolean _ =
        member.recheck.tryAcquire(
            (down ? INTERVAL_DOWN : INTERVAL).minus(INTERVAL_AFTER_FAILURE).toMillis(),
            TimeUnit.MILLISECONDS);
    member.recheck.drainPermits();
  }

  /** Has {@code master} checked soon, if it counts as alive: until then it gets connections. */
  synchronized void recheck(NodeSpec master) {
    Member member = member(master);
    if (member.health.alive().holds()) {
      member.recheck.release();
    }
  }

  /** A check of {@code master} that begins at {@code now}, of {@link System#nanoTime}. */
  synchronized Check check(NodeSpec master, long now) {
    Member member = member(master);
    long number = ++member.checks;
    // half as often while nothing changes: it costs etcd a request
    return new Check(member, number, now, number % 2 == 1 || !member.health.isSteady());
  }

  /**
   * One health check, which receives the results of a {@link Probe}. Checks may finish out of
   * order.
   */
  final class Check implements Probe.Listener {
    private final Member member;
    private final long number;
    private final long began;
    private final boolean readiness;

    private Check(Member member, long number, long began, boolean readiness) {
      this.member = member;
      this.number = number;
      this.began = began;
      this.readiness = readiness;
    }

    /** Whether to ask for {@code /readyz} too. */
    boolean asksReadiness() {
      return readiness;
    }

    @Override
    public void alive(boolean alive, String why) {
      synchronized (Masters.this) {
        if (number < member.aliveCheck) {
          return;
        }
        member.aliveCheck = number;
        if (alive) {
          member.answered = began;
        } else if (member.health.isAnswering()) {
          member.failing = began;
        }
        update(member, member.health.afterAlive(alive), why);
        if (!alive) {
          recheck(member.node);
        }
        if (member.health.state() == MasterState.DOWN) {
          member.checked.countDown();
        }
      }
    }

    /**
     * A master that takes too long for a handshake while its connections still get answers is not
     * down but busy, or the network is: it keeps them, and gets no new ones while another is ready.
     */
    @Override
    public void late() {
      String why = "the TLS handshake did not complete within one second";
      synchronized (Masters.this) {
        if (number <= COLD_CHECKS && member.checked.getCount() > 0) {
          member.why = why;
        } else if (member.sessions.stream().noneMatch(session -> session.hasHeardSince(began))) {
          alive(false, why);
        } else if (number > member.aliveCheck) {
          ready(false, OptionalLong.empty(), why);
        }
      }
    }

    /**
     * 401 and 403 say nothing about readiness: the apiserver took the request, so it counts as
     * ready. But where another master answers the same client with 200, a 403 comes from an
     * apiserver that has just started and has not loaded its RBAC rules.
     */
    @Override
    public void readyz(int status, boolean etcd) {
      synchronized (Masters.this) {
        if (number < member.readyCheck) {
          return;
        }
        boolean forbidden = status == HttpURLConnection.HTTP_FORBIDDEN;
        boolean allowedElsewhere =
            members.values().stream().anyMatch(other -> other != member && other.ready.isPresent());
        boolean ready =
            status == HttpURLConnection.HTTP_OK
                || status == HttpURLConnection.HTTP_UNAUTHORIZED
                || (forbidden && !allowedElsewhere);
        member.ready =
            status == HttpURLConnection.HTTP_OK ? OptionalLong.of(began) : OptionalLong.empty();
        ready(
            ready,
            etcd ? OptionalLong.empty() : OptionalLong.of(member.withoutEtcd.orElse(began)),
            ready
                ? ""
                : forbidden
                    ? "it has not loaded its RBAC rules yet"
                    : "/readyz returned "
                        + status
                        + (etcd ? "" : " because its etcd does not respond"));
      }
    }

    @Override
    public void silent(String why) {
      synchronized (Masters.this) {
        ready(false, OptionalLong.empty(), why);
      }
    }

    @Override
    public void unsure() {
      // the next check tells
    }

    /** Under the lock. */
    private void ready(boolean ready, OptionalLong withoutEtcd, String why) {
      if (number < member.readyCheck || member.health.state() == MasterState.DOWN) {
        return;
      }
      member.readyCheck = number;
      member.withoutEtcd = withoutEtcd;
      update(member, member.health.afterReady(ready), why);
      if (!ready && !member.health.isSteady() && member.health.ready().holds()) {
        recheck(member.node);
      }
      member.checked.countDown();
    }
  }

  /** Under the lock: takes a master's new health, closes connections if it must, and reports it. */
  private void update(Member member, MasterHealth health, String why) {
    MasterState before = member.health.state();
    MasterState state = health.state();
    member.health = health;
    if (state == MasterState.READY) {
      member.why = "";
    } else if (!why.isEmpty()) {
      member.why = why;
    }
    if (before == MasterState.DOWN && state != before) {
      members.values().forEach(other -> other.checkBeforeReturn = other.checks);
    }
    if (state != MasterState.DOWN) {
      member.stranded.clear();
    } else if (before != state) {
      member.withoutEtcd = OptionalLong.empty(); // unknown from now on
      member.ready = OptionalLong.empty();
      member.downs++;
      member.stranded.addAll(member.sessions);
    }
    int moved = closeStranded(member) + closeWithoutEtcd(member);
    if (!closed && health.isCertain() && (state != member.reported || moved > 0)) {
      member.reported = state;
      if (member.checked.getCount() == 0) {
        changed.accept(new Change(member.node.name(), state, moved, member.why));
      }
    }
  }

  /**
   * Under the lock: closes the connections that a master had when it went down, if it still fails
   * to answer, and returns how many. Those that the master itself has ended are lost in any case;
   * the others are closed only if another master can take them.
   *
   * <p>An answer from before this master began to fail does not count: checks of the masters do not
   * begin together, so when this machine's network pauses one of them is the first to fail. After
   * the pause one of them is the first to answer: a master that is still marked down does not
   * count, and once one is back, this master must fail a check that began since.
   */
  private int closeStranded(Member member) {
    if (member.health.isAnswering()) {
      return 0;
    }
    boolean servedElsewhere =
        member.aliveCheck > member.checkBeforeReturn
            && members.values().stream()
                .anyMatch(other ->
                    other.health.state() != MasterState.DOWN
                        && other.answered - member.failing > 0);
    List<Session> moved =
        member.stranded.stream().filter(session -> servedElsewhere || session.isLeft()).toList();
    moved.forEach(member.stranded::remove);
    return cut(moved);
  }

  /**
   * Under the lock: closes the connections to a master whose etcd does not answer while another
   * master is ready, and returns how many: their requests would hang, and their watches see
   * nothing. As in {@link #closeStranded}, an answer from before that does not count: etcd may have
   * lost its quorum, which stops all masters.
   */
  private int closeWithoutEtcd(Member member) {
    boolean servedElsewhere =
        member.withoutEtcd.isPresent()
            && members.values().stream()
                .anyMatch(other ->
                    other.health.isSteady()
                        && other.ready.isPresent()
                        && other.ready.getAsLong() - member.withoutEtcd.getAsLong() > 0);
    if (member.health.state() != MasterState.DRAINING || !servedElsewhere) {
      return 0;
    }
    List<Session> moved = List.copyOf(member.sessions);
    member.sessions.clear();
    return cut(moved);
  }

  /** Closing may wait for the network, and the lock must not. */
  private static int cut(List<Session> sessions) {
    sessions.forEach(session -> Thread.ofVirtual().name("cut").start(session::cut));
    return sessions.size();
  }
}
