package dev.mainstay.controller.acme;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;

/** Tests without the ACME server whether a challenge for a domain would reach this master. */
record RouteCheck(InetSocketAddress listener) {
  /** Traefik needs a moment to see where the challenges go. */
  private static final int ATTEMPTS = 5;

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /**
   * Why a request for {@code domain} does not reach the listener; empty if it does. It goes to one
   * of {@code addresses}, because the resolver of this master may not have them yet.
   */
  Optional<String> failure(String domain, List<String> addresses)
      throws IOException, InterruptedException {
    String token = "mainstay-" + UUID.randomUUID();
    List<String> ipv4First =
        addresses.stream().sorted(Comparator.comparing(address -> address.contains(":"))).toList();
    String why = "";
    try (ServerSocket server = new ServerSocket()) {
      server.setReuseAddress(true);
      server.bind(listener);
      AtomicBoolean isReached = new AtomicBoolean();
      Thread.startVirtualThread(() -> answer(server, token, isReached));
      for (int attempt = 0; attempt < ATTEMPTS && !isReached.get(); attempt++) {
        Thread.sleep(Duration.ofSeconds(1));
        why = request(ipv4First.get(attempt % ipv4First.size()), domain, token);
      }
      return isReached.get()
          ? Optional.empty()
          : Optional.of("a test challenge did not reach the cluster, because " + why);
    }
  }

  /** Describes the response. */
  private static String request(String address, String domain, String token) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(
          new InetSocketAddress(InetAddress.ofLiteral(address), 80), (int) TIMEOUT.toMillis());
      socket.setSoTimeout((int) TIMEOUT.toMillis());
      socket
          .getOutputStream()
          .write(
              "GET /.well-known/acme-challenge/%s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n\r\n"
                  .formatted(token, domain)
                  .getBytes(UTF_8));
      String start = new String(socket.getInputStream().readNBytes("HTTP/1.1 200".length()), UTF_8);
      return start.matches("HTTP/1[.][01] \\d{3}")
          ? "it responds with the HTTP status " + start.substring(start.indexOf(' ') + 1)
          : "it does not respond with HTTP on port 80";
    } catch (IOException failed) {
      return "it does not respond on port 80";
    }
  }

  private static void answer(ServerSocket server, String token, AtomicBoolean isReached) {
    while (!server.isClosed()) {
      try (Socket socket = server.accept()) {
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        byte[] request = new byte[4096];
        int length = Math.max(0, socket.getInputStream().read(request));
        if (new String(request, 0, length, UTF_8).contains(token)) {
          isReached.set(true);
        }
        socket
            .getOutputStream()
            .write("HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n".getBytes(UTF_8));
      } catch (IOException _) {
        // The test has ended, or will send another request.
      }
    }
  }
}
