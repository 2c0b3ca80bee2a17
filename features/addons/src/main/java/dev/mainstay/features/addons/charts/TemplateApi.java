package dev.mainstay.features.addons.charts;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.remote.KeyedLines;
import dev.mainstay.features.addons.objects.ApiKinds;
import dev.mainstay.features.addons.releases.ClusterView;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesVersion;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Mutable: the read-only part of the Kubernetes API that templates use for {@code .Capabilities}
 * and {@code lookup}. It serves a {@link ClusterView} to the local Helm, on loopback and under a
 * secret path.
 */
final class TemplateApi implements AutoCloseable {
  /** How templates see Secrets. A plan could show whatever a template reads. */
  enum SecretAccess {
    READABLE,
    MASKED,
    MASKED_WITHOUT_PEM
  }

  private static final Pattern RESOURCE =
      Pattern.compile("(/api/v1|/apis/[^/]+/[^/]+)(?:/namespaces/([^/]+))?/([^/]+)(?:/([^/]+))?");
  private static final String MASK = "hidden-in-plans";

  /** Shorter values, such as "admin", would hide too much of a plan. */
  private static final int MIN_HIDDEN_LENGTH = 6;

  private final String prefix = "/" + UUID.randomUUID();
  private final ClusterView cluster;
  private final KubernetesVersion kubernetes;
  private final SecretAccess access;
  private final HttpServer server;
  private final Map<String, Optional<JsonNode>> lookups = new ConcurrentHashMap<>();
  private final Set<String> secrets = ConcurrentHashMap.newKeySet();
  private volatile ApiKinds kinds;
  private volatile Optional<Failure> failure = Optional.empty();

  TemplateApi(ClusterView cluster, KubernetesVersion kubernetes, SecretAccess access)
      throws IOException {
    this.cluster = cluster;
    this.kubernetes = kubernetes;
    this.access = access;
    this.kinds = cluster.kinds();
    this.server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0),
            1024,
            prefix,
            this::handle);
    server.start();
  }

  String kubeconfig() {
    return "{current-context: c, contexts: [{name: c, context: {cluster: c}}], clusters: [{name: c,"
        + " cluster: {server: 'http://127.0.0.1:"
        + server.getAddress().getPort()
        + prefix
        + "'}}]}";
  }

  /** Also serves the kinds that {@code crds} define. */
  void offer(List<KubeObject> crds) {
    kinds = cluster.kinds().with(crds);
  }

  /** Why a lookup could not be answered. */
  Optional<Failure> failure() {
    return failure;
  }

  boolean hasMasked() {
    return access == SecretAccess.MASKED && !secrets.isEmpty();
  }

  RenderedChart.Context context(int revision, boolean isUpgrade) {
    return new RenderedChart.Context(
        kubernetes,
        revision,
        isUpgrade,
        Set.copyOf(cluster.kinds().all()),
        !lookups.isEmpty(),
        List.copyOf(secrets),
        hasMasked() || access == SecretAccess.MASKED_WITHOUT_PEM);
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      Optional<?> answer =
          exchange.getRequestMethod().equals("GET")
              ? answer(exchange.getRequestURI().getPath().substring(prefix.length()))
              : Optional.empty();
      exchange.getResponseHeaders().set("Content-Type", "application/json");
      exchange.getResponseHeaders().set("Connection", "close");
      exchange.sendResponseHeaders(failure.isPresent() ? 500 : answer.isPresent() ? 200 : 404, 0);
      if (answer.isPresent()) {
        exchange.getResponseBody().write(JsonMapper.shared().writeValueAsBytes(answer.get()));
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private Optional<?> answer(String path) throws InterruptedException {
    Matcher resource = RESOURCE.matcher(path);
    if (!resource.matches()) {
      return discovery(path);
    }
    try {
      if (!lookups.containsKey(path)) {
        lookups.put(path, lookUp(resource));
      }
    } catch (Failure unknown) {
      failure = Optional.of(unknown);
    }
    return lookups.getOrDefault(path, Optional.empty());
  }

  private Optional<?> discovery(String path) {
    return switch (path) {
      case "/version" ->
          Optional.of(
              Map.of(
                  "major",
                  "1",
                  "minor",
                  String.valueOf(kubernetes.minor()),
                  "gitVersion",
                  kubernetes.tag()));
      case "/api" -> Optional.of(Map.of("versions", List.of("v1")));
      case "/apis" -> Optional.of(Map.of("groups", groups()));
      // An unknown API version is empty, so that a lookup in it finds nothing instead of failing.
      default ->
          path.matches("/api/v1|/apis/[^/]+/[^/]+")
              ? Optional.of(resources(path))
              : Optional.empty();
    };
  }

  private List<?> groups() {
    Map<String, Set<Map<String, String>>> versions = new HashMap<>();
    for (ApiKind kind : kinds.all()) {
      if (!kind.group().isEmpty()) {
        versions
            .computeIfAbsent(kind.group(), _ -> new HashSet<>())
            .add(Map.of("groupVersion", kind.apiVersion(), "version", kind.version()));
      }
    }
    return versions.entrySet().stream()
        .map(group -> Map.of("name", group.getKey(), "versions", group.getValue()))
        .toList();
  }

  private Map<String, ?> resources(String root) {
    List<?> resources =
        kinds.all().stream()
            .filter(kind -> kind.root().equals(root))
            .map(kind ->
                Map.of(
                    "name", kind.plural(), "kind", kind.kind(), "namespaced", kind.isNamespaced()))
            .toList();
    return Map.of("groupVersion", root.replaceFirst("/apis?/", ""), "resources", resources);
  }

  private Optional<JsonNode> lookUp(Matcher path) throws InterruptedException {
    Optional<ApiKind> known =
        kinds.all().stream()
            .filter(
                kind -> kind.root().equals(path.group(1)) && kind.plural().equals(path.group(3)))
            .findFirst();
    if (known.isEmpty()) {
      return Optional.empty();
    }
    ApiKind kind = known.get();
    String namespace = Objects.requireNonNullElse(path.group(2), "");
    if (path.group(4) != null) {
      KubeObject wanted = kind.named(namespace, path.group(4));
      return cluster.find(List.of(wanted)).find(wanted).filter(this::isVisible).map(this::reveal);
    }
    ObjectNode list =
        JsonMapper.shared()
            .createObjectNode()
            .put("apiVersion", kind.apiVersion())
            .put("kind", kind.kind() + "List");
    ArrayNode items = list.putArray("items");
    if (cluster.queries().isPresent() && cluster.served().all().contains(kind)) {
      kind.itemsOf(cluster.queries().get().get(ApiRequest.get(kind.path(namespace))))
          .forEach(item -> items.add(reveal(item)));
    }
    return Optional.of(list);
  }

  private boolean isVisible(KubeObject object) {
    return access != SecretAccess.MASKED_WITHOUT_PEM
        || !object.id().is("", "Secret")
        || object
            .tree()
            .path("data")
            .valueStream()
            .flatMap(value -> decode(value.asString("")))
            .noneMatch(line -> line.startsWith("-----BEGIN"));
  }

  private JsonNode reveal(KubeObject object) {
    if (!object.id().is("", "Secret")) {
      return object.tree();
    }
    if (access == SecretAccess.READABLE) {
      object
          .tree()
          .path("data")
          .valueStream()
          .map(value -> value.asString(""))
          .flatMap(TemplateApi::decode)
          .filter(value -> value.length() >= MIN_HIDDEN_LENGTH)
          .forEach(secrets::add);
      return object.tree();
    }
    secrets.add(MASK);
    ObjectNode masked =
        ((ObjectNode) object.tree().deepCopy()).retain("apiVersion", "kind", "metadata", "type");
    // An annotation may hold a copy of the Secret.
    masked.withObjectProperty("metadata").putObject("annotations");
    object
        .tree()
        .path("data")
        .propertyNames()
        .forEach(key -> masked.withObjectProperty("data").put(key, MASK.getBytes(UTF_8)));
    return masked;
  }

  private static Stream<String> decode(String base64) {
    try {
      return Stream.concat(Stream.of(base64), KeyedLines.decode(base64).lines().map(String::strip));
    } catch (IllegalArgumentException invalid) {
      return Stream.of(base64);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
