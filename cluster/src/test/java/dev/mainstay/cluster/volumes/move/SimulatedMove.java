package dev.mainstay.cluster.volumes.move;

import static dev.mainstay.cluster.volumes.VolumeObjects.claim;
import static dev.mainstay.cluster.volumes.VolumeObjects.node;
import static dev.mainstay.cluster.volumes.VolumeObjects.pod;
import static dev.mainstay.cluster.volumes.VolumeObjects.volume;
import static dev.mainstay.cluster.volumes.VolumeObjects.yaml;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.fixture.FakeApi;
import dev.mainstay.cluster.fixture.FakeError;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.volumes.Pods;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.ssh.Output;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Mutable: a cluster with one volume, whose pod writes between any two commands. The kubelet, the
 * scheduler and the provisioner behave as in Kubernetes.
 */
final class SimulatedMove {
  static final ClusterSpec SPEC = Fixture.spec(1, 2);
  static final String SOURCE = nodeName(0);
  static final String TARGET = nodeName(1);

  /** Ends a run as {@code kill -9} does. */
  static final class Killed extends Error {}

  /** What goes wrong at one command. */
  enum Fault {
    KILLED_BEFORE,
    KILLED_AFTER,
    SOURCE_STOPS,
    TARGET_STOPS
  }

  final FakeHosts hosts = new FakeHosts();

  /** The writes in each directory, by {@code NODE:PATH}. */
  final Map<String, List<Integer>> directories =
      new HashMap<>(Map.of(SOURCE + ":/data/old", new ArrayList<>()));

  final Map<String, JsonNode> records = new HashMap<>();
  Optional<ObjectNode> volume = Optional.of(volume(SOURCE, "/data/old"));
  int writes;
  int commands;

  /** The directory that the pod has mounted; empty while it is pending. */
  String mounted = SOURCE + ":/data/old";

  private String receiving = "";
  private String stopped = "";
  private int faultAt = -1;
  private Fault fault = Fault.KILLED_BEFORE;
  private boolean isKilled;

  SimulatedMove() {
    on("api/read", this::api);
    on("api/write", this::api);
    on(
        "volumes/inspect",
        ran ->
            "machine x86_64\nspace 1000 1000 4096\n"
                + ran.arguments().stream()
                    .skip(1)
                    .map(path ->
                        "directory 1 "
                            + (directories.containsKey(place(ran, path)) ? "1-1" : "")
                            + "\n")
                    .collect(Collectors.joining()));
    on("volumes/move/open", _ -> "certificate");
    on(
        "volumes/move/receive",
        ran -> {
          receiving = place(ran, ran.arguments().getLast());
          directories.putIfAbsent(receiving, new ArrayList<>());
          return "certificate";
        });
    on(
        "volumes/move/send",
        ran -> {
          requireRunning(TARGET);
          assertThat(mounted).as("the copy overwrites data in use").isNotEqualTo(receiving);
          directories.put(
              receiving, new ArrayList<>(directories.get(place(ran, ran.arguments().get(3)))));
          return "";
        });
    on("volumes/move/flush", _ -> "");
    on("volumes/move/close", _ -> "");
    on(
        "volumes/unused",
        ran -> mounted.equals(place(ran, ran.arguments().getFirst())) ? "" : "unused");
    on(
        "volumes/delete",
        ran -> {
          directories.remove(place(ran, ran.arguments().getFirst()));
          return "";
        });
  }

  private static String nodeName(int worker) {
    return SPEC.kubernetesName(SPEC.workers().get(worker)).value();
  }

  private static String place(FakeHosts.Ran ran, String path) {
    return SPEC.kubernetesName(SPEC.nodeCalled(ran.node()).orElseThrow()).value() + ":" + path;
  }

  /** Starts a run, in which {@code next} happens at that command. No fault has the number -1. */
  void begin(Fault next, int command) {
    fault = next;
    faultAt = command;
    commands = 0;
    stopped = "";
    isKilled = false;
  }

  private void on(String script, Function<FakeHosts.Ran, String> effect) {
    hosts.answer(
        script,
        ran -> {
          boolean isNow = commands++ == faultAt;
          if (isNow && (fault == Fault.SOURCE_STOPS || fault == Fault.TARGET_STOPS)) {
            stopped = fault == Fault.SOURCE_STOPS ? SOURCE : TARGET;
          }
          dieIf(isNow && fault == Fault.KILLED_BEFORE);
          requireRunning(place(ran, "").replace(":", ""));
          String output = effect.apply(ran);
          runPod();
          dieIf(isNow && fault == Fault.KILLED_AFTER);
          return new Output(0, output, "");
        });
  }

  private void dieIf(boolean isNow) {
    isKilled |= isNow;
    if (isKilled) {
      throw new Killed();
    }
  }

  private void requireRunning(String node) {
    if (node.equals(stopped)) {
      throw new Failure.Unreachable(FakeError.HOST_DOWN, node + " is down", "", true);
    }
  }

  void runPod() {
    if (mounted.isEmpty()) {
      mounted =
          volume
              .map(LocalVolume::new)
              .filter(local -> !local.node().equals(stopped))
              .map(local -> local.node() + ":" + local.path())
              .orElse("");
    }
    if (!mounted.isEmpty() && !mounted.startsWith(stopped + ":")) {
      assertThat(directories.get(mounted)).as("the data that the pod sees").hasSize(writes);
      requireNonNull(directories.get(mounted)).add(writes++);
    }
  }

  private String api(FakeHosts.Ran ran) {
    return FakeApi.requests(ran.stdin()).stream()
        .map(request ->
            respond(request)
                .map(body -> body + (body.has("conflict") ? "\n--409\n" : "\n--200\n"))
                .orElse("{}\n--404\n"))
        .collect(Collectors.joining());
  }

  private Optional<? extends JsonNode> respond(ApiRequest request) {
    String[] path =
        request
            .toString()
            .replaceFirst(" /apis?/(storage.k8s.io/)?v1/(namespaces/[^/]+/)?", " ")
            .split("/", -1);
    JsonNode body = JsonMapper.shared().readTree(request.body());
    ObjectNode claim = claim("");
    claim.putObject("status").put("phase", volume.isPresent() ? "Bound" : "Lost");
    return switch (path[0] + (path.length > 1 ? "/" : "")) {
      case "GET persistentvolumes" -> list(volume.stream());
      case "GET persistentvolumes/" -> volume;
      case "POST persistentvolumes" ->
          request.path().contains("dryRun") ? Optional.of(body) : create(body);
      case "PATCH persistentvolumes/" -> patch(body);
      case "DELETE persistentvolumes/" ->
          volume.map(found -> {
            assertThat(Fields.text(found, "/spec/persistentVolumeReclaimPolicy"))
                .isEqualTo("Retain");
            return found.withObject("/metadata").put("deletionTimestamp", "now");
          });
      case "GET persistentvolumeclaims" -> list(Stream.of(claim));
      case "GET persistentvolumeclaims/" -> Optional.of(claim);
      case "GET nodes" -> list(Stream.of(SOURCE, TARGET).map(name -> node(name, "", "")));
      case "GET nodes/" -> Optional.of(node(path[1], "", ""));
      case "GET pods" -> list(Stream.of(pod("db-0", mounted.replaceFirst(":.*", ""), "data", "")));
      case "POST pods/" -> {
        mounted = request.path().contains("dryRun") || stopped.equals(SOURCE) ? mounted : "";
        yield Optional.of(body);
      }
      case "GET configmaps" -> list(records.values().stream());
      case "GET configmaps/" ->
          Optional.of(yaml("data: {config.json: '{\"nodePathMap\": [{\"paths\": [\"/data\"]}]}'}"));
      case "PATCH configmaps/" -> Optional.of(records.compute(path[1], (_, _) -> body));
      case "DELETE configmaps/" -> Optional.ofNullable(records.remove(path[1]));
      case "GET storageclasses", "GET namespaces" -> list(Stream.of());
      default -> throw new AssertionError("unexpected: " + request);
    };
  }

  private Optional<ObjectNode> create(JsonNode body) {
    if (volume.isPresent()) {
      return Optional.of(yaml("conflict: true"));
    }
    assertThat(Fields.text(body, "/spec/hostPath/type")).isEqualTo("Directory");
    volume = Optional.of((ObjectNode) body);
    return volume;
  }

  private Optional<ObjectNode> patch(JsonNode body) {
    Optional<ObjectNode> before = volume;
    if (body.has("spec")) {
      volume.ifPresent(found -> found.withObject("/spec").setAll((ObjectNode) body.path("spec")));
    } else {
      volume = volume.filter(found -> !Pods.isTerminating(found));
    }
    return before;
  }

  private static Optional<JsonNode> list(Stream<? extends JsonNode> items) {
    return Optional.of(JsonMapper.shared().valueToTree(Map.of("items", items.toList())));
  }
}
