package dev.mainstay.e2e;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * A company's mirror on this machine: HTTPS with a private CA, a login for files, and tokens for
 * registries. It serves the directory that {@link UpstreamRelease} writes.
 */
final class UpstreamServer implements AutoCloseable {
  static final String PASSWORD = "open-sesame";

  /** The environment variable from which {@link #clusterFileKeys} takes the password. */
  static final String PASSWORD_VARIABLE = "MIRROR_PASSWORD";

  private static final String USER = "ci";
  private static final List<String> HOSTS =
      List.of("dl.k8s.io", "github.com", "registry.k8s.io", "ghcr.io", "docker.io");

  private final Path root;
  private final Path caFile;
  private final String token = UUID.randomUUID().toString();
  private final HttpsServer server;

  /** The client's address and the path of each download. */
  final Set<String> downloads = ConcurrentHashMap.newKeySet();

  /** Serves {@code root} and keeps its keys in the existing directory {@code work}. */
  UpstreamServer(Path root, Path work, String address)
      throws IOException, GeneralSecurityException {
    this.root = root;
    PrivateCa ca = PrivateCa.create(work, address);
    this.caFile = ca.file();
    this.server = ca.listen();
    server.createContext("/", this::serve);
    server.start();
  }

  /** The value for {@code SSL_CERT_FILE}. */
  Path caFile() {
    return caFile;
  }

  /** The {@code upstream} key of a cluster file that uses this mirror. */
  String clusterFileKeys() {
    return HOSTS.stream()
        .map(host ->
            "    %s: {url: \"%s/%s\", username: %s, password: {env: %s}}\n"
                .formatted(host, url(), host, USER, PASSWORD_VARIABLE))
        .collect(Collectors.joining("", "upstream:\n  mirrors:\n", ""));
  }

  private String url() {
    return "https://" + server.getAddress().getHostString() + ":" + server.getAddress().getPort();
  }

  private void serve(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    boolean isRegistry = path.startsWith("/v2/");
    String login = Base64.getEncoder().encodeToString(utf8(USER + ":" + PASSWORD));
    String required = isRegistry ? "Bearer " + token : "Basic " + login;
    Path file = root.resolve(path.replaceFirst("^/(v2/)?", ""));
    try (exchange) {
      if (!required.equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
        exchange
            .getResponseHeaders()
            .set(
                "WWW-Authenticate",
                isRegistry
                    ? "Bearer realm=\"" + url() + "/token\",service=\"mirror\""
                    : "Basic realm=\"mirror\"");
        exchange.sendResponseHeaders(401, -1);
      } else if (path.equals("/token")) {
        exchange.sendResponseHeaders(200, 0);
        exchange.getResponseBody().write(utf8("{\"token\": \"" + token + "\"}"));
      } else if (Files.isRegularFile(file)) {
        downloads.add(exchange.getRemoteAddress().getAddress().getHostAddress() + " " + path);
        exchange.sendResponseHeaders(200, Files.size(file));
        Files.copy(file, exchange.getResponseBody());
      } else {
        exchange.sendResponseHeaders(404, -1);
      }
    }
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
