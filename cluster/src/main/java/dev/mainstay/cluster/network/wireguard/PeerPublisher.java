package dev.mainstay.cluster.network.wireguard;

import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Secret;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Mutable and thread-safe: keeps the hosts' lists of peers current during one run. The nodes that
 * announce themselves while a list is being sent share the next one.
 */
final class PeerPublisher {

  static final Duration DEADLINE = Duration.ofMinutes(2);
  private static final int MAX_ROUNDS = 8;

  private final StepContext context;
  private final Tunnels tunnels;
  private final Map<NodeSpec, Peer> announced = new ConcurrentHashMap<>();
  private final Lock lock = new ReentrantLock();
  private final Set<NodeSpec> receivers = new HashSet<>();
  private final Map<NodeSpec, Failure> failures = new HashMap<>();
  private Map<NodeSpec, Peer> published = Map.of();
  private Optional<PeerList> list = Optional.empty();

  private PeerPublisher(StepContext context) {
    this.context = context;
    this.tunnels = new Tunnels(context.spec(), context.facts());
    receivers.addAll(tunnels.installed());
    receivers.addAll(tunnels.leaving().keySet());
  }

  static PeerPublisher of(StepContext context) {
    return context.shared(PeerPublisher.class, () -> new PeerPublisher(context));
  }

  /** Starts the tunnel of {@code node}, and queries its public key and its addresses. */
  void identify(NodeSpec node, boolean awaitsFlannel) throws InterruptedException {
    String output =
        context
            .remote()
            .run(
                node,
                "starting the WireGuard tunnel",
                "network/wireguard/identity",
                List.of(awaitsFlannel ? "flannel" : "-"),
                DEADLINE);
    announced.put(
        node,
        Peer.of(context.spec(), node, output)
            .orElseThrow(() ->
                new Failure.Failed(
                    WireGuardError.WIREGUARD_DOWN,
                    node.label(),
                    "the WireGuard tunnel has no key or no address",
                    "Check `journalctl -u mainstay-wireguard` on the host, and that it has the"
                        + " node's address or a default route.")));
  }

  /** Sends a list that includes {@code node} to all hosts. Only its own host must accept it. */
  void announce(NodeSpec node) throws InterruptedException {
    identify(node, false);
    lock.lockInterruptibly();
    try {
      if (!published.containsKey(node)) {
        publish(UnaryOperator.identity());
      }
      requireReceived(List.of(node));
    } finally {
      lock.unlock();
    }
  }

  /** Sends a list without the nodes that have left to all other hosts, and stores it in the API. */
  void finish() throws InterruptedException {
    lock.lockInterruptibly();
    try {
      receivers.retainAll(Set.copyOf(context.spec().nodes()));
      failures.clear();
      PeerList last = publish(all -> all.limitedTo(context.spec()));
      // A host that has failed learns the list from there.
      context.api("storing the WireGuard peers").change(PeerObjects.store(last));
      requireReceived(context.spec().nodes());
    } finally {
      lock.unlock();
    }
  }

  Optional<Peer> peer(NodeSpec node) {
    return Optional.ofNullable(announced.get(node)).or(() -> tunnels.peer(node));
  }

  private PeerList publish(UnaryOperator<PeerList> limit) throws InterruptedException {
    Map<NodeSpec, Peer> included = Map.copyOf(announced);
    PeerList base = list.isPresent() ? list.get() : newest();
    List<Peer> verified =
        context.spec().nodes().stream().flatMap(node -> peer(node).stream()).toList();
    PeerList next = limit.apply(base.with(verified)).next(context.observe().clock().instant());
    list = Optional.of(next);
    receivers.addAll(included.keySet());
    included.keySet().stream()
        .filter(node -> !published.containsKey(node))
        .forEach(failures::remove);
    Secret text = Secret.of(next.text());
    // A host that has failed once would delay every later list.
    List<NodeSpec> working =
        receivers.stream().filter(node -> !failures.containsKey(node)).toList();
    for (List<NodeSpec> round :
        rounds(working, node -> peer(node).filter(base::lacksKeyOf).isPresent())) {
      FanOut.present(round, node -> send(node, text))
          .forEach(failure -> failures.put(failure.getKey(), failure.getValue()));
    }
    published = included;
    return next;
  }

  /**
   * The order in which hosts get a list. Two hosts that learn each other's keys at the same moment
   * both begin a handshake. That delays it by 5 s, and wireguard-go may even derive different keys
   * on the two sides, which stops their traffic for 15 s.
   */
  static <T> List<List<T>> rounds(List<T> nodes, Predicate<T> hasNewKey) {
    List<T> added = nodes.stream().filter(hasNewKey).toList();
    return Stream.concat(
            Stream.of(nodes.stream().filter(hasNewKey.negate()).toList()),
            added.stream()
                .gather(Gatherers.windowFixed(Math.max(1, Math.ceilDiv(added.size(), MAX_ROUNDS)))))
        .toList();
  }

  private Optional<Map.Entry<NodeSpec, Failure>> send(NodeSpec node, Secret text)
      throws InterruptedException {
    try {
      context
          .remote()
          .feed(
              node,
              "updating the WireGuard peers",
              "network/wireguard/peers",
              text,
              List.of(),
              DEADLINE);
      return Optional.empty();
    } catch (Failure failed) {
      return Optional.of(Map.entry(node, failed));
    }
  }

  private void requireReceived(List<NodeSpec> nodes) {
    Failure.throwIfPresent(
        nodes.stream().flatMap(node -> Stream.ofNullable(failures.get(node))).findFirst());
  }

  /**
   * Only an earlier list has the keys of the unreachable nodes. After a restore, the API's is old.
   */
  private PeerList newest() {
    PeerList stored = PeerObjects.stored(context.facts()).orElse(PeerList.EMPTY);
    List<NodeSpec> newer =
        tunnels.installed().stream()
            .filter(node -> tunnels.of(node).generation() > stored.generation())
            .sorted(Comparator.comparingLong(node -> -tunnels.of(node).generation()))
            .toList();
    return newer.isEmpty()
        ? stored
        : PeerList.parse(
            new Queries(context.remote())
                .require(
                    newer, "the WireGuard peers", "network/wireguard/list", List.of(), DEADLINE));
  }
}
