package dev.mainstay.e2e.providers;

import static dev.mainstay.features.servers.providers.JsonApi.text;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The Primary IPs that the user of a {@link HetznerStandIn} has created. */
record HetznerPrimaryIps(StandIn account) {
  private static final List<String> FAMILIES = List.of("ipv4", "ipv6");

  /** Creates an unassigned one without auto delete. An IPv6 {@code ip} is a /64 network. */
  ObjectNode create(String name, String ip, String location) {
    ObjectNode created =
        StandIn.JSON
            .createObjectNode()
            .put("id", account.nextId++)
            .put("name", name)
            .put("type", ip.contains(":") ? "ipv6" : "ipv4")
            .put("ip", ip)
            .put("auto_delete", false);
    created.putObject("location").put("name", location);
    unassign(created);
    account.resources.put(key(text(created, "id")), created);
    return created;
  }

  /** Whether each one in the order of a load balancer is free, and matches it. */
  boolean fit(JsonNode order) {
    return FAMILIES.stream()
        .filter(order.path("public_net")::has)
        .allMatch(family ->
            of(order, family)
                .filter(ip ->
                    text(ip, "type").equals(family)
                        && !ip.hasNonNull("assignee_id")
                        && text(ip, "location/name").equals(text(order, "location")))
                .isPresent());
  }

  void assign(JsonNode balancer) {
    of(balancer)
        .forEach(
            ip -> ip.put("assignee_type", "load_balancer").set("assignee_id", balancer.path("id")));
  }

  /** What the deletion of {@code balancer} does to them. */
  void release(JsonNode balancer) {
    for (ObjectNode ip : of(balancer)) {
      unassign(ip);
      if (ip.path("auto_delete").asBoolean()) {
        account.resources.remove(key(text(ip, "id")));
      }
    }
  }

  /** One family in the {@code public_net} of a load balancer that has a Primary IP of the user. */
  Optional<Map<String, ?>> address(JsonNode balancer, String family) {
    return of(balancer, family)
        .map(ip -> Map.of("id", ip.path("id"), "ip", text(ip, "ip").replace("/64", "1")));
  }

  private List<ObjectNode> of(JsonNode balancer) {
    return FAMILIES.stream().flatMap(family -> of(balancer, family).stream()).toList();
  }

  private Optional<ObjectNode> of(JsonNode balancer, String family) {
    return Optional.ofNullable(account.resources.get(key(text(balancer, "public_net/" + family))))
        .map(ObjectNode.class::cast);
  }

  private static void unassign(ObjectNode ip) {
    ip.put("assignee_type", "unassigned").putNull("assignee_id");
  }

  private static String key(String id) {
    return "primary_ips/" + id;
  }
}
