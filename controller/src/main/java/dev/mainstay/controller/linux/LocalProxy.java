package dev.mainstay.controller.linux;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.controller.host.Peer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;

/** Follows the health checks of the local HAProxy. */
public final class LocalProxy {
  private static final Path ADMIN = Path.of("/run/mainstay-proxy/admin.sock");
  private static final String LOG = "/run/mainstay-node-failover.sock";

  private LocalProxy() {}

  /**
   * Calls {@code changed} whenever the proxy logs a change. A message only causes a query, so its
   * sender need not be trusted. Java has no datagram sockets in the Unix domain.
   */
  public static Process listen(Runnable changed) {
    Process socat =
        Programs.start(
            new ProcessBuilder("socat", "-u", "UNIX-RECV:" + LOG + ",unlink-early,mode=666", "-")
                .redirectError(ProcessBuilder.Redirect.INHERIT));
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          try (InputStream messages = socat.getInputStream()) {
            for (byte[] buffer = new byte[65536]; messages.read(buffer) >= 0; ) {
              changed.run();
            }
          } catch (IOException closed) {
            socat.destroy();
          }
        });
    return socat;
  }

  /** The servers of {@code backend} that have a health check. A draining server is up. */
  static List<Peer> servers(String backend) {
    try (SocketChannel socket = SocketChannel.open(UnixDomainSocketAddress.of(ADMIN));
        Selector selector = Selector.open()) {
      socket.write(ByteBuffer.wrap(("show servers state " + backend + "\n").getBytes(UTF_8)));
      socket.configureBlocking(false).register(selector, SelectionKey.OP_READ);
      ByteArrayOutputStream answer = new ByteArrayOutputStream();
      for (ByteBuffer buffer = ByteBuffer.allocate(16384);
          socket.read(buffer) >= 0;
          buffer.clear()) {
        answer.write(buffer.array(), 0, buffer.position());
        if (buffer.position() == 0 && selector.select(_ -> {}, 2000) == 0) {
          throw new IOException("no response within 2 s");
        }
      }
      return parse(backend, answer.toString(UTF_8));
    } catch (IOException failed) {
      throw new IllegalStateException(
          "cannot query the local proxy: " + failed.getMessage(), failed);
    }
  }

  /** HAProxy's management guide lists the fields under "show servers state". */
  static List<Peer> parse(String backend, String states) {
    return states
        .lines()
        .map(line -> line.split(" ", 15))
        .filter(fields ->
            fields.length == 15
                && fields[1].equals(backend)
                && !fields[4].equals("-")
                && !fields[13].equals("0"))
        .map(fields -> new Peer(fields[3], fields[4], !fields[5].equals("0")))
        .toList();
  }
}
