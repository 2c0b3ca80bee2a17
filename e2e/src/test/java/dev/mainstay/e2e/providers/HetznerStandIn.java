package dev.mainstay.e2e.providers;

import static dev.mainstay.features.servers.providers.JsonApi.text;
import static java.util.Objects.requireNonNull;

import dev.mainstay.features.servers.providers.JsonApi;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The part of Hetzner's API that Mainstay uses. Its pages are short, so most listings have several.
 */
public final class HetznerStandIn extends StandIn {
  private static final int PAGE = 2;

  /** An operating system has a name, and a snapshot has only an ID. */
  private static final List<Map<String, ?>> IMAGES =
      List.of(
          Map.of("id", 1, "type", "system", "name", "debian-12", "architecture", "x86"),
          Map.of("id", 2, "type", "system", "name", "debian-12", "architecture", "arm"),
          Map.of("id", 3, "type", "system", "name", "debian-13", "architecture", "x86"));

  /** The most servers that the project may have. The API does not reveal it. */
  volatile int limit = Integer.MAX_VALUE;

  /** These orders are accepted, and their action then fails. */
  volatile Predicate<Vm> sellsOutLate = _ -> false;

  /** How many of the next attempts to attach a server to its network fail. */
  final AtomicInteger failingAttachments = new AtomicInteger();

  /** For how many reads a network still lists the server that was deleted last. */
  final AtomicInteger networkLag = new AtomicInteger();

  final HetznerPrimaryIps primaryIps = new HetznerPrimaryIps(this);

  /** The locations that are not in the network zone of the others. */
  volatile Set<String> distantLocations = Set.of();

  private final Set<String> detached = new HashSet<>();
  private final Map<String, String> actionErrors = new HashMap<>();
  private final HetznerBalancers balancers = new HetznerBalancers(this, primaryIps);
  private long lastDeleted;

  public HetznerStandIn(Machines machines) throws IOException {
    super(machines);
  }

  @Override
  String key(Path directory) {
    return "hetzner: {url: '%s', token: '%s'}".formatted(url(), TOKEN);
  }

  @Override
  Response answer(Request request) throws IOException {
    String[] path = request.path().split("/", -1);
    JsonNode body = JSON.readTree(request.body());
    if (path.length == 2) {
      return request.method().equals("GET")
          ? list(path[1], request.fields())
          : create(path[1], (ObjectNode) body);
    }
    if (path[1].equals("actions")) {
      return ok("action", action(path[2], true));
    }
    if (path[1].equals("images")) {
      return IMAGES.stream()
          .filter(image -> String.valueOf(image.get("id")).equals(path[2]))
          .findFirst()
          .map(image -> ok("image", image))
          .orElse(error(404, "not_found"));
    }
    String key = path[1] + "/" + path[2];
    Vm vm = vms.get(path[2]);
    if (vm == null && !resources.containsKey(key)) {
      return error(404, "not_found");
    }
    if (path[1].equals("load_balancers") && path.length == 5) {
      return balancers.act((ObjectNode) requireNonNull(resources.get(key)), path[4], body)
          ? ok("action", newAction())
          : error(400, "invalid_input");
    }
    switch (path.length == 5 ? path[4] : request.method()) {
      case "GET" -> {
        JsonNode found = vm == null ? withServers(requireNonNull(resources.get(key))) : json(vm);
        if (path[1].equals("networks") && networkLag.getAndDecrement() > 0) {
          found.withArrayProperty("servers").add(lastDeleted);
        }
        return ok(singular(path[1]), found);
      }
      case "attach_to_network" -> {
        if (!detached.contains(path[2]) && !requireNonNull(vm).address.isEmpty()) {
          return error(409, "server_already_attached");
        }
        return body.path("network").equals(requireNonNull(vm).request.at("/networks/0"))
            ? ok("action", attach(vm))
            : error(404, "not_found");
      }
      case "PUT" -> {
        requireNonNull(vm).labels = JsonApi.labels(body);
        return ok("server", json(vm));
      }
      case "set_rules" -> {
        ((ObjectNode) requireNonNull(resources.get(key))).set("rules", body.path("rules"));
        return ok("actions", List.of(newAction()));
      }
      case "poweron" -> start(requireNonNull(vm));
      case "poweroff" -> stop(requireNonNull(vm));
      case "DELETE" -> {
        if (path[1].equals("load_balancers")) {
          machines.deleteBalancer();
          primaryIps.release(requireNonNull(resources.remove(key)));
          return new Response(201, Map.of("action", newAction()));
        }
        if (resources.remove(key) != null) {
          return new Response(200, Map.of());
        }
        delete(requireNonNull(vm));
        lastDeleted = Long.parseLong(vm.id);
      }
      default -> throw new IllegalArgumentException(request.path());
    }
    return ok("action", newAction());
  }

  private Response list(String collection, Map<String, String> query) {
    if (collection.equals("pricing")) {
      return ok(
          "pricing",
          Map.of(
              "currency",
              "EUR",
              "primary_ips",
              List.of(Map.of("type", "ipv4", "prices", prices("0.5000")))));
    }
    if (collection.equals("actions")) {
      return ok(
          "actions",
          Stream.of(requireNonNull(query.get("id")).split(",", -1))
              .map(id -> action(id, true))
              .toList());
    }
    Stream<?> all =
        switch (collection) {
          case "servers" -> listed().stream().map(this::json);
          case "images" ->
              IMAGES.stream().filter(image -> Objects.equals(image.get("name"), query.get("name")));
          case "locations" ->
              LOCATIONS.stream()
                  .map(name ->
                      Map.of(
                          "name",
                          name,
                          "network_zone",
                          distantLocations.contains(name) ? "us-east" : "eu-central"));
          case "load_balancer_types" -> HetznerBalancers.types().stream();
          case "server_types" ->
              Stream.of(
                  type("retired", "arm", "3.0000", false),
                  type("small", "x86", "5.0000", true),
                  type("large", "x86", "20.0000", true));
          default ->
              new TreeMap<>(resources)
                  .entrySet().stream()
                      .filter(entry -> entry.getKey().startsWith(collection))
                      .map(entry -> withServers(entry.getValue()));
        };
    String[] selector = query.getOrDefault("label_selector", "=").split("=", 2);
    List<JsonNode> items =
        all.<JsonNode>map(JSON::valueToTree)
            .filter(item -> text(item, "labels/" + selector[0]).equals(selector[1]))
            .toList();
    int page = Integer.parseInt(query.getOrDefault("page", "1"));
    return new Response(
        200,
        Map.of(
            collection,
            items.stream().skip((page - 1L) * PAGE).limit(PAGE).toList(),
            "meta",
            Map.of(
                "pagination",
                Map.of(
                    "page",
                    page,
                    "per_page",
                    PAGE,
                    "next_page",
                    items.size() > page * PAGE ? page + 1 : JSON.nullNode()))));
  }

  private Response create(String collection, ObjectNode body) throws IOException {
    if (!JsonApi.labels(body).values().stream().allMatch(value -> value.matches("[\\w.-]{0,63}"))) {
      return error(400, "invalid_input");
    }
    if (!collection.equals("servers")) {
      if (resources.entrySet().stream()
          .anyMatch(entry ->
              entry.getKey().startsWith(collection)
                  && entry.getValue().path("name").equals(body.path("name")))) {
        return refuse(Refusal.NAME_TAKEN);
      }
      if (!primaryIps.fit(body)) {
        return error(400, "invalid_input");
      }
      resources.put(collection + "/" + nextId, body.put("id", nextId++));
      if (collection.equals("load_balancers")) {
        balancers.start(body);
        return new Response(201, Map.of("load_balancer", withServers(body), "action", newAction()));
      }
      return ok(singular(collection), withServers(body));
    }
    if (withServers(
                requireNonNull(resources.get("placement_groups/" + text(body, "placement_group"))))
            .path("servers")
            .size()
        >= 10) {
      return error(400, "invalid_input");
    }
    if (vms.size() >= limit) {
      return refuse(Refusal.QUOTA);
    }
    Vm vm = new Vm();
    vm.request = body;
    vm.name = text(body, "name");
    vm.type = text(body, "server_type");
    vm.location = text(body, "location");
    vm.userData = text(body, "user_data");
    vm.labels = JsonApi.labels(body);
    // The private network is attached later.
    return create(vm)
        .map(this::refuse)
        .orElseGet(() ->
            new Response(
                201,
                Map.of(
                    "server",
                    json(vm)
                        .put("status", "initializing")
                        .set("private_net", JSON.createArrayNode()),
                    "action",
                    sellsOutLate.test(vm) ? failingAction("resource_unavailable") : newAction(),
                    "next_actions",
                    List.of(attach(vm)),
                    "root_password",
                    JSON.nullNode())));
  }

  private JsonNode withServers(JsonNode resource) {
    if (resource.has("services")) {
      return balancers.json(resource);
    }
    ObjectNode copy = (ObjectNode) resource.deepCopy();
    resources.values().stream()
        .filter(other ->
            other.has("services") && other.path("network").asInt(0) == resource.path("id").asInt())
        .forEach(balancer -> copy.withArrayProperty("load_balancers").add(balancer.path("id")));
    copy.path("rules")
        .forEach(
            rule -> ((ObjectNode) rule).set("port", rule.get("port")).putArray("destination_ips"));
    return copy.set(
        "servers",
        JSON.valueToTree(
            vms.values().stream()
                .filter(vm ->
                    List.of(text(vm.request, "networks/0"), text(vm.request, "placement_group"))
                        .contains(text(resource, "id")))
                .map(vm -> Long.valueOf(vm.id))
                .toList()));
  }

  private Map<String, ?> attach(Vm vm) {
    if (failingAttachments.getAndDecrement() > 0) {
      detached.add(vm.id);
      return failingAction("action_failed");
    }
    detached.remove(vm.id);
    return newAction();
  }

  private Map<String, ?> failingAction(String code) {
    actionErrors.put(String.valueOf(nextId), code);
    return newAction();
  }

  private Map<String, ?> newAction() {
    return action(String.valueOf(nextId++), false);
  }

  private Map<String, ?> action(String id, boolean isFinished) {
    String error = actionErrors.getOrDefault(id, failsTasks ? "action_failed" : "");
    return Map.of(
        "id",
        Long.valueOf(id),
        "command",
        "work",
        "status",
        !isFinished ? "running" : error.isEmpty() ? "success" : "error",
        "error",
        error.isEmpty() ? JSON.nullNode() : Map.of("code", error, "message", "task failed"));
  }

  private static Map<String, ?> type(
      String name, String architecture, String price, boolean isAvailable) {
    return Map.of(
        "name",
        name,
        "cores",
        2,
        "memory",
        4.0,
        "architecture",
        architecture,
        "prices",
        prices(price),
        "locations",
        LOCATIONS.stream()
            .map(location ->
                Map.of(
                    "id",
                    1,
                    "name",
                    location,
                    "available",
                    isAvailable,
                    "recommended",
                    false,
                    "deprecation",
                    JSON.nullNode()))
            .toList());
  }

  static List<?> prices(String net) {
    return LOCATIONS.stream()
        .map(location ->
            Map.of("location", location, "price_monthly", Map.of("net", net, "gross", "99")))
        .toList();
  }

  private ObjectNode json(Vm vm) {
    return JSON.valueToTree(
        Map.of(
            "id",
            Long.valueOf(vm.id),
            "name",
            vm.name,
            "labels",
            vm.labels,
            "status",
            vm.isRunning ? "running" : "off",
            "server_type",
            Map.of("name", vm.type),
            "location",
            Map.of("name", vm.location),
            "public_net",
            Map.of(
                "ipv4",
                Map.of("id", 1, "ip", vm.address, "blocked", false, "dns_ptr", ""),
                "ipv6",
                JSON.nullNode(),
                "floating_ips",
                List.of()),
            "private_net",
            detached.contains(vm.id)
                ? List.of()
                : List.of(
                    Map.of(
                        "network",
                        vm.request.at("/networks/0").asLong(1),
                        "ip",
                        vm.address,
                        "alias_ips",
                        List.of(),
                        "mac_address",
                        ""))));
  }

  @Override
  Response refuse(Refusal refusal) {
    return switch (refusal) {
      case UNAUTHORIZED -> error(401, "unauthorized");
      case UNAVAILABLE -> error(502, "bad_gateway");
      case RATE_LIMITED -> error(429, "rate_limit_exceeded");
      case NAME_TAKEN -> error(409, "uniqueness_error");
      case SOLD_OUT -> error(412, "resource_unavailable");
      case QUOTA -> error(403, "resource_limit_exceeded");
    };
  }

  private static String singular(String collection) {
    return collection.replaceFirst("s$", "");
  }

  private static Response ok(String key, Object value) {
    return new Response(200, Map.of(key, value));
  }

  private static Response error(int status, String code) {
    return new Response(
        status,
        Map.of("error", Map.of("code", code, "message", "for " + TOKEN, "details", Map.of())));
  }
}
