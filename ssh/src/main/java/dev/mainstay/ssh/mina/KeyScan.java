package dev.mainstay.ssh.mina;

import dev.mainstay.model.Address;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.KeyMatches;
import dev.mainstay.ssh.SshError;
import dev.mainstay.ssh.config.Destination;
import dev.mainstay.ssh.config.Destination.Proxy;
import dev.mainstay.ssh.config.Destinations;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.PublicKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import org.apache.sshd.client.channel.ChannelDirectTcpip;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.common.SshConstants;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.util.net.SshdSocketAddress;

/** Mutable (the rate limit): searches addresses for pinned host keys, without logging in. */
final class KeyScan {
  private static final Duration BETWEEN_CONNECTIONS = Duration.ofMillis(10);
  // two attempts of TCP
  private static final Duration CONNECT_DEADLINE = Duration.ofMillis(1500);

  private final Dialer dialer;
  private final Destinations destinations;
  private final Semaphore turn = new Semaphore(1, true);

  /** What the nodes that are searched together have in common. */
  private record Pass(int port, Optional<Proxy> proxy, String keyType) {}

  private record Wanted(NodeSpec node, PublicKey key) {}

  KeyScan(Dialer dialer, Destinations destinations) {
    this.dialer = dialer;
    this.destinations = destinations;
  }

  KeyMatches find(List<NodeSpec> nodes, List<Address> addresses) throws InterruptedException {
    Map<NodeName, List<Address>> found = new HashMap<>();
    Map<NodeName, Failure> failed = new HashMap<>();
    Map<Pass, List<Wanted>> passes = new LinkedHashMap<>();
    for (NodeSpec node : nodes) {
      try {
        PublicKey key = pinnedKey(node);
        Destination route = destinations.of(node);
        passes
            .computeIfAbsent(
                new Pass(route.port(), route.proxy(), KeyUtils.getKeyType(key)),
                _ -> new ArrayList<>())
            .add(new Wanted(node, key));
      } catch (Failure failure) {
        failed.put(node.name(), failure);
      }
    }
    for (List<Wanted> pass : passes.values()) {
      try {
        Map<Address, PublicKey> keys = scan(pass.getFirst(), addresses);
        for (Wanted wanted : pass) {
          found.put(
              wanted.node().name(),
              keys.entrySet().stream()
                  .filter(host -> KeyUtils.compareKeys(wanted.key(), host.getValue()))
                  .map(Map.Entry::getKey)
                  .toList());
        }
      } catch (Failure failure) {
        pass.forEach(wanted -> failed.put(wanted.node().name(), failure));
      }
    }
    return new KeyMatches(found, failed);
  }

  private PublicKey pinnedKey(NodeSpec node) {
    List<PublicKey> pinned = dialer.hostKeys().pinned(node);
    if (pinned.isEmpty()) {
      throw new Failure.Unreachable(
          SshError.HOST_KEY_NOT_PINNED,
          node.label(),
          "cannot search for the host, because no SSH host key is pinned for it",
          "Set its hostKey in the cluster file, or correct its address there.",
          false);
    }
    return pinned.getLast();
  }

  /** The key of each address, requested with the route and the key type of {@code sample}. */
  private Map<Address, PublicKey> scan(Wanted sample, List<Address> addresses)
      throws InterruptedException {
    Map<Address, Future<Optional<PublicKey>>> probes = new TreeMap<>();
    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    try {
      for (Address address : addresses) {
        // A reconnect happens here, so that the probes do not pile up behind it.
        Optional<ClientSession> jump = jumpOf(sample.node());
        awaitTurn();
        probes.put(address, threads.submit(() -> probe(sample, jump, address)));
      }
      Map<Address, PublicKey> keys = new TreeMap<>();
      for (var probe : probes.entrySet()) {
        probe.getValue().get().ifPresent(key -> keys.put(probe.getKey(), key));
      }
      return keys;
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof Failure failure
          ? failure
          : cannotSearch(sample.node(), LoginFailure.reason(failed));
    } finally {
      threads.shutdownNow();
    }
  }

  private Optional<ClientSession> jumpOf(NodeSpec node) throws InterruptedException {
    return switch (destinations.of(node).proxy().orElse(null)) {
      case null -> Optional.empty();
      case Proxy.Jump(Destination jump) -> Optional.of(dialer.jumps().session(jump));
      case Proxy.Command _ -> throw cannotSearch(node, "it is reached through a ProxyCommand");
    };
  }

  private Optional<PublicKey> probe(Wanted sample, Optional<ClientSession> jump, Address address)
      throws IOException, InterruptedException {
    Destination route = destinations.of(sample.node());
    // MINA blocks a platform thread for each pending connection, so it only gets open ports.
    if (!(jump.isPresent()
        ? isOpen(jump.get(), address, route.port())
        : isOpen(address, route.port()))) {
      return Optional.empty();
    }
    awaitTurn();
    return dialer.provenKey(
        new Login(
            sample.node().at(address, sample.node().ssh().ofAnotherHost()),
            new Destination(
                address.value(),
                address.value(),
                route.port(),
                route.users(),
                route.identities(),
                route.trustedKeys(),
                route.proxy()),
            route.users().getFirst(),
            List.of(sample.key()),
            Login.First.KEY_FILE));
  }

  private static boolean isOpen(Address address, int port) throws IOException {
    try (Socket socket = new Socket(java.net.Proxy.NO_PROXY)) {
      // A local error, such as too many open files, must not look like a closed port.
      socket.bind(null);
      try {
        socket.connect(
            new InetSocketAddress(InetAddress.ofLiteral(address.value()), port),
            (int) CONNECT_DEADLINE.toMillis());
        return true;
      } catch (IOException closed) {
        return false;
      }
    }
  }

  private static boolean isOpen(ClientSession jump, Address address, int port) throws IOException {
    ChannelDirectTcpip channel =
        jump.createDirectTcpipChannel(
            SshdSocketAddress.LOCALHOST_ADDRESS, new SshdSocketAddress(address.value(), port));
    try {
      channel.open().verify(CONNECT_DEADLINE);
      return true;
    } catch (IOException failed) {
      if (!jump.isOpen()
          || MinaHost.refusal(failed)
              .filter(refusal -> refusal.getReasonCode() != SshConstants.SSH_OPEN_CONNECT_FAILED)
              .isPresent()) {
        throw failed;
      }
      return false;
    } finally {
      channel.close(false);
    }
  }

  private void awaitTurn() throws InterruptedException {
    turn.acquire();
    try {
      Thread.sleep(BETWEEN_CONNECTIONS);
    } finally {
      turn.release();
    }
  }

  private static Failure cannotSearch(NodeSpec node, String reason) {
    return new Failure.Unreachable(
        SshError.HOST_SEARCH_FAILED,
        node.label(),
        "cannot search for the host: " + reason,
        "A search needs a direct route, or a jump host that forwards to the whole range. Otherwise,"
            + " correct the address in the cluster file.",
        false);
  }
}
