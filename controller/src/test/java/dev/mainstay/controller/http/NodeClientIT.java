package dev.mainstay.controller.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class NodeClientIT {
  private final Queue<String> waits = new ConcurrentLinkedQueue<>();
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
  private final NodeClient client;

  NodeClientIT() throws IOException {
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            String wait = waits.poll();
            if (wait != null) {
              exchange.getResponseHeaders().add("Retry-After", wait);
            }
            exchange.sendResponseHeaders(wait == null ? 200 : 429, 0);
            exchange
                .getResponseBody()
                .write(
                    (wait == null ? "{}" : "Too many requests").getBytes(StandardCharsets.UTF_8));
          }
        });
    server.start();
    String command =
        "openssl req -config /dev/null -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
            + " -keyout /dev/stdout -subj /CN=node";
    String pem =
        new String(
            new ProcessBuilder(command.split(" ", -1)).start().getInputStream().readAllBytes(),
            StandardCharsets.UTF_8);
    client =
        new NodeClient(
            URI.create("http://127.0.0.1:" + server.getAddress().getPort()),
            () -> pem + pem.substring(pem.indexOf("-----BEGIN CERTIFICATE")));
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void repeatsAThrottledRequest() {
    waits.add("1");
    assertThat(client.find("/api/v1/nodes/w1")).isPresent();
  }

  @Test
  void givesUpIfTheServerAsksForALongWait() {
    waits.add("600");
    assertThatThrownBy(() -> client.find("/api/v1/nodes/w1")).hasMessageContaining("429");
  }
}
