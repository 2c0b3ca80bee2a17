package dev.mainstay.features.drill;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.etcd.members.Quorum;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Mutable: checks the cluster continuously during a fault, so that the fault is reverted if more
 * fails than the drill intended.
 *
 * <p>One failed check is not enough, because no member is healthy and the API may not respond
 * during an etcd leader election. Two in a row abort the drill.
 */
public final class AbortCondition implements AutoCloseable {
  private static final Duration ENDING = Duration.ofSeconds(1);
  private static final Duration PERIOD = Duration.ofSeconds(3);
  // what is asked on the host gives up after 5 s itself; a host that is gone says nothing at all
  private static final Duration PATIENCE = Duration.ofSeconds(10);
  private static final int PROOF = 2;

  private final Set<String> notReady = new TreeSet<>();
  private final CountDownLatch closed = new CountDownLatch(1);
  private Optional<Thread> thread = Optional.empty();
  private int bad;
  private Optional<Failure> danger = Optional.empty();

  /** Asks {@code master} every three seconds until it is closed. */
  static AbortCondition start(Observe observe, NodeSpec master) {
    return start(observe, master, Duration.ZERO);
  }

  /** The same, but the first query waits for {@code delay}. */
  public static AbortCondition start(Observe observe, NodeSpec master, Duration delay) {
    AbortCondition abort = new AbortCondition();
    abort.thread =
        Optional.of(
            Thread.ofVirtual().name("abort").start(() -> abort.run(observe, master, delay)));
    return abort;
  }

  private void run(Observe observe, NodeSpec master, Duration delay) {
    try {
      for (Duration pause = delay;
          !closed.await(pause.toMillis(), TimeUnit.MILLISECONDS);
          pause = PERIOD) {
        saw(master, observe.ask(master, PATIENCE));
      }
    } catch (InterruptedException done) {
      // the fault is over
    }
  }

  /** Takes in what {@code master} answered; empty where it did not. */
  synchronized void saw(NodeSpec master, Optional<ClusterApi> answer) {
    answer.ifPresent(api ->
        api.nodes().stream()
            .filter(node -> !node.ready())
            .forEach(node -> notReady.add(node.name())));
    boolean well = answer.map(api -> new Quorum(api.members()).isThere()).orElse(false);
    bad = well ? 0 : bad + 1;
    if (bad >= PROOF && danger.isEmpty()) {
      danger =
          Optional.of(
              new Failure.Failed(
                  DrillError.DRILL_ABORTED,
                  answer.isEmpty()
                      ? "the API server on %s stopped responding, although it was not the target of the drill"
                          .formatted(master.name())
                      : "etcd lost its quorum, which means that a master other than the drill's"
                          + " target has failed too",
                  Message.of(
                      "The fault was reverted immediately. Run %s to see what is still down.",
                      mainstay("status"))));
    }
  }

  /** Why the fault must not last any longer; empty while it may. */
  public synchronized Optional<Failure> danger() {
    return danger;
  }

  /** The full names of the nodes that were not Ready at some time. */
  synchronized Set<String> notReady() {
    return new TreeSet<>(notReady);
  }

  @Override
  public void close() {
    closed.countDown();
    // an answer that is waited for tells nothing any more
    thread.ifPresent(Thread::interrupt);
    try {
      if (thread.isPresent()) {
        // healing must not wait for a connection that does not end
        boolean _ = thread.get().join(ENDING);
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }
}
