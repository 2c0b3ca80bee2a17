package dev.mainstay.cluster.status;

import dev.mainstay.cluster.checks.hosts.HostHealth;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.cluster.status.ClusterStatus.BackendStatus;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.RemoteCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Mutable: queries the local proxies of some nodes twice a second until it is closed. Each node has
 * its own thread, so an unreachable node does not delay the others.
 */
public final class WatchProxies implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(500);

  /** A node that has missed about three queries counts as unreachable. */
  private static final Duration SILENCE = Duration.ofMillis(1800);

  private static final Duration DEADLINE = Duration.ofSeconds(5);

  private final List<NodeSpec> nodes;
  private final Map<NodeName, Answer> answers = new ConcurrentHashMap<>();
  private final Set<NodeName> failed = ConcurrentHashMap.newKeySet();
  private final List<Thread> threads = new ArrayList<>();

  private record Answer(List<BackendStatus> backends, long nanos) {}

  /** The state of a node, as far as the proxies reveal it. */
  public enum State {
    /** The first query has not finished. */
    CONNECTING,
    UNREACHABLE,
    /** A master whose API server is down, or a worker whose proxy has no healthy backend. */
    FAILING,
    HEALTHY,
    /** A worker whose proxy can use only some of the masters. */
    DEGRADED;

    /** The state of a node whose proxy has these backends. */
    public static <T> State of(List<T> backends, Predicate<T> isUp) {
      return backends.stream().noneMatch(isUp)
          ? FAILING
          : backends.stream().allMatch(isUp) ? HEALTHY : DEGRADED;
    }
  }

  /** One node and the masters that its proxy forwards to. A master lists only itself. */
  public record View(NodeSpec node, State state, List<BackendStatus> backends) {}

  /** Starts to watch. */
  public WatchProxies(Hosts hosts, List<NodeSpec> nodes) {
    this.nodes = List.copyOf(nodes);
    for (NodeSpec node : nodes) {
      threads.add(Thread.ofVirtual().name("watch-" + node.name()).start(() -> watch(hosts, node)));
    }
  }

  private void watch(Hosts hosts, NodeSpec node) {
    RemoteCommand query =
        RemoteCommand.of(Scripts.script("checks/hosts/backends")).within(DEADLINE);
    try {
      Wait.forever()
          .every(PAUSE)
          .untilTrue(() -> {
            try {
              List<BackendStatus> backends =
                  AssessStatus.backends(
                      node, HostHealth.parse(hosts.login(node).run(query).stdout()));
              answers.put(node.name(), new Answer(backends, System.nanoTime()));
            } catch (Failure unreachable) {
              failed.add(node.name());
              // Servers ban clients that repeat a rejected login.
              Wait.Timer.SYSTEM.sleep(
                  unreachable.isRetryable() ? Duration.ZERO : DEADLINE.multipliedBy(6));
            }
            return false;
          });
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  /** The current state of each node, in the order given. It does not wait. */
  public List<View> views() {
    List<View> own = nodes.stream().map(this::view).toList();
    return own.stream()
        .map(view ->
            (view.state() == State.HEALTHY || view.state() == State.DEGRADED)
                    && isAvoided(view.node(), own)
                ? new View(view.node(), State.FAILING, view.backends())
                : view)
        .toList();
  }

  private View view(NodeSpec node) {
    Answer answer = answers.get(node.name());
    if (answer == null) {
      return new View(
          node, failed.contains(node.name()) ? State.UNREACHABLE : State.CONNECTING, List.of());
    }
    if (System.nanoTime() - answer.nanos() > SILENCE.toNanos()) {
      return new View(node, State.UNREACHABLE, List.of());
    }

    return new View(node, State.of(answer.backends(), BackendStatus::up), answer.backends());
  }

  /** Whether the proxies of workers know this master and all of them mark it as down. */
  private static boolean isAvoided(NodeSpec master, List<View> views) {
    List<BackendStatus> opinions =
        views.stream()
            .filter(view -> !view.node().isMaster())
            .flatMap(view -> view.backends().stream())
            .filter(backend -> backend.name().equals(master.name().value()))
            .toList();
    return !opinions.isEmpty() && opinions.stream().noneMatch(BackendStatus::up);
  }

  @Override
  public void close() {
    threads.forEach(Thread::interrupt);
  }
}
