package dev.mainstay.endpoint;

import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Channel;
import dev.mainstay.ssh.Host;
import dev.mainstay.ssh.Hosts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** How the control machine connects to the API server of a master. */
public interface Route {
  /** {@code direct} or {@code ssh}: its name in output. */
  String word();

  /** How long opening may take in addition to network round trips. */
  Duration setupTime();

  /**
   * Opens a connection to the API of {@code master}.
   *
   * @throws IOException if it cannot be opened within {@code deadline}
   */
  Channel open(NodeSpec master, Duration deadline) throws IOException, InterruptedException;

  /**
   * Connects directly to the address of the master.
   *
   * @param port the API server port on every master: 6443
   */
  record Direct(int port) implements Route {
    @Override
    public String word() {
      return "direct";
    }

    @Override
    public Duration setupTime() {
      return Duration.ofMillis(250);
    }

    @Override
    public Channel open(NodeSpec master, Duration deadline) throws IOException {
      Socket socket = new Socket();
      try {
        socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
        socket.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
        socket.connect(
            new InetSocketAddress(InetAddress.ofLiteral(master.address().value()), port),
            Math.toIntExact(deadline.toMillis()));
        return SocketChannel.of(socket);
      } catch (IOException failed) {
        socket.close();
        throw failed;
      }
    }
  }

  /**
   * Mutable: connects through an SSH tunnel to 127.0.0.1 on the master, for when a firewall blocks
   * the API server port. After a lost login, only one reconnection attempt runs at a time, however
   * many connections are waiting.
   */
  final class ThroughSsh implements Route {
    private final Hosts hosts;
    private final int port;
    private final Map<NodeSpec, Future<Host>> logins = new ConcurrentHashMap<>();

    public ThroughSsh(Hosts hosts, int port) {
      this.hosts = hosts;
      this.port = port;
    }

    @Override
    public String word() {
      return "ssh";
    }

    @Override
    public Duration setupTime() {
      return Duration.ofSeconds(1);
    }

    @Override
    public Channel open(NodeSpec master, Duration deadline)
        throws IOException, InterruptedException {
      try {
        return OpenTimeout.call(deadline, () -> login(master).open(port, deadline));
      } catch (Failure failure) {
        throw new IOException(failure.getMessage(), failure);
      }
    }

    private Host login(NodeSpec master) throws IOException, InterruptedException {
      Future<Host> login = logins.computeIfAbsent(master, this::begin);
      try {
        return login.get();
      } catch (ExecutionException failed) {
        Throwable cause = failed.getCause();
        throw new IOException(cause == null ? "the SSH login failed" : cause.getMessage(), failed);
      } finally {
        if (login.isDone()) {
          logins.remove(master, login);
        }
      }
    }

    private Future<Host> begin(NodeSpec master) {
      FutureTask<Host> login = new FutureTask<>(() -> hosts.login(master));
      Thread.ofVirtual().name("login-" + master.name()).start(login);
      return login;
    }
  }
}
