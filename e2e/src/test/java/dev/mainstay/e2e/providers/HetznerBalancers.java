package dev.mainstay.e2e.providers;

import static dev.mainstay.features.servers.providers.JsonApi.text;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The load balancers of a {@link HetznerStandIn}, which stores each as it was ordered. */
record HetznerBalancers(StandIn account, HetznerPrimaryIps primaryIps) {
  static List<Map<String, ?>> types() {
    return List.of(
        type("big", 75, "16.4000"), type("basic", 3, "5.4000"), type("plain", 25, "6.0000"));
  }

  private static Map<String, ?> type(String name, int targets, String price) {
    return Map.of("name", name, "max_targets", targets, "prices", HetznerStandIn.prices(price));
  }

  /** The real HAProxy always sends the PROXY header, to the port on which it listens. */
  void start(ObjectNode order) {
    List<JsonNode> services = order.path("services").valueStream().toList();
    assertThat(services)
        .allMatch(service ->
            service.path("proxyprotocol").asBoolean()
                && service.path("listen_port").equals(service.path("destination_port")));
    primaryIps.assign(order);
    JsonNode check = services.getFirst().path("health_check");
    order.put(
        "address",
        account.machines.startBalancer(
            services.stream().map(service -> service.path("listen_port").asInt()).toList(),
            check.path("port").asInt(),
            text(check, "http/path")));
  }

  /** Whether the action is valid. */
  boolean act(ObjectNode balancer, String action, JsonNode body) {
    switch (action) {
      case "add_target" -> {
        StandIn.Vm vm = account.vms.get(text(body, "server/id"));
        if (vm == null
            || !body.path("use_private_ip").asBoolean()
            || targets(balancer).contains(vm)) {
          return false;
        }
        balancer.withArrayProperty("targets").add(vm.id);
        account.machines.addTarget(vm.name);
      }
      case "attach_to_network" -> balancer.set("network", body.path("network"));
      default -> {
        ArrayNode services = balancer.withArrayProperty("services");
        int before = services.size();
        services.removeIf(service -> service.path("listen_port").equals(body.path("listen_port")));
        services.add(body);
        return action.equals(services.size() > before ? "add_service" : "update_service");
      }
    }
    return true;
  }

  private List<StandIn.Vm> targets(JsonNode balancer) {
    return balancer
        .path("targets")
        .valueStream()
        .map(id -> account.vms.get(id.asString()))
        .filter(Objects::nonNull)
        .toList();
  }

  JsonNode json(JsonNode balancer) {
    ObjectNode json = ((ObjectNode) balancer.deepCopy()).retain("id", "name", "labels", "services");
    String address = text(balancer, "address");
    JsonNode none = StandIn.JSON.nullNode();
    json.path("services")
        .forEach(service ->
            ((ObjectNode) service.at("/health_check/http"))
                .put("tls", false)
                .putNull("response")
                .putIfAbsent("domain", none));
    return json.setAll(
        (ObjectNode)
            StandIn.JSON.valueToTree(
                Map.of(
                    "location", Map.of("name", text(balancer, "location")),
                    "load_balancer_type",
                        types().stream()
                            .filter(type ->
                                text(balancer, "load_balancer_type").equals(type.get("name")))
                            .findFirst()
                            .orElseThrow(),
                    "public_net",
                        Map.of(
                            "enabled",
                            true,
                            "ipv4",
                            primaryIps
                                .address(balancer, "ipv4")
                                .orElse(Map.of("ip", address, "dns_ptr", none)),
                            "ipv6",
                            primaryIps
                                .address(balancer, "ipv6")
                                .orElse(Map.of("ip", none, "dns_ptr", none))),
                    "private_net",
                        balancer.has("network")
                            ? List.of(Map.of("network", balancer.path("network"), "ip", address))
                            : List.of(),
                    "targets", targets(balancer).stream().map(this::target).toList())));
  }

  private Map<String, ?> target(StandIn.Vm vm) {
    String health = account.machines.health(vm.name);
    return Map.of(
        "type",
        "server",
        "server",
        Map.of("id", Long.valueOf(vm.id)),
        "use_private_ip",
        true,
        "health_status",
        Stream.of(80, 443)
            .map(port -> {
              ObjectNode check =
                  StandIn.JSON.createObjectNode().put("listen_port", port).put("status", health);
              return check.setAll(vm.healthFields);
            })
            .toList());
  }
}
