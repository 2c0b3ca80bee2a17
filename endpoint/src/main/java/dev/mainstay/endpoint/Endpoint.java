package dev.mainstay.endpoint;

import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Channel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;

/**
 * Mutable: a port on 127.0.0.1 that forwards connections to a healthy master.
 *
 * <pre>
 * For each connection:
 *   1. Get the next master from Masters.
 *   2. Connect to it. On failure, go back to 1 immediately. Refuse the client if no master is left.
 *   3. Copy data both ways and pass on each half-close. Never close an idle connection.
 * For each master, every 500 ms (100 ms after a failure, 1 s while it is down):
 *   4. Connect and complete a TLS handshake within 1 s. Every second time, get /readyz within 3 s.
 *   5. Report the result to Masters, which closes connections that must move to another master.
 * </pre>
 *
 * A health check starts on schedule even if the previous one has not finished, so a frozen master
 * is detected within two seconds. TLS is passed through end to end: clients verify the master's
 * certificate themselves, and do not rely on the health checks for that.
 */
public final class Endpoint implements AutoCloseable {
  private static final int ROUND_TRIPS = 3;
  private static final int BACKLOG = 128;

  private final ServerSocket listener;
  private final Map<NodeSpec, Target> targets;
  private final Masters masters;
  private final BlockingQueue<Change> changes = new LinkedBlockingQueue<>();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean closed;

  /** The route to a master and its health probe. */
  private record Target(Route route, Probe probe) {}

  private Endpoint(ServerSocket listener, Map<NodeSpec, Target> targets) {
    this.listener = listener;
    this.targets = targets;
    this.masters =
        new Masters(List.copyOf(targets.keySet()), listener.getLocalPort(), changes::add);
  }

  /**
   * Begins to listen and to check the masters.
   *
   * @param routes how to reach each master
   * @param port 0 for any that is free
   * @param name the cluster's endpoint's name, which masters' certificates must have
   * @param tls makes the same context anew for each master
   * @param told called for each change after a master's first check, one at a time
   * @throws IOException if the port cannot be bound
   */
  public static Endpoint open(
      List<NodeSpec> masters,
      Function<NodeSpec, Route> routes,
      int port,
      String name,
      Function<NodeSpec, SSLContext> tls,
      Consumer<Change> told)
      throws IOException {
    ServerSocket listener = new ServerSocket();
    try {
      // connections of the port's last user may still be in TIME_WAIT
      listener.setOption(StandardSocketOptions.SO_REUSEADDR, true);
      listener.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port), BACKLOG);
    } catch (IOException taken) {
      listener.close();
      throw taken;
    }
    Map<NodeSpec, Target> targets = new LinkedHashMap<>();
    for (NodeSpec master : masters) {
      Probe probe = new Probe(master, name, tls.apply(master));
      targets.put(master, new Target(routes.apply(master), probe));
    }
    Endpoint endpoint = new Endpoint(listener, targets);
    endpoint.start(told);
    return endpoint;
  }

  private void start(Consumer<Change> told) {
    targets.forEach((master, target) ->
        threads.add(
            Thread.ofVirtual()
                .name("watch-" + master.name())
                .start(() -> watch(master, target.probe()))));
    threads.add(Thread.ofVirtual().name("tell").start(() -> tell(told)));
    threads.add(Thread.ofVirtual().name("accept").start(this::accept));
  }

  public int port() {
    return listener.getLocalPort();
  }

  /**
   * How connections reach masters: {@code direct} or {@code ssh}; {@code mixed} where they differ.
   */
  public String mode() {
    Set<String> words =
        targets.values().stream().map(target -> target.route().word()).collect(Collectors.toSet());
    return words.size() == 1 ? words.iterator().next() : "mixed";
  }

  /** How connections reach {@code master}, one of those that it was opened over. */
  public String mode(NodeSpec master) {
    return route(master).word();
  }

  private Route route(NodeSpec master) {
    return Objects.requireNonNull(targets.get(master)).route();
  }

  /** The state of each master now, in the order in which they were given. */
  public Map<NodeSpec, MasterState> masters() {
    return masters.states();
  }

  /** Why {@code master} is not ready, by the last check that said so; empty for others. */
  public String why(NodeSpec master) {
    return masters.why(master);
  }

  /** Waits until every master was checked once, and for {@code most} at the most. */
  public void awaitFirstLook(Duration most) throws InterruptedException {
    masters.awaitFirstCheck(most);
  }

  // connections

  private void accept() {
    while (!closed) {
      try {
        Socket client = listener.accept();
        Thread.ofVirtual().name("session").start(() -> serve(client));
      } catch (IOException broken) {
        // closed; or no file descriptor is free, and one may be in a moment
        if (!closed) {
          LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        }
      }
    }
  }

  private void serve(Socket client) {
    try (client) {
      client.setOption(StandardSocketOptions.TCP_NODELAY, true);
      client.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
      Set<NodeSpec> tried = new HashSet<>();
      for (Masters.Chosen chosen = masters.choose(tried);
          chosen != null;
          chosen = masters.choose(tried)) {
        tried.add(chosen.master());
        if (connect(chosen, client)) {
          return;
        }
      }
      client.setSoLinger(true, 0); // a reset: refused, and not an answer that ended early
    } catch (IOException gone) {
      // the client went away while it was served
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  /** Connects and copies until the end; false if no connection to that master could be opened. */
  private boolean connect(Masters.Chosen chosen, Socket client)
      throws IOException, InterruptedException {
    Session session;
    try {
      Channel master = open(chosen.master());
      session = new Session(client, master);
      if (!masters.add(chosen, session)) {
        master.close();
        return closed;
      }
    } catch (IOException failed) {
      masters.recheck(chosen.master());
      return false;
    } finally {
      masters.endOpening(chosen);
    }
    try {
      session.copyBothWays();
      return true;
    } finally {
      masters.remove(chosen, session);
      session.cut();
    }
  }

  /** Opens a connection; the timeout follows how long that took so far. */
  private Channel open(NodeSpec master) throws IOException, InterruptedException {
    Route route = route(master);
    Duration roundTrip = masters.roundTrip(master);
    Duration deadline = route.setupTime().plus(roundTrip.multipliedBy(ROUND_TRIPS));
    long start = System.nanoTime();
    try {
      Channel channel = route.open(master, deadline);
      masters.reached(master, Duration.ofNanos(System.nanoTime() - start));
      return channel;
    } catch (IOException failed) {
      masters.notReached(master, roundTrip);
      throw failed;
    }
  }

  // health checks

  private void watch(NodeSpec master, Probe probe) {
    while (!closed) {
      Thread.ofVirtual().name("check-" + master.name()).start(() -> check(master, probe));
      try {
        masters.awaitNextCheck(master);
      } catch (InterruptedException ended) {
        return;
      }
    }
  }

  private void check(NodeSpec master, Probe probe) {
    Masters.Check check = masters.check(master, System.nanoTime());
    try {
      probe.check(open(master), check.asksReadiness(), check);
    } catch (IOException failed) {
      check.alive(false, String.valueOf(failed.getMessage()));
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private void tell(Consumer<Change> told) {
    try {
      while (!closed) {
        told.accept(changes.take());
      }
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }

  /** Stops listening and ends every connection. */
  @Override
  public void close() {
    closed = true;
    List<Session> left = masters.close();
    threads.forEach(Thread::interrupt);
    try {
      listener.close();
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    } finally {
      left.forEach(Session::cut);
    }
  }
}
