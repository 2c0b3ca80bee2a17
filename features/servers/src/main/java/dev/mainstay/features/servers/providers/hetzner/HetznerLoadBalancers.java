package dev.mainstay.features.servers.providers.hetzner;

import static dev.mainstay.features.servers.providers.JsonApi.items;
import static dev.mainstay.features.servers.providers.JsonApi.text;

import dev.mainstay.features.servers.providers.LoadBalancer;
import dev.mainstay.features.servers.providers.LoadBalancers;
import dev.mainstay.features.servers.providers.Offer;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.IngressSpec;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Load balancers that reach their targets through the private {@code network} of the cluster. */
record HetznerLoadBalancers(HetznerApi api, Cidr network, PrimaryIps primaryIps)
    implements LoadBalancers {
  private static final String COLLECTION = "load_balancers";

  /** Without a domain, the health check has no Host header, which Go rejects in HTTP/1.1. */
  private static final String HEALTH_DOMAIN = "localhost";

  @Override
  public void verify(String cluster, String clusterId, List<String> locations)
      throws InterruptedException {
    primaryIps.verify(new SharedResources(api, cluster, clusterId), locations);
  }

  @Override
  public Optional<Offer> offer(List<String> locations, int targets) throws InterruptedException {
    List<String> possible = primaryIps.location().map(List::of).orElse(locations);
    String currency = text(api.send("GET", "/pricing", Map.of()), "pricing/currency");
    return api.list("load_balancer_types", "").stream()
        .filter(type ->
            !type.hasNonNull("deprecated")
                && !type.hasNonNull("deprecation")
                && type.path("max_targets").asInt(0) >= targets)
        .flatMap(type ->
            possible.stream()
                .map(location ->
                    new Offer(
                        text(type, "name"),
                        location,
                        HetznerProvider.price(type, location),
                        currency,
                        true,
                        true)))
        .filter(offer -> offer.monthly().isPresent())
        .min(Comparator.comparing(offer -> offer.monthly().orElseThrow()));
  }

  @Override
  public Optional<LoadBalancer> find(String cluster, String clusterId) throws InterruptedException {
    return new SharedResources(api, cluster, clusterId)
        .own(COLLECTION).stream().findFirst().map(this::balancer);
  }

  @Override
  public void provide(Order order) throws InterruptedException {
    SharedResources shared = new SharedResources(api, order.cluster(), order.clusterId());
    List<JsonNode> existing = shared.own(COLLECTION);
    if (existing.isEmpty()) {
      Map<String, Object> fields =
          new HashMap<>(
              Map.of(
                  "load_balancer_type", order.type(),
                  "location", order.location(),
                  "network", shared.required("networks"),
                  "services", order.ports().stream().map(port -> service(order, port)).toList()));
      Map<String, Long> publicNet = primaryIps.publicNet();
      if (!publicNet.isEmpty()) {
        fields.put("public_net", publicNet);
      }
      shared.create("load_balancer", "", fields);
      return;
    }
    JsonNode found = existing.getFirst();
    if (HetznerProvider.addressesIn(network, found).isEmpty()) {
      act(text(found, "id"), "attach_to_network", Map.of("network", shared.required("networks")));
    }
    for (int port : order.ports()) {
      act(
          text(found, "id"),
          service(found, port).isEmpty() ? "add_service" : "update_service",
          service(order, port));
    }
  }

  @Override
  public void addTarget(LoadBalancer balancer, Server server) throws InterruptedException {
    act(
        balancer.id(),
        "add_target",
        Map.of(
            "type",
            "server",
            "server",
            Map.of("id", Long.valueOf(server.id())),
            "use_private_ip",
            true));
  }

  private void act(String id, String action, Map<String, ?> body) throws InterruptedException {
    api.await(api.send("POST", "/" + COLLECTION + "/" + id + "/actions/" + action, body));
  }

  /** Three seconds is the shortest interval. Traefik keeps serving until the checks have failed. */
  private static Map<String, ?> service(Order order, int port) {
    return Map.of(
        "protocol",
        "tcp",
        "listen_port",
        port,
        "destination_port",
        port,
        "proxyprotocol",
        true,
        "health_check",
        Map.of(
            "protocol",
            "http",
            "port",
            order.healthPort(),
            "interval",
            3,
            "timeout",
            2,
            "retries",
            2,
            "http",
            Map.of(
                "domain",
                HEALTH_DOMAIN,
                "path",
                order.healthPath(),
                "status_codes",
                List.of("200"))));
  }

  private static Optional<JsonNode> service(JsonNode balancer, int port) {
    return balancer
        .path("services")
        .valueStream()
        .filter(service -> service.path("listen_port").asInt(0) == port)
        .findFirst();
  }

  private static String detail(JsonNode target) {
    return target
        .path("health_status")
        .valueStream()
        .filter(check ->
            text(check, "status").equals("unhealthy")
                && !text(check, "detail").matches("|unspecified"))
        .map(check ->
            text(check, "detail")
                + (check.hasNonNull("http_status_code")
                    ? ", HTTP status " + text(check, "http_status_code")
                    : ""))
        .distinct()
        .collect(Collectors.joining("; "));
  }

  private LoadBalancer balancer(JsonNode found) {
    Map<String, String> targets = new HashMap<>();
    Map<String, String> details = new HashMap<>();
    for (JsonNode target : items(found, "targets")) {
      List<String> states =
          target.path("health_status").valueStream().map(one -> text(one, "status")).toList();
      if (text(target, "type").equals("server")) {
        targets.put(
            text(target, "server/id"),
            states.contains("unhealthy")
                ? "unhealthy"
                : states.stream().findFirst().orElse("unknown"));
        details.put(text(target, "server/id"), detail(target));
      }
    }
    return new LoadBalancer(
        text(found, "id"),
        HetznerProvider.price(found.path("load_balancer_type"), text(found, "location/name")),
        Stream.of("ipv4", "ipv6")
            .map(family -> text(found, "public_net/" + family + "/ip"))
            .filter(ip -> !ip.isEmpty())
            .toList(),
        HetznerProvider.addressesIn(network, found),
        targets,
        details,
        IngressSpec.PORTS.stream()
            .allMatch(port ->
                service(found, port)
                    .filter(service ->
                        service.path("proxyprotocol").asBoolean(false)
                            && service.path("destination_port").asInt(0) == port
                            && service.at("/health_check/port").asInt(0) == IngressSpec.HEALTH_PORT
                            && !text(service, "health_check/http/domain").isEmpty())
                    .isPresent()));
  }
}
