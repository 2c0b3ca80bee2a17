package dev.mainstay.features.volumes;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponse;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.nodes.data.Pods;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.model.BuiltInAddon;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Mutable: the API and the nodes, for a plan or a step that concerns volumes. */
public final class VolumeContext {
  private static final Duration READY = Duration.ofSeconds(30);

  private final ClusterSpec spec;
  private final RemoteScripts remote;
  private final List<NodeSpec> masters;
  private final List<NodeSpec> leaving;
  private final Clock clock;

  /**
   * {@code leaving} are running nodes that {@code spec} does not have, or has on other machines.
   */
  public VolumeContext(
      ClusterSpec spec,
      RemoteScripts remote,
      List<NodeSpec> masters,
      List<NodeSpec> leaving,
      Clock clock) {
    this.spec = spec;
    this.remote = remote;
    this.masters = new ArrayList<>(masters);
    this.leaving = List.copyOf(leaving);
    this.clock = clock;
  }

  /**
   * For a command that does not inspect all hosts. Throws {@link Failure.Usage} without the add-on.
   */
  public static VolumeContext of(ClusterSpec spec, RemoteScripts remote, Clock clock) {
    if (!spec.has(BuiltInAddon.LOCAL_STORAGE)) {
      throw new Failure.Usage(
          VolumeError.VOLUME_NOT_FOUND,
          "the cluster file does not have the add-on local-storage",
          "Mainstay moves and backs up only the volumes of that add-on. To install it, add"
              + " `local-storage: {}` under `addons`.");
    }
    return new VolumeContext(spec, remote, spec.masters(), List.of(), clock);
  }

  /** For an apply. */
  public static VolumeContext of(
      ClusterSpec spec, ClusterFacts facts, RemoteScripts remote, Clock clock) {
    return new VolumeContext(
        spec,
        remote,
        facts.reachable(spec.masters()),
        facts.removals().stream().filter(NodeRemoval::serves).map(NodeRemoval::node).toList(),
        clock);
  }

  /** For a step of an apply. */
  public static VolumeContext of(StepContext step) {
    return of(step.spec(), step.facts(), step.remote(), step.observe().clock());
  }

  public ClusterSpec spec() {
    return spec;
  }

  public RemoteScripts remote() {
    return remote;
  }

  /** The master that gets changes. */
  public NodeSpec master() {
    return masters.getFirst();
  }

  public List<NodeSpec> masters() {
    return List.copyOf(masters);
  }

  public Instant now() {

    return clock.instant();
  }

  public ApiLists lists() {
    return new ApiLists("the volumes", remote, masters);
  }

  public ClusterVolumes volumes() {
    return ClusterVolumes.query(lists());
  }

  public List<Transfer> transfers() {
    return Transfer.parse(lists().items(Transfer.LIST));
  }

  /** The pods that use one of the claims and have not exited. */
  public List<Pod> podsUsing(List<ClaimName> claims) {
    return Pods.using(claims, Pods.beside(claims, lists()));
  }

  /** A Node; empty only if it does not exist. */
  public Optional<Node> findNode(String name) throws InterruptedException {
    return KubeClient.checking("the volumes", remote, masters).findNode(name);
  }

  /** An object; empty only if it does not exist. */
  public Optional<JsonNode> find(String path) throws InterruptedException {
    return KubeClient.checking("the volumes", remote, masters).find(ApiRequest.get(path));
  }

  /** Runs a script on the node called {@code node}, and returns its output. */
  public String run(
      String node, String doing, String script, List<String> arguments, Duration deadline)
      throws InterruptedException {
    return remote.run(require(node), doing, script, arguments, deadline);
  }

  /**
   * Sends requests in order, and returns every status. They must be safe to repeat, because a
   * master that fails is replaced by a ready one.
   */
  public List<ApiResponse> write(List<ApiRequest> requests) throws InterruptedException {
    try {
      List<ApiResponse> responses = client().write(requests);
      if (responses.stream().allMatch(response -> response.status() < 500)) {
        return responses;
      }
    } catch (Failure.Failed | Failure.Unreachable unavailable) {
      // The second attempt reports the cause.
    }
    for (NodeSpec master : List.copyOf(masters)) {
      if (remote.whyUnhealthy(master, "steps/ready", 2, READY).isEmpty()) {
        masters.remove(master);
        masters.addFirst(master);
        break;
      }
    }
    return client().write(requests);
  }

  /**
   * The same for requests that must succeed, unless they have one of the {@code harmless} statuses.
   */
  public void change(List<ApiRequest> requests, Integer... harmless) throws InterruptedException {
    for (ApiResponse response : write(requests)) {
      if (!List.of(harmless).contains(response.status())) {
        client().require(response);
      }
    }
  }

  private KubeClient client() {
    return KubeClient.doing("changing a volume", remote, masters.getFirst());
  }

  /** Saves {@code transfer}, and returns it. */
  public Transfer save(Transfer transfer) throws InterruptedException {
    change(List.of(transfer.save()));
    return transfer;
  }

  public void forget(Transfer transfer) throws InterruptedException {
    change(List.of(transfer.delete()), 404);
  }

  /** Removes these directories of {@code node} from the records of finished transfers. */
  public void forgetCopies(String node, List<String> paths) throws InterruptedException {
    for (Transfer transfer : transfers()) {
      if (transfer.hasFinished() && transfer.source().equals(node)) {
        forget(transfer, item -> paths.contains(item.old().path()));
      }
    }
  }

  /** Removes some items from a record, and deletes the record with its last one. */
  public void forget(Transfer transfer, Predicate<Transfer.Item> isObsolete)
      throws InterruptedException {
    Transfer rest = transfer.only(isObsolete.negate());
    if (rest.items().isEmpty()) {
      forget(transfer);
    } else if (!rest.equals(transfer)) {
      save(rest);
    }
  }

  /** The Nodes that have a machine. */
  public List<String> nodeNames() {
    return Stream.concat(leaving.stream(), spec.nodes().stream())
        .map(node -> spec.kubernetesName(node).value())
        .distinct()
        .toList();
  }

  /** The directory in which the provisioner creates volumes. */
  public String parentDirectory() throws InterruptedException {
    return find(ApiKind.CONFIG_MAP.path(
            BuiltInAddon.LOCAL_STORAGE.namespace(), "local-path-config"))
        .flatMap(map ->
            GoJson.tryRead(map.path("data").path("config.json").asString(""), JsonNode.class))
        .map(config ->
            Fields.text(config, "/nodePathMap/0/paths/0")
                .replaceAll("/+", "/")
                .replaceFirst("/$", ""))
        .filter(path -> path.startsWith("/"))
        .orElseThrow(() ->
            new Failure.Refused(
                VolumeError.VOLUME_NOT_FOUND,
                "the add-on local-storage is not installed",
                Message.of("Run %s first.", mainstay("apply"))));
  }

  /** The machine of the Node {@code name}; empty if it has left the cluster file. */
  public Optional<NodeSpec> node(String name) {
    return leaving.stream()
        .filter(node -> spec.kubernetesName(node).value().equals(name))
        .findFirst()
        .or(() -> spec.nodeNameOf(name).flatMap(spec::node));
  }

  public NodeSpec require(String name) {
    return node(name)
        .or(() -> spec.nodeCalled(name))
        .orElseThrow(() ->
            new Failure.Usage(
                VolumeError.VOLUME_NOT_FOUND,
                "the cluster has no node named " + shortName(name),
                Message.of("Run %s to see the nodes.", mainstay("status"))));
  }

  public String shortName(String node) {
    return shortName(spec, node);
  }

  static String shortName(ClusterSpec spec, String node) {
    return spec.nodeNameOf(node).map(NodeName::value).orElse(node);
  }
}
