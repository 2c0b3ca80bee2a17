package dev.mainstay.playground;

import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import dev.mainstay.model.storage.WholeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The load balancer of the playground's provider: a host that runs HAProxy, with the health checks
 * that Mainstay orders at Hetzner.
 */
record PlaygroundLoadBalancer(Playground playground, PlaygroundState state) {
  static final String ID = "load-balancer";

  private static final JsonMapper JSON = JsonMapper.shared();
  private static final NodeName HOST = new NodeName(ID);
  private static final int MONTHLY = 6;

  static ObjectNode offer() {
    return JSON.createObjectNode()
        .put("type", "haproxy")
        .put("location", "a")
        .put("monthly", MONTHLY)
        .put("currency", "EUR");
  }

  Optional<ObjectNode> order() {
    return Optional.of(orderFile())
        .filter(Files::exists)
        .map(file -> (ObjectNode) JSON.readTree(file));
  }

  /** In the form of the protocol, with those of the {@code servers} that are its targets. */
  Optional<ObjectNode> describe(List<ObjectNode> servers) {
    return order()
        .map(order -> {
          ObjectNode balancer = JSON.createObjectNode().put("id", ID).put("monthly", MONTHLY);
          balancer.set("clusterId", order.path("clusterId"));
          host()
              .ifPresent(host ->
                  List.of("addresses", "sources")
                      .forEach(key -> balancer.putArray(key).add(host.address().value())));
          Map<String, String> health = health();
          balancer.put("complete", !health.isEmpty());
          ArrayNode targets = balancer.putArray("targets");
          for (ObjectNode server : targets(order, servers)) {
            String id = server.path("id").asString();
            targets.addObject().put("id", id).put("health", health.getOrDefault(id, "unknown"));
          }
          return balancer;
        });
  }

  void provide(JsonNode request, Supplier<List<ObjectNode>> servers) throws IOException {
    if (order().isEmpty()) {
      write(request);
    }
    if (host().isEmpty()) {
      playground.add(Role.WORKER, HOST, HostOptions.DEFAULT.withPackages("haproxy", "socat"));
    }
    playground.start(HOST);
    configure(servers, "");
  }

  /**
   * Also drops the targets whose servers are gone. {@code added} is the ID of a server, or empty.
   */
  void configure(Supplier<List<ObjectNode>> servers, String added) throws IOException {
    if (order().isEmpty()) {
      return;
    }
    try (PlaygroundLock _ =
        PlaygroundLock.take(state.name() + "-" + ID, "the load balancer", Duration.ofMinutes(1))) {
      Optional<ObjectNode> order = order().filter(_ -> host().isPresent());
      if (order.isEmpty()) {
        return;
      }
      order.get().withArrayProperty("targets").add(added);
      // Without the saved states, a reload would forward to unhealthy targets until it has checked
      // them.
      Captured reloaded =
          playground.capture(
              HOST,
              List.of(
                  "sh",
                  "-ec",
                  """
                  printf %s "$0" > /etc/haproxy/haproxy.cfg
                  echo 'show servers state' | socat - /run/haproxy/admin.sock > /run/haproxy/state || true
                  systemctl reload-or-restart haproxy
                  """,
                  config(order.get(), targets(order.get(), servers.get()))));
      if (reloaded.exit() != 0) {
        throw new IOException("HAProxy cannot be reloaded: " + reloaded.stderr());
      }
      write(order.get());
    }
  }

  void delete() throws IOException {
    host().ifPresent(_ -> playground.remove(HOST));
    Files.deleteIfExists(orderFile());
  }

  private static List<ObjectNode> targets(JsonNode order, List<ObjectNode> servers) {
    return servers.stream()
        .filter(server -> order.path("targets").valueStream().anyMatch(server.path("id")::equals))
        .toList();
  }

  private static String config(JsonNode order, List<ObjectNode> targets) {
    StringBuilder text =
        new StringBuilder(
            """
            global
              stats socket /run/haproxy/admin.sock level admin expose-fd listeners
              server-state-file /run/haproxy/state
            defaults
              mode tcp
              retries 0
              timeout connect 2s
              timeout check 2s
              timeout client 60s
              timeout server 60s
              load-server-state-from-file global
            """);
    for (JsonNode port : order.path("ports")) {
      text.append(
          "listen port-%d\n  bind :%1$d\n  option httpchk GET %s\n"
              .formatted(port.asInt(), order.path("healthPath").asString()));
      for (ObjectNode target : targets) {
        text.append(
            "  server %s %s:%d send-proxy check port %d inter 3s fall 2 rise 2\n"
                .formatted(
                    target.path("id").asString(),
                    target.path("address").asString(),
                    port.asInt(),
                    order.path("healthPort").asInt()));
      }
    }
    return text.toString();
  }

  /** By the name of each row in HAProxy's statistics. Empty while it has no listener. */
  private Map<String, String> health() {
    Map<String, String> health = new HashMap<>();
    if (host().filter(host -> host.state() != HostState.STOPPED).isPresent()) {
      playground
          .capture(HOST, List.of("sh", "-c", "echo 'show stat' | socat - /run/haproxy/admin.sock"))
          .stdout()
          .lines()
          .filter(line -> line.startsWith("port-"))
          .map(line -> line.split(",", -1))
          .forEach(row -> health.put(row[1], row[17].startsWith("UP") ? "healthy" : "unhealthy"));
    }
    return health;
  }

  private Optional<PlaygroundHost> host() {
    return playground.hosts().stream().filter(host -> host.name().equals(HOST)).findFirst();
  }

  private void write(JsonNode order) throws IOException {
    WholeFile.write(orderFile(), order.toString(), "rw-------");
  }

  private Path orderFile() {
    return state.directory().resolve(ID + ".json");
  }
}
