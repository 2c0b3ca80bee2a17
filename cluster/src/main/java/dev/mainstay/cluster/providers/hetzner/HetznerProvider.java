package dev.mainstay.cluster.providers.hetzner;

import static dev.mainstay.cluster.providers.JsonApi.text;

import dev.mainstay.cluster.providers.JsonApi;
import dev.mainstay.cluster.providers.Offer;
import dev.mainstay.cluster.providers.Provider;
import dev.mainstay.cluster.providers.ProviderFailures;
import dev.mainstay.cluster.providers.ProviderSettings;
import dev.mainstay.cluster.providers.ProviderType;
import dev.mainstay.cluster.providers.Resource;
import dev.mainstay.cluster.providers.Server;
import dev.mainstay.cluster.providers.ServerOrder;
import dev.mainstay.cluster.providers.SharedSettings;
import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.MachineSpec;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Mutable: one project. Nodes use a private network, and Mainstay logs in at their public
 * addresses.
 */
public final class HetznerProvider implements Provider {
  public static final ProviderType TYPE =
      new ProviderType(
          "hetzner", Map.of("token", "{env: HCLOUD_TOKEN}"), "debian-12", HetznerProvider::new);

  private final HetznerApi api;
  private final Cidr network;

  /** The responses whose actions {@link #start} waits for, by server ID. */
  private final Map<String, JsonNode> creations = new ConcurrentHashMap<>();

  private HetznerProvider(ProviderSettings settings) {
    settings.allowOnly(List.of("url", "network"), List.of("token"));
    api = new HetznerApi(settings);
    network =
        settings.get(
            "network",
            "10.0.0.0/24",
            "an IPv4 network",
            text -> Cidr.parse(text).filter(range -> !range.isIpv6()));
  }

  @Override
  public List<Offer> offers(MachineSpec machine) throws InterruptedException {
    JsonNode pricing = api.send("GET", "/pricing", Map.of()).path("pricing");
    JsonNode ipv4 =
        pricing
            .path("primary_ips")
            .valueStream()
            .filter(ip -> text(ip, "type").equals("ipv4"))
            .findFirst()
            .orElse(MissingNode.getInstance());
    // A private network cannot span zones, so the suggestions are from the largest one.
    List<String> zone =
        api.list("locations", "").stream()
            .collect(
                Collectors.groupingBy(
                    location -> text(location, "network_zone"),
                    TreeMap::new,
                    Collectors.mapping(location -> text(location, "name"), Collectors.toList())))
            .values()
            .stream()
            .max(Comparator.comparingInt(List::size))
            .orElse(List.of());
    List<Offer> offers = new ArrayList<>();
    for (JsonNode type : api.list("server_types", "")) {
      for (JsonNode location : type.path("locations")) {
        String name = text(location, "name");
        offers.add(
            new Offer(
                text(type, "name"),
                name,
                price(type, name).map(price(ipv4, name).orElse(BigDecimal.ZERO)::add),
                text(pricing, "currency"),
                location.path("available").asBoolean(true),
                zone.contains(name)
                    && !location.hasNonNull("deprecation")
                    && type.path("cores").asInt(0) >= 2
                    && type.path("memory").asDouble(0) >= 4
                    && text(type, "architecture").equals("x86")));
      }
    }
    return offers;
  }

  private static Optional<BigDecimal> price(JsonNode product, String location) {
    return product
        .path("prices")
        .valueStream()
        .filter(price -> text(price, "location").equals(location))
        .findFirst()
        .flatMap(price -> JsonApi.price(price, "price_monthly/net"));
  }

  @Override
  public List<Server> servers(String cluster) throws InterruptedException {
    return api.ofCluster("servers", cluster).stream().map(this::server).toList();
  }

  @Override
  public Optional<Server> get(String id) throws InterruptedException {
    return api.find("GET", "/servers/" + id, Map.of())
        .map(response -> server(response.path("server")));
  }

  /**
   * Orders are sent one at a time, so that no placement group is overbooked. The servers still boot
   * in parallel.
   */
  @Override
  public synchronized Server create(ServerOrder order) throws InterruptedException {
    Map<String, Object> body =
        new HashMap<>(
            new SharedResources(api, order.cluster(), order.clusterId()).referencesFor(order));
    body.putAll(
        Map.of(
            "name",
            order.name(),
            "server_type",
            order.type(),
            "location",
            order.location(),
            "image",
            order.image(),
            "labels",
            order.labels(),
            "user_data",
            order.userData(),
            "start_after_create",
            true));
    JsonNode response = api.send("POST", "/servers", body);
    Server server = server(response.path("server"));
    creations.put(server.id(), response);
    return server;
  }

  @Override
  public void start(Server server) throws InterruptedException {
    JsonNode creation = creations.remove(server.id());
    if (creation != null) {
      api.await(creation);
    } else if (server.hasState("off")) {
      act(server, "poweron");
    }
  }

  @Override
  public void label(Server server, Map<String, String> labels) throws InterruptedException {
    api.send("PUT", "/servers/" + server.id(), Map.of("labels", labels));
  }

  @Override
  public void powerOff(Server server) throws InterruptedException {
    act(server, "poweroff");
  }

  private void act(Server server, String action) throws InterruptedException {
    api.await(api.send("POST", "/servers/" + server.id() + "/actions/" + action, Map.of()));
  }

  @Override
  public void delete(Server server) throws InterruptedException {
    api.delete("/servers/" + server.id());
  }

  @Override
  public List<String> prepare(SharedSettings settings, boolean isDryRun)
      throws InterruptedException {
    return new SharedResources(api, settings.cluster(), settings.clusterId())
        .prepare(settings, network, isDryRun);
  }

  @Override
  public List<Resource> resources(String cluster) throws InterruptedException {
    List<Resource> all = new ArrayList<>();
    for (String collection : SharedResources.COLLECTIONS) {
      api.ofCluster(collection, cluster)
          .forEach(one ->
              all.add(
                  new Resource(
                      collection + "/" + text(one, "id"),
                      describe(collection, one),
                      text(one, "labels/" + ID))));
    }
    return all;
  }

  /** Deleting a network would disconnect whatever else is attached to it. */
  @Override
  public void deleteResource(Resource resource) throws InterruptedException {
    JsonNode network =
        api.find("GET", "/" + resource.id(), Map.of())
            .orElse(MissingNode.getInstance())
            .path("network");
    if (!network.path("servers").isEmpty() || !network.path("load_balancers").isEmpty()) {
      throw ProviderFailures.refused(
          "other servers or load balancers must first be detached from the " + resource.name());
    }
    api.delete("/" + resource.id());
  }

  @Override
  public List<String> otherCosts() throws InterruptedException {
    List<String> costs = new ArrayList<>();
    for (String collection :
        List.of("volumes", "load_balancers", "floating_ips", "primary_ips", "images")) {
      api.list(collection, collection.equals("images") ? "&type=snapshot" : "").stream()
          .filter(
              one -> !(one.path("auto_delete").asBoolean(false) && one.hasNonNull("assignee_id")))
          .forEach(one -> costs.add(describe(collection, one)));
    }
    return costs;
  }

  private static String describe(String collection, JsonNode object) {
    return collection.replaceFirst("s$", " ").replace('_', ' ')
        + text(object, object.hasNonNull("name") ? "name" : "id");
  }

  private Server server(JsonNode server) {
    if (!server.path("id").isIntegralNumber()) {
      throw ProviderFailures.unavailable("its response has no server");
    }
    // A user may attach further networks.
    String address =
        server
            .path("private_net")
            .valueStream()
            .map(attached -> text(attached, "ip"))
            .filter(ip -> Address.parse(ip).filter(network::contains).isPresent())
            .findFirst()
            .orElse("");
    return new Server(
        text(server, "id"),
        text(server, "name"),
        JsonApi.labels(server),
        text(server, "server_type/name"),
        text(server, "location/name"),
        address,
        text(server, "public_net/ipv4/ip"),
        text(server, "status"),
        "hcloud://" + text(server, "id"));
  }
}
