package dev.mainstay.e2e.providers;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Mutable: an account behind an HTTP API on loopback. A subclass has the format of one provider.
 */
public abstract class StandIn implements AutoCloseable {
  public static final String TOKEN = "root@pam!test=sesame-4711";
  static final JsonMapper JSON = JsonMapper.shared();
  static final List<String> LOCATIONS = List.of("a", "b", "c");

  /** A server of the account. */
  static final class Vm {
    String id = "";
    String name = "";
    String type = "";
    String location = "a";
    String address = "";
    String userData = "";
    String seed = "";
    Map<String, String> labels = Map.of();
    JsonNode request = JSON.createObjectNode();
    boolean isRunning;

    /** More fields for its health as a target of a load balancer. */
    final ObjectNode healthFields = JSON.createObjectNode();
  }

  record Request(String method, String path, String query, String body) {
    Map<String, String> fields() {
      return Stream.of((query + "&" + body).split("&", -1))
          .filter(field -> field.contains("="))
          .map(field -> field.split("=", 2))
          .collect(
              Collectors.toMap(
                  field -> field[0],
                  field -> URLDecoder.decode(field[1], UTF_8),
                  (one, other) -> one + "," + other));
    }
  }

  record Response(int status, Object body) {}

  enum Refusal {
    UNAUTHORIZED,
    UNAVAILABLE,
    RATE_LIMITED,
    NAME_TAKEN,
    SOLD_OUT,
    QUOTA
  }

  final Map<String, Vm> vms = new ConcurrentHashMap<>();
  final Map<String, JsonNode> resources = new ConcurrentHashMap<>();
  final List<Request> requests = new CopyOnWriteArrayList<>();
  final Machines machines;
  volatile Predicate<Vm> isListed = _ -> true;
  volatile Function<Vm, Optional<Refusal>> refusesOrder = _ -> Optional.empty();
  volatile Supplier<Optional<Refusal>> refusesRequest = Optional::empty;

  /** The request with this number has its effect, but the client learns nothing from then on. */
  volatile int killAt = Integer.MAX_VALUE;

  /** When each order for a server has arrived. */
  public final List<Instant> orders = new CopyOnWriteArrayList<>();

  public volatile String token = TOKEN;

  volatile boolean losesAnswersToOrders;
  volatile boolean failsTasks;
  int nextId = 100;

  /** Requests are answered one at a time. */
  private final ReentrantLock turn = new ReentrantLock(true);

  private HttpServer http;

  StandIn(Machines machines) throws IOException {
    this.machines = machines;
    System.setProperty("sun.net.httpserver.nodelay", "true");
    http = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    listen();
  }

  private void listen() {
    http.setExecutor(Thread::startVirtualThread);
    http.createContext("/", this::serve);
    http.start();
  }

  abstract Response answer(Request request) throws IOException;

  abstract Response refuse(Refusal refusal);

  /** The provider's line in a cluster file in {@code directory}. */
  abstract String key(Path directory) throws IOException;

  String type() {
    return "small";
  }

  String image() {
    return "debian-12";
  }

  /** Serves the API only with TLS from now on. */
  public void moveTo(HttpsServer secure) {
    close();
    http = secure;
    listen();
  }

  public String url() {
    return (http instanceof HttpsServer ? "https" : "http")
        + "://"
        + http.getAddress().getHostString()
        + ":"
        + http.getAddress().getPort();
  }

  /** The names of all servers and other resources, sorted. */
  public List<String> contents() {
    return Stream.concat(names().stream(), resources.keySet().stream().sorted()).toList();
  }

  /** Refuses orders for {@code location} from now on, although the offers still have it. */
  public void sellOut(String location) {
    refusesOrder = vm -> Optional.of(Refusal.SOLD_OUT).filter(_ -> vm.location.equals(location));
  }

  /** The names of the servers, sorted. */
  public List<String> names() {
    return vms.values().stream().map(vm -> vm.name.replaceFirst("\\..*", "")).sorted().toList();
  }

  Vm vm(String node) {
    return vms.values().stream()
        .filter(vm -> vm.name.startsWith(node + "."))
        .findFirst()
        .orElseThrow();
  }

  List<Vm> listed() {
    return vms.values().stream()
        .filter(isListed)
        .sorted(Comparator.comparing(vm -> vm.id))
        .toList();
  }

  /** Creates and boots a server at a provider whose names are unique. */
  Optional<Refusal> create(Vm vm) throws IOException {
    orders.add(Instant.now());
    Optional<Refusal> refusal =
        vms.values().stream().anyMatch(other -> other.name.equals(vm.name))
            ? Optional.of(Refusal.NAME_TAKEN)
            : refusesOrder.apply(vm);
    if (refusal.isEmpty()) {
      vm.id = String.valueOf(nextId++);
      vms.put(vm.id, vm);
      start(vm);
    }
    return refusal;
  }

  void start(Vm vm) throws IOException {
    if (!failsTasks) {
      vm.address = machines.boot(vm.name, vm.userData, vm.address);
      vm.isRunning = true;
    }
  }

  void stop(Vm vm) {
    if (!failsTasks) {
      machines.stop(vm.name);
      vm.isRunning = false;
    }
  }

  /** Deletes a server without Mainstay. */
  public void lose(String node) {
    Vm vm = vm(node);
    machines.delete(vm.name);
    vms.remove(vm.id);
  }

  /** Deletes the load balancer, the network and the firewall without Mainstay. */
  public void loseResources() {
    machines.deleteBalancer();
    resources.clear();
  }

  /** Deleting a playground host takes seconds, so other requests are answered meanwhile. */
  void delete(Vm vm) {
    if (!failsTasks) {
      turn.unlock();
      try {
        machines.delete(vm.name);
      } finally {
        turn.lock();
      }
      vms.remove(vm.id);
    }
  }

  private void serve(HttpExchange exchange) throws IOException {
    turn.lock();
    try (exchange) {
      URI uri = exchange.getRequestURI();
      Request request =
          new Request(
              exchange.getRequestMethod(),
              uri.getPath(),
              Objects.requireNonNullElse(uri.getRawQuery(), ""),
              new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.ISO_8859_1));
      requests.add(request);
      int number = requests.size();
      int before = vms.size();
      Optional<Refusal> refusal =
          number > killAt || !exchange.getRequestHeaders().getFirst("Authorization").endsWith(token)
              ? Optional.of(Refusal.UNAUTHORIZED)
              : refusesRequest.get();
      Response response = refusal.isPresent() ? refuse(refusal.get()) : answer(request);
      if (number == killAt) {
        response = refuse(Refusal.UNAUTHORIZED);
      }
      if (!losesAnswersToOrders || vms.size() <= before) {
        byte[] body = JSON.writeValueAsBytes(response.body());
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.sendResponseHeaders(response.status(), body.length);
        exchange.getResponseBody().write(body);
      }
    } catch (RuntimeException bug) {
      System.out.println("e2e: the stand-in failed: " + bug);
      throw bug;
    } finally {
      turn.unlock();
    }
  }

  @Override
  public void close() {
    http.stop(0);
  }
}
