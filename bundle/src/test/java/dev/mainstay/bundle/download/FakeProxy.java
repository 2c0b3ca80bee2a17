package dev.mainstay.bundle.download;

import dev.mainstay.bundle.make.FakeUpstream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A local HTTP proxy that requires a password and forwards every request to one local port. */
public final class FakeProxy implements AutoCloseable {
  private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final int target;
  private final String authorization;

  public FakeProxy(int target, String authorization) throws IOException {
    this.target = target;
    this.authorization = authorization;
    Thread.ofVirtual().start(this::accept);
  }

  public int port() {
    return server.getLocalPort();
  }

  /** The first line of each request that it let through. */
  public List<String> requests() {
    return List.copyOf(requests);
  }

  @Override
  public void close() throws IOException {
    server.close();
  }

  private void accept() {
    try {
      while (true) {
        Socket client = server.accept();
        Thread.ofVirtual().start(() -> serve(client));
      }
    } catch (IOException closed) {
      // the test is over
    }
  }

  private void serve(Socket client) {
    try (client;
        Socket upstream = new Socket(InetAddress.getLoopbackAddress(), target)) {
      // a client says nothing more before the answer
      BufferedReader head =
          new BufferedReader(
              new InputStreamReader(client.getInputStream(), StandardCharsets.ISO_8859_1));
      String first = head.readLine();
      boolean isLetIn = false;
      for (String line = head.readLine(); line != null && !line.isEmpty(); line = head.readLine()) {
        isLetIn |= line.equalsIgnoreCase("Proxy-Authorization: " + authorization);
      }
      OutputStream out = client.getOutputStream();
      if (!isLetIn) {
        out.write(
            FakeUpstream.utf8(
                """
                HTTP/1.1 407 Who are you\r
                Proxy-Authenticate: Basic realm="x"\r
                Content-Length: 0\r
                \r
                """));
        return;
      }
      requests.add(first);
      out.write(FakeUpstream.utf8("HTTP/1.1 200 Connected\r\n\r\n"));
      Thread back = Thread.ofVirtual().start(() -> copy(upstream, client));
      copy(client, upstream);
      back.join();
    } catch (IOException | InterruptedException gone) {
      // the client notices
    }
  }

  private static void copy(Socket from, Socket to) {
    try (InputStream in = from.getInputStream();
        OutputStream out = to.getOutputStream()) {
      in.transferTo(out);
    } catch (IOException gone) {
      // the other end notices
    }
  }
}
