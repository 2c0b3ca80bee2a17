package dev.mainstay.controller.acme;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;

/** Tests without the ACME server whether a challenge for a domain would reach this master. */
record RouteCheck(InetSocketAddress listener) {
  /** Traefik needs a moment to see where the challenges go. */
  private static final int ATTEMPTS = 5;

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /**
   * Why {@code site}, a host with an optional port, does not reach the listener; empty if it does.
   */
  Optional<String> failure(String site) throws IOException, InterruptedException {
    String token = "mainstay-" + UUID.randomUUID();
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create("http://" + site + "/.well-known/acme-challenge/" + token))
            .timeout(TIMEOUT)
            .build();
    String why = "";
    try (ServerSocket server = new ServerSocket();
        HttpClient client =
            HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .proxy(HttpClient.Builder.NO_PROXY)
                .build()) {
      server.setReuseAddress(true);
      server.bind(listener);
      AtomicBoolean isReached = new AtomicBoolean();
      Thread.startVirtualThread(() -> answer(server, token, isReached));
      for (int attempt = 0; attempt < ATTEMPTS && !isReached.get(); attempt++) {
        Thread.sleep(Duration.ofSeconds(1));
        try {
          HttpResponse<InputStream> response =
              client.send(request, HttpResponse.BodyHandlers.ofInputStream());
          response.body().close();
          why = "it responds with the HTTP status " + response.statusCode();
        } catch (IOException failed) {
          why = "it does not respond on port 80";
        }
      }
      return isReached.get()
          ? Optional.empty()
          : Optional.of("a test challenge did not reach the cluster, because " + why);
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
