package dev.mainstay.e2e;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.mainstay.model.NodeName;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;

/** The management controller of a playground's hosts. A fence script asks it to power one off. */
final class PowerSwitch implements AutoCloseable {
  private final Cluster cluster;
  private final HttpServer server;
  private final List<String> requests = new CopyOnWriteArrayList<>();
  final String password = UUID.randomUUID().toString();

  PowerSwitch(Cluster cluster) throws IOException {
    this.cluster = cluster;
    server = HttpServer.create(new InetSocketAddress(cluster.ownAddress(), 0), 0);
    server.createContext("/" + password + "/", this::powerOff);
    server.start();
  }

  private void powerOff(HttpExchange exchange) throws IOException {
    try (exchange) {
      String host = exchange.getRequestURI().getPath().replaceFirst(".*/", "");
      requests.add(host);
      cluster.playground.stop(new NodeName(host));
      exchange.sendResponseHeaders(204, -1);
    }
  }

  /** The hosts that it has powered off. */
  List<String> requests() {
    return List.copyOf(requests);
  }

  /** A request to it powers {@code host} off. */
  String url(String host) {
    return "http://%s/%s/%s"
        .formatted(server.getAddress().toString().replaceFirst(".*/", ""), password, host);
  }

  /** A fence script, which needs the variable {@code PASSWORD}. */
  String script() {
    return "/usr/local/lib/mainstay/tools/libexec/curl -fsS \"http://%s/$PASSWORD/$1\"\n"
        .formatted(server.getAddress().toString().replaceFirst(".*/", ""));
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
