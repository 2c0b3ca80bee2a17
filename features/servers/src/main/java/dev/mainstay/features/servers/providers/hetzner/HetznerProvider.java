package dev.mainstay.features.servers.providers.hetzner;

import static dev.mainstay.features.servers.providers.JsonApi.text;
import static dev.mainstay.model.SuggestedCommand.mainstay;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.features.servers.providers.Backoff;
import dev.mainstay.features.servers.providers.JsonApi;
import dev.mainstay.features.servers.providers.LoadBalancers;
import dev.mainstay.features.servers.providers.Offer;
import dev.mainstay.features.servers.providers.Provider;
import dev.mainstay.features.servers.providers.ProviderError;
import dev.mainstay.features.servers.providers.ProviderFailures;
import dev.mainstay.features.servers.providers.ProviderSettings;
import dev.mainstay.features.servers.providers.ProviderType;
import dev.mainstay.features.servers.providers.Resource;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.features.servers.providers.ServerOrder;
import dev.mainstay.features.servers.providers.SharedSettings;
import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.Failure;
import dev.mainstay.model.MachineSpec;
import dev.mainstay.model.Message;
import java.math.BigDecimal;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** One project. Nodes use a private network, and Mainstay logs in at their public addresses. */
public final class HetznerProvider implements Provider {
  public static final ProviderType TYPE =
      new ProviderType(
          "hetzner", Map.of("token", "{env: HCLOUD_TOKEN}"), "debian-12", HetznerProvider::new);

  private final HetznerApi api;
  private final Cidr network;
  private final PrimaryIps primaryIps;

  private HetznerProvider(ProviderSettings settings) {
    settings.allowOnly(
        List.of("url", "network", PrimaryIps.IPV4, PrimaryIps.IPV6), List.of("token"));
    api = new HetznerApi(settings);
    primaryIps = PrimaryIps.of(api, settings);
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

  static Optional<BigDecimal> price(JsonNode product, String location) {
    return product
        .path("prices")
        .valueStream()
        .filter(price -> text(price, "location").equals(location))
        .findFirst()
        .flatMap(price -> JsonApi.price(price, "price_monthly/net"));
  }

  /** An image has one architecture, and several images can have the same name. */
  @Override
  public void verify(MachineSpec machine) throws InterruptedException {
    String image = machine.image();
    List<JsonNode> images =
        image.matches("\\d+")
            ? api.find("GET", "/images/" + image, Map.of()).stream()
                .map(response -> response.path("image"))
                .toList()
            : api.list(
                "images", "&include_deprecated=true&name=" + URLEncoder.encode(image, UTF_8));
    List<String> architectures = images.stream().map(one -> text(one, "architecture")).toList();
    List<String> problems =
        images.isEmpty()
            ? List.of("the project has no image " + image)
            : api.list("server_types", "").stream()
                .filter(type -> machine.types().contains(text(type, "name")))
                .filter(type -> !architectures.contains(text(type, "architecture")))
                .map(type ->
                    "the image %s does not exist for %s, the architecture of the type %s"
                        .formatted(image, text(type, "architecture"), text(type, "name")))
                .toList();
    if (!problems.isEmpty()) {
      throw ProviderFailures.notPrepared(problems);
    }
  }

  @Override
  public List<Server> servers(String cluster) throws InterruptedException {
    return api.ofCluster("servers", cluster).stream().map(this::server).toList();
  }

  @Override
  public List<Server> serversWithId(String cluster, String id) throws InterruptedException {
    return api.list("servers", "&label_selector=" + ID + "%3D" + id).stream()
        .map(this::server)
        .toList();
  }

  @Override
  public Optional<Server> get(String id) throws InterruptedException {
    return api.find("GET", "/servers/" + id, Map.of())
        .map(response -> server(response.path("server")));
  }

  /** An order can sell out after it was accepted, so this waits for its actions. */
  @Override
  public Server create(ServerOrder order) throws InterruptedException {
    JsonNode response = send(order);
    Server server = server(response.path("server"));
    boolean isCreated = false;
    try {
      api.awaitAll(List.of(response.path("action")));
      isCreated = true;
      api.await(response);
    } catch (Failure failure) {
      if (failure.code() == ProviderError.SERVER_SOLD_OUT) {
        // What is left of the order would keep the name from the next one.
        delete(server);
        throw failure;
      }
      // The other actions attach the network and power the server on, which start() repeats.
      if (!isCreated) {
        throw failure;
      }
    }
    return server;
  }

  /**
   * Orders are sent one at a time, so that no placement group is overbooked. The servers still boot
   * in parallel.
   */
  private synchronized JsonNode send(ServerOrder order) throws InterruptedException {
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
    return api.send("POST", "/servers", body);
  }

  @Override
  public void start(Server ordered) throws InterruptedException {
    Server server = settled(ordered);
    if (server.address().isEmpty()) {
      attach(server);
    }
    if (server.hasState("off")) {
      act(server, "poweron", Map.of());
    }
  }

  /** The server after the actions of its creation, which another process may have begun. */
  private Server settled(Server ordered) throws InterruptedException {
    Backoff backoff = new Backoff(Duration.ofMinutes(10));
    Server server;
    do {
      server = server(api.send("GET", "/servers/" + ordered.id(), Map.of()).path("server"));
    } while ((server.hasState("initializing") || server.hasState("starting")) && backoff.pause());
    return server;
  }

  private void attach(Server server) throws InterruptedException {
    long id =
        new SharedResources(api, server.label(CLUSTER), server.label(ID)).required("networks");
    try {
      act(server, "attach_to_network", Map.of("network", id));
    } catch (Failure failure) {
      // The first attempt may have finished in the meantime.
      if (settled(server).address().isEmpty()) {
        throw failure.code() == ProviderError.PROVIDER_UNAVAILABLE
            ? failure
            : new Failure.Failed(
                ProviderError.PROVIDER_REFUSED,
                server.name(),
                "the server cannot be attached to the private network: " + failure.what(),
                Message.of(
                    "Run the same command again. To order another server instead, run %s.",
                    mainstay("apply --replace " + server.name().split("\\.", 2)[0])));
      }
    }
  }

  @Override
  public void label(Server server, Map<String, String> labels) throws InterruptedException {
    api.send("PUT", "/servers/" + server.id(), Map.of("labels", labels));
  }

  @Override
  public void powerOff(Server server) throws InterruptedException {
    act(server, "poweroff", Map.of());
  }

  private void act(Server server, String action, Map<String, ?> body) throws InterruptedException {
    api.await(api.send("POST", "/servers/" + server.id() + "/actions/" + action, body));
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
  public Optional<LoadBalancers> loadBalancers() {
    return Optional.of(new HetznerLoadBalancers(api, network, primaryIps));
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

  /**
   * Deleting a network would disconnect whatever else is attached to it, and deleting a load
   * balancer can delete its Primary IPs.
   */
  @Override
  public void deleteResource(Resource resource) throws InterruptedException {
    Backoff lag = new Backoff(Duration.ofMinutes(1));
    while (true) {
      JsonNode found =
          api.find("GET", "/" + resource.id(), Map.of()).orElse(MissingNode.getInstance());
      if (found.has("load_balancer")) {
        primaryIps.verifySurvival(found.path("load_balancer"));
      }
      JsonNode network = found.path("network");
      if (anyExists(network, "load_balancers") || anyExists(network, "servers")) {
        throw ProviderFailures.refused(
            "other servers or load balancers must first be detached from the " + resource.name());
      }
      if (network.path("servers").isEmpty() && network.path("load_balancers").isEmpty()) {
        api.delete("/" + resource.id());
        return;
      }
      if (!lag.pause()) {
        throw ProviderFailures.refused("the " + resource.name() + " still lists deleted servers");
      }
    }
  }

  private boolean anyExists(JsonNode network, String collection) throws InterruptedException {
    for (JsonNode id : network.path(collection)) {
      if (api.find("GET", "/" + collection + "/" + id.asString(), Map.of())
          .filter(found -> !text(found, "server/status").equals("deleting"))
          .isPresent()) {
        return true;
      }
    }
    return false;
  }

  @Override
  public List<String> otherCosts() throws InterruptedException {
    List<String> costs = new ArrayList<>();
    for (String collection :
        List.of("volumes", "load_balancers", "floating_ips", "primary_ips", "images")) {
      api.list(collection, collection.equals("images") ? "&type=snapshot" : "").stream()
          .filter(
              one -> !(one.path("auto_delete").asBoolean(false) && one.hasNonNull("assignee_id")))
          .filter(one -> text(one, "labels/" + ID).isEmpty())
          .forEach(one -> costs.add(describe(collection, one)));
    }
    return costs;
  }

  private static String describe(String collection, JsonNode object) {
    return collection.replaceFirst("s$", " ").replace('_', ' ')
        + text(object, object.hasNonNull("name") ? "name" : "id");
  }

  /** The private addresses of a server or a load balancer. A user may attach further networks. */
  static List<String> addressesIn(Cidr network, JsonNode object) {
    return object
        .path("private_net")
        .valueStream()
        .map(attached -> text(attached, "ip"))
        .filter(ip -> Address.parse(ip).filter(network::contains).isPresent())
        .toList();
  }

  private Server server(JsonNode server) {
    if (!server.path("id").isIntegralNumber()) {
      throw ProviderFailures.unavailable("its response has no server");
    }
    return new Server(
        text(server, "id"),
        text(server, "name"),
        JsonApi.labels(server),
        text(server, "server_type/name"),
        text(server, "location/name"),
        addressesIn(network, server).stream().findFirst().orElse(""),
        text(server, "public_net/ipv4/ip"),
        text(server, "status"),
        "hcloud://" + text(server, "id"));
  }

  @Override
  public boolean billsHourly() {
    return true;
  }
}
