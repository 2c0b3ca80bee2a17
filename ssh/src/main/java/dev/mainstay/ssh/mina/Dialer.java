package dev.mainstay.ssh.mina;

import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.SshError;
import dev.mainstay.ssh.config.Destination;
import dev.mainstay.ssh.config.Destination.Identities;
import dev.mainstay.ssh.config.Destination.Proxy;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.security.PublicKey;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.sshd.client.SshClient;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.client.session.forward.PortForwardingTracker;
import org.apache.sshd.common.AttributeRepository;
import org.apache.sshd.common.util.net.SshdSocketAddress;

/** Opens one authenticated connection: directly, through jump hosts or through a ProxyCommand. */
record Dialer(SshClient client, HostKeys hostKeys, PrivateKeys privateKeys, Jumps jumps) {
  // three attempts of TCP
  private static final Duration CONNECT_DEADLINE = Duration.ofSeconds(5);
  private static final Duration LOGIN_DEADLINE = Duration.ofSeconds(20);
  private static final Duration KEY_EXCHANGE_DEADLINE = Duration.ofSeconds(10);
  private static final String LOOPBACK = "127.0.0.1";

  /** Provides the session to a jump host. */
  interface Jumps {
    ClientSession session(Destination jump) throws InterruptedException;
  }

  /** The addresses to connect to, and the tunnel or proxy to close with the connection. */
  private record Route(List<InetAddress> addresses, int port, Closeable carrier) {
    void close() {
      try {
        carrier.close();
      } catch (IOException gone) {
        // it was closed together with the session to the jump host
      }
    }
  }

  /** Logs in, or throws a {@link Failure.Unreachable} that says why that is not possible. */
  Connections.Opened open(NodeSpec node, Destination destination) throws InterruptedException {
    if (Thread.interrupted()) {
      // otherwise reading the key files would fail with "closed"
      throw new InterruptedException();
    }
    boolean hasOwnKeys = destination.identities().origin() != Identities.Origin.DEFAULT;
    return open(
        new Login(
            node,
            destination,
            destination.users().getFirst(),
            hostKeys.pinned(node),
            hasOwnKeys ? Login.First.KEY_FILE : Login.First.AGENT));
  }

  private Connections.Opened open(Login login) throws InterruptedException {
    login.keys =
        privateKeys.load(login.destination.identities(), hasAgent(login), login.node.label());
    login.trusted = hostKeys.trusted(login);
    Route route = route(login);
    ClientSession session = null;
    try {
      session = connect(login, route);
      session.addCloseFutureListener(_ -> route.close());
      session.auth().verify(LOGIN_DEADLINE);
      if (login.vouched != null) {
        hostKeys.pin(login.node, login.vouched);
      }
      return new Connections.Opened(session, login.fingerprint, List.copyOf(login.acceptedKeys));
    } catch (IOException | IllegalStateException failed) {
      // MINA throws the second one for a session that was closed meanwhile
      IOException broken = failed instanceof IOException io ? io : new IOException(failed);
      // with a closed session it is the connection that broke, while the agent asked a person
      boolean agentIsSilent =
          login.agent != null && login.agent.isAsked() && session != null && session.isOpen();
      closeAgent(login);
      if (session != null) {
        session.close(true);
      }
      route.close();
      MinaHost.throwIfInterrupted(broken);
      if (login.refusal != null) {
        throw login.refusal;
      }
      if (agentIsSilent) {
        throw LoginFailure.silentAgent(login, LOGIN_DEADLINE);
      }
      Optional<Login> next = nextAttempt(login, broken);
      if (next.isPresent()) {
        return open(next.get());
      }
      if (!login.isMet && route.carrier() instanceof ProxyProcess proxy) {
        throw LoginFailure.proxyCommand(login, proxy.errors());
      }
      throw LoginFailure.explain(login, broken, session != null);
    } finally {
      closeAgent(login);
    }
  }

  /** The key that the host proves to have; empty if it does not complete a key exchange. */
  Optional<PublicKey> provenKey(Login login) throws InterruptedException {
    login.isProbe = true;
    Route route = route(login);
    ClientSession session = null;
    try {
      session = connect(login, route);
      CountDownLatch closed = new CountDownLatch(1);
      session.addCloseFutureListener(_ -> closed.countDown());
      var _ = closed.await(KEY_EXCHANGE_DEADLINE.toMillis(), TimeUnit.MILLISECONDS);
    } catch (IOException failed) {
      MinaHost.throwIfInterrupted(failed);
    } finally {
      if (session != null) {
        session.close(true);
      }
      route.close();
    }
    return Optional.ofNullable(login.proven);
  }

  /** Another login that may succeed where {@code failed} did not. */
  private Optional<Login> nextAttempt(Login failed, IOException why) {
    NodeSpec node = failed.node;
    Destination to = failed.destination;
    PublicKey unknown = failed.unknown;
    if (unknown != null) {
      hostKeys.meet(failed, unknown);
      return Optional.of(new Login(node, to, failed.user, List.of(unknown), failed.first));
    }
    boolean tooManyKeys = LoginFailure.hasTooManyKeys(why);
    if (!tooManyKeys && !LoginFailure.acceptedNoKey(why)) {
      return Optional.empty();
    }
    if (tooManyKeys && failed.first == Login.First.KEY_FILE && hasAgent(failed)) {
      // the agent's sixth key may be the right one
      return Optional.of(new Login(node, to, failed.user, failed.pinned, Login.First.AGENT));
    }
    int nextUser = to.users().indexOf(failed.user) + 1;
    if (nextUser < to.users().size()) {
      return Optional.of(
          new Login(node, to, to.users().get(nextUser), failed.pinned, failed.first));
    }
    return privateKeys.unlock(failed.keys)
        ? Optional.of(
            new Login(node, to, to.users().getFirst(), failed.pinned, Login.First.KEY_FILE))
        : Optional.empty();
  }

  private static boolean hasAgent(Login login) {
    return login.destination.identities().agent().filter(Files::exists).isPresent();
  }

  private static void closeAgent(Login login) {
    UnixAgent agent = login.agent;
    if (agent != null) {
      // otherwise one of MINA's threads keeps waiting for its answer
      agent.close();
    }
  }

  /** Tries each address of the host in turn, as ssh does. */
  private ClientSession connect(Login login, Route route) throws IOException {
    for (int i = 0; true; i++) {
      try {
        return client
            .connect(
                login.user,
                new InetSocketAddress(route.addresses().get(i).getHostAddress(), route.port()),
                AttributeRepository.ofKeyValuePair(Login.KEY, login))
            .verify(CONNECT_DEADLINE)
            .getClientSession();
      } catch (IOException failed) {
        if (i == route.addresses().size() - 1 || failed instanceof InterruptedIOException) {
          throw failed;
        }
      }
    }
  }

  private Route route(Login login) throws InterruptedException {
    Optional<Proxy> proxy = login.destination.proxy();
    if (proxy.isEmpty()) {
      return direct(login);
    }
    return switch (proxy.get()) {
      case Proxy.Jump(Destination jump) -> through(jump, login);
      case Proxy.Command(String line) -> through(line, login);
    };
  }

  private static Route direct(Login login) {
    try {
      List<InetAddress> addresses = List.of(InetAddress.getAllByName(login.host()));
      return new Route(addresses, login.destination.port(), () -> {});
    } catch (UnknownHostException unknown) {
      throw new Failure.Unreachable(
          SshError.SSH_HOST_UNRESOLVED,
          login.node.label(),
          "the name " + login.host() + " cannot be resolved",
          "Check the name in the cluster file and in ~/.ssh/config.",
          true);
    }
  }

  private Route through(Destination jump, Login login) throws InterruptedException {
    ClientSession session = jumps.session(jump);
    try {
      PortForwardingTracker forward =
          session.createLocalPortForwardingTracker(
              new SshdSocketAddress(LOOPBACK, 0),
              new SshdSocketAddress(login.host(), login.destination.port()));
      return local(forward.getBoundAddress().getPort(), forward);
    } catch (IOException | IllegalStateException broken) {
      throw new Failure.Unreachable(
          SshError.JUMP_FORWARDING_FAILED,
          login.node.label(),
          "the jump host "
              + jump.alias()
              + " cannot forward the connection: "
              + LoginFailure.reason(broken),
          "Allow TCP forwarding for "
              + session.getUsername()
              + " in the sshd_config of the jump host.",
          true);
    }
  }

  private static Route through(String command, Login login) {
    try {
      ProxyProcess process = new ProxyProcess(command);
      return local(process.port(), process);
    } catch (IOException notStarted) {
      throw LoginFailure.proxyCommand(login, LoginFailure.reason(notStarted));
    }
  }

  private static Route local(int port, Closeable carrier) {
    return new Route(List.of(InetAddress.ofLiteral(LOOPBACK)), port, carrier);
  }
}
