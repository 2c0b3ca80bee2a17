package dev.mainstay.playground;

import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import dev.mainstay.model.storage.WholeFile;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The playground as a {@code command} provider. Its hosts boot the real cloud-init, and its prices
 * are invented.
 */
public final class PlaygroundProvider {
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final Map<String, Integer> PRICES = new TreeMap<>(Map.of("small", 5, "large", 20));
  private static final List<String> LOCATIONS = List.of("a", "b", "c");
  private static final String FENCED = "fenced";

  /** Mainstay creates and deletes servers in parallel, and each one holds the lock for seconds. */
  private static final Duration LOCK_TIMEOUT = Duration.ofMinutes(5);

  private final PlaygroundState state;
  private final Playground playground;

  public PlaygroundProvider(PlaygroundHome home, String name) {
    playground = Playground.of(home, name).withLockTimeout(LOCK_TIMEOUT);
    state = new PlaygroundState(home, name);
  }

  /**
   * The provider program. Its arguments are the two directories of {@link PlaygroundHome}, and the
   * playground's name.
   */
  public static void main(String[] arguments) throws IOException {
    System.out.println(
        new PlaygroundProvider(
                new PlaygroundHome(Path.of(arguments[0]), Path.of(arguments[1])), arguments[2])
            .handle(JSON.readTree(System.in)));
  }

  /** Creates a playground without hosts, its provider program, and a cluster file that uses it. */
  public void up(PlaygroundSpec spec, Optional<Path> prepared, PlaygroundProgress progress)
      throws IOException {
    Preflight.machine(spec, progress);
    new RootFileSystems(state.home().rootFileSystems()).provide(options("debian-12"), progress);
    try (PlaygroundLock _ = playground.lock()) {
      state.bridge().requireOwn();
      new AddressAllocation(state).provideRecord(spec, Map.of());
      state.loginKey();
      Path program = state.directory().resolve("provider");
      WholeFile.write(program, script(), "rwx------");
      if (prepared.isPresent()) {
        Files.createSymbolicLink(preparedDisk(), prepared.get());
      }
      Files.writeString(
          state.clusterFile(),
          ClusterFile.text(
                  state.name(),
                  spec.kubernetes(),
                  spec.families(),
                  state.keyFile().toAbsolutePath(),
                  List.of())
              + """
              provider:
                command: %s
                id: %s
                machine: {type: small, locations: [a, b, c], image: debian-12}  # also: large, debian-13
              masters: %d
              workers: {w: {count: %d}}
              """
                  .formatted(
                      ClusterFile.scalar(program.toString()),
                      UUID.randomUUID(),
                      spec.masters(),
                      spec.workers()));
    }
  }

  /** Each request starts a JVM, so it uses the class archive of this one. */
  private String script() {
    List<String> words = new ArrayList<>();
    words.add(System.getProperty("java.home") + "/bin/java");
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(option -> option.startsWith("-XX:SharedArchiveFile="))
        .forEach(words::add);
    Collections.addAll(
        words,
        // A warning about an outdated archive would become part of the response.
        "-Xlog:disable",
        "-XX:TieredStopAtLevel=1",
        "-XX:+UseSerialGC",
        "-cp",
        Stream.of(System.getProperty("java.class.path").split(":", -1))
            .map(entry -> Path.of(entry).toAbsolutePath().toString())
            .collect(Collectors.joining(":")),
        PlaygroundProvider.class.getName(),
        state.home().state().toString(),
        state.home().rootFileSystems().toString(),
        state.name());
    return words.stream()
        .map(word -> "'" + word.replace("'", "'\\''") + "'")
        .collect(Collectors.joining(" ", "#!/bin/sh\nexec ", "\n"));
  }

  /** Answers one request of the protocol. */
  public JsonNode handle(JsonNode request) throws IOException {
    Optional<ObjectNode> target =
        servers().stream()
            .filter(server -> server.path("id").equals(request.path("id")))
            .findFirst();
    ObjectNode response = JSON.createObjectNode();
    try {
      switch (request.path("operation").asString("")) {
        case "offers" ->
            PRICES.forEach((type, price) ->
                LOCATIONS.forEach(location ->
                    response
                        .withArrayProperty("offers")
                        .addObject()
                        .put("type", type)
                        .put("location", location)
                        .put("monthly", price)
                        .put("currency", "EUR")));
        case "verify" -> verify(request.path("image").asString(""), response);
        case "list" -> response.putArray("servers").addAll(servers());
        case "get" -> response.set("server", target.orElse(null));
        case "create" -> {
          return create(request);
        }
        case "label" -> write(target.orElseThrow().set("labels", request.path("labels")));
        case "start" -> {
          playground.start(host(target.orElseThrow()));
          write(target.orElseThrow().put(FENCED, false));
        }
        case "power-off" -> {
          write(target.orElseThrow().put(FENCED, true));
          playground.stop(host(target.orElseThrow()));
        }
        case "delete" -> {
          playground.remove(host(target.orElseThrow()));
          balancer().configure(this::servers, "");
        }
        case "load-balancer-offer" -> response.set("offer", PlaygroundLoadBalancer.offer());
        case "get-load-balancer" ->
            response.set("loadBalancer", balancer().describe(servers()).orElse(null));
        case "provide-load-balancer" -> balancer().provide(request, this::servers);
        case "add-target" ->
            balancer().configure(this::servers, target.orElseThrow().path("id").asString());
        case "resources" ->
            balancer()
                .order()
                .ifPresent(order ->
                    response
                        .putArray("resources")
                        .addObject()
                        .put("id", PlaygroundLoadBalancer.ID)
                        .put("name", "load balancer")
                        .set("clusterId", order.path("clusterId")));
        case "delete-resource" -> balancer().delete();
        default -> {}
      }
      return response;
    } catch (PlaygroundException failure) {
      return error("refused", String.valueOf(failure.getMessage()));
    }
  }

  private PlaygroundLoadBalancer balancer() {
    return new PlaygroundLoadBalancer(playground, state);
  }

  private static void verify(String image, ObjectNode response) {
    try {
      options(image);
    } catch (PlaygroundException _) {
      response.putArray("problems").add("the playground has no image " + image);
    }
  }

  /** Whether {@code host} is a server that Mainstay has not powered off. */
  static boolean shouldRun(PlaygroundState state, NodeName host) {
    Path order = state.order(host, "json");
    return Files.exists(order) && !JSON.readTree(order).path(FENCED).asBoolean(false);
  }

  private JsonNode create(JsonNode request) throws IOException {
    NodeName name = host(request);
    HostOptions options = options(request.path("image").asString());
    new RootFileSystems(state.home().rootFileSystems()).provide(options, PlaygroundProgress.SILENT);
    try (PlaygroundLock _ = playground.lock()) {
      PlaygroundRecord record = state.record();
      if (record.host(name).isPresent()) {
        return error("name-taken", name.value());
      }
      Preflight.room(state.directory(), 1, PlaygroundProgress.SILENT);
      PlaygroundRecord.Host host =
          AddressAllocation.newHost(
              record, name.value().matches("m\\d+") ? Role.MASTER : Role.WORKER, name, options);
      write(
          ((ObjectNode) request.deepCopy())
              .put("id", UUID.randomUUID().toString().substring(0, 8))
              .retain("id", "name", "labels", "type", "location"));
      WholeFile.write(
          state.order(name, "user-data"), request.path("userData").asString(), "rw-------");
      record.with(host).write(state.recordFile());
      Preflight.raiseLimits();
      state.bridge().make(record.subnets());
      new HostBoot(state, Optional.of(preparedDisk()).filter(Files::exists))
          .start(record.with(host), host);
    }
    return JSON.createObjectNode().set("server", server(playground.host(name)));
  }

  private List<ObjectNode> servers() {
    return playground.hosts().stream()
        .filter(host -> Files.exists(state.order(host.name(), "json")))
        .map(this::server)
        .toList();
  }

  private ObjectNode server(PlaygroundHost host) {
    ObjectNode order = (ObjectNode) JSON.readTree(state.order(host.name(), "json"));
    return order
        .put("providerID", "playground://" + order.path("id").asString())
        .put("address", host.address().value())
        .put("state", host.state() == HostState.STOPPED ? "off" : "running");
  }

  private void write(JsonNode server) throws IOException {
    Path file = state.order(host(server), "json");
    Files.createDirectories(file.resolveSibling(""));
    WholeFile.write(file, server.toString(), "rw-------");
  }

  private Path preparedDisk() {
    return state.directory().resolve("prepared");
  }

  private static NodeName host(JsonNode server) {
    return new NodeName(server.path("name").asString().replaceFirst("\\..*", ""));
  }

  private static HostOptions options(String image) {
    return HostOptions.DEFAULT
        .withDebian(DebianRelease.of(image.replaceFirst("^debian-", "")))
        .withPackages("cloud-init");
  }

  private static JsonNode error(String code, String message) {
    return JSON.valueToTree(Map.of("error", Map.of("code", code, "message", message)));
  }
}
