package dev.mainstay.cluster.verify;

import static dev.mainstay.cluster.api.Fields.text;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.checks.pods.ClusterMessages;
import dev.mainstay.cluster.facts.HostReport;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.engine.FanOut;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Secret;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The objects of one test, in a namespace of their own. The caller must hold the cluster lock. */
record TestPods(RemoteScripts remote, ClusterSpec spec, NodeSpec master, String namespace) {
  private static final Duration DEADLINE = Duration.ofMinutes(1);
  private static final Duration PAUSE = Duration.ofMillis(400);

  /** A running pod with an echo server. */
  record Server(NodeSpec node, int pid, List<Address> addresses, Optional<Address> nameserver) {}

  /** The namespace of the previous test may still be terminating. */
  TestPods(RemoteScripts remote, ClusterSpec spec, NodeSpec master) {
    this(remote, spec, master, "mainstay-verify-" + UUID.randomUUID().toString().substring(0, 8));
  }

  KubeClient api() {
    return KubeClient.checking("the API", remote, List.of(master));
  }

  static String name(NodeSpec node) {
    return "on-" + node.name();
  }

  /** Nodes have different images during an upgrade. */
  String image(NodeSpec node) {
    return new Queries(remote)
        .require(List.of(node, master), "the sandbox image", "verify/image", List.of(), DEADLINE)
        .strip();
  }

  /**
   * A pod that meets the restricted Pod Security Standard. The last two arguments are YAML fields.
   */
  static String pod(String name, String app, String image, String ofPod, String ofContainer) {
    return """
    ---
    {apiVersion: v1, kind: Pod, metadata: {name: %s, labels: {app: %s}}, spec: {
      serviceAccountName: verify, terminationGracePeriodSeconds: 0, enableServiceLinks: false, %s,
      securityContext: {runAsNonRoot: true, runAsUser: 65535, runAsGroup: 65535, fsGroup: 65535,
        seccompProfile: {type: RuntimeDefault}},
      containers: [{name: pause, image: '%s', imagePullPolicy: IfNotPresent,
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}, %s}]}}
    """
        .formatted(name, app, ofPod, image, ofContainer);
  }

  /**
   * Creates the namespace, a pod on each node and {@code others}. A pod with a node name preempts
   * no other pod.
   */
  void create(List<NodeSpec> nodes, boolean withToken, String others) throws InterruptedException {
    List<String> pods =
        FanOut.map(
            nodes,
            node ->
                pod(
                    name(node),
                    "echo",
                    image(node),
                    "nodeName: '%s', tolerations: [{operator: Exists}], automountServiceAccountToken: %s"
                        .formatted(spec.kubernetesName(node), withToken),
                    ""));
    add(
        """
        apiVersion: v1
        kind: Namespace
        metadata: {name: %s, labels: {mainstay.dev/verify: 'true', istio-injection: disabled}}
        ---
        {apiVersion: v1, kind: ServiceAccount, metadata: {name: verify}}
        """
                .formatted(namespace)
            + others
            + String.join("", pods));
  }

  void add(String objects) throws InterruptedException {
    remote.feed(
        master,
        "creating the test pods",
        "verify/create",
        Secret.of(objects),
        List.of(namespace),
        Duration.ofMinutes(8));
  }

  ApiRequest request(String resource) {
    return ApiRequest.get("/api/v1/namespaces/" + namespace + "/" + resource);
  }

  /**
   * The pods with this label by name, once all of them are done or the time is up. Empty if the API
   * does not respond.
   */
  Map<String, Pod> awaitPods(String app, Predicate<Pod> isDone, Duration timeout)
      throws InterruptedException {
    Map<String, Pod> pods = new HashMap<>();
    await(
        timeout,
        () -> {
          api()
              .tryList(request("pods").with("labelSelector", "app=" + app), Pod.class)
              .forEach(pod -> pods.put(pod.metadata().name(), pod));
          return !pods.isEmpty() && pods.values().stream().allMatch(isDone);
        });
    return pods;
  }

  /**
   * Returns when {@code condition} holds or the time is up. Throws if the user has asked to stop.
   */
  void await(Duration timeout, Wait.Condition condition) throws InterruptedException {
    if (remote.waitUpTo(timeout).every(PAUSE).untilTrue(condition).state() == Wait.State.STOPPED) {
      throw new Failure.Failed(GeneralError.INTERRUPTED, "the test was interrupted", "");
    }
  }

  static boolean isRunning(Pod pod) {
    return pod.status().containerStatuses().stream()
            .limit(1)
            .anyMatch(container -> container.state().running().isPresent())
        && !pod.status().podIPs().isEmpty();
  }

  /** Why the pod or the claim {@code name} is not ready. */
  String whyPending(String name) throws InterruptedException {
    return Fields.items(
            api()
                .tryGet(
                    request("events")
                        .with(
                            "fieldSelector",
                            "reason!=DNSConfigForming,involvedObject.name=" + name)))
        .max(Comparator.comparing(event -> text(event, "/type") + text(event, "/lastTimestamp")))
        .map(event -> ClusterMessages.quote(text(event, "/message")))
        .orElse("the pod is still pending, and has no Events");
  }

  /**
   * Waits for the pods of {@code nodes} and starts their servers. Reports the start of each pod.
   */
  List<Server> start(List<NodeSpec> nodes, Duration timeout, List<CheckResult> results)
      throws InterruptedException {
    Map<String, Pod> pods =
        awaitPods(
            "echo",
            pod ->
                isRunning(pod)
                    || pod.hasExited()
                    || pod.status()
                        .containers()
                        .anyMatch(container ->
                            container.state().waiting().reason().equals("ImagePullBackOff")),
            timeout.plusMillis(50L * nodes.size()));
    Map<NodeSpec, Server> servers = new ConcurrentHashMap<>();
    results.addAll(
        FanOut.map(
            nodes,
            node -> {
              Pod pod = pods.get(name(node));
              Function<String, CheckResult> result =
                  failure -> CheckResult.of(CheckResult.Check.START, node.name().value(), failure);
              if (pod == null) {
                return result.apply("the API did not list the pod").as(CheckResult.State.UNKNOWN);
              }
              if (pod.status().reason().startsWith("OutOf")) {
                return result
                    .apply("the node has no room for another pod")
                    .as(CheckResult.State.UNKNOWN);
              }
              if (!isRunning(pod)) {
                // Admission control may have added a container, or may insist on a registry.
                boolean wasChanged =
                    !pod.spec().initContainers().isEmpty()
                        || !pod.spec().containers().stream()
                            .map(container -> container.imagePullPolicy() + " " + container.image())
                            .toList()
                            .equals(List.of("IfNotPresent " + image(node)));
                return result
                    .apply(whyPending(name(node)))
                    .as(wasChanged ? CheckResult.State.UNKNOWN : CheckResult.State.FAILED);
              }
              try {
                servers.put(node, serve(node, pod));
                return result.apply("");
              } catch (Failure unknown) {
                return result.apply(unknown.what()).as(CheckResult.State.UNKNOWN);
              }
            }));
    return nodes.stream().flatMap(node -> Stream.ofNullable(servers.get(node))).toList();
  }

  private Server serve(NodeSpec node, Pod pod) throws InterruptedException {
    List<Address> addresses =
        pod.status().podIPs().stream().flatMap(ip -> Address.parse(ip.ip()).stream()).toList();
    List<String> arguments =
        Stream.concat(Stream.of(namespace, name(node)), addresses.stream().map(Address::value))
            .toList();
    HostReport lines =
        HostReport.parse(
            remote.run(
                node, "starting a server in the test pod", "verify/serve", arguments, DEADLINE));
    return new Server(
        node,
        Integer.parseInt(lines.first("pid").orElseThrow()),
        addresses,
        lines.first("nameserver").flatMap(Address::parse));
  }

  /**
   * Deletes everything, even after the loss of the cluster lock. Returns a warning if no master can
   * do that.
   */
  Optional<Problem> delete(Duration wait) {
    List<NodeSpec> masters =
        Stream.concat(Stream.of(master), spec.masters().stream()).distinct().toList();
    try {
      String output =
          new Queries(remote)
              .require(
                  masters,
                  "the namespace",
                  "verify/delete",
                  List.of(namespace, String.valueOf(wait.toSeconds())),
                  DEADLINE.plus(wait));
      return Optional.of(
              Problem.warning(
                  VerificationError.VERIFY_CLEANUP_FAILED,
                  namespace,
                  "the namespace of the test pods is still terminating",
                  "If it stays, run `kubectl describe namespace %s` to see what it waits for."
                      .formatted(namespace)))
          .filter(_ -> output.contains("terminating"));
    } catch (Failure failed) {
      return Optional.of(
          Problem.warning(
              VerificationError.VERIFY_CLEANUP_FAILED,
              namespace,
              "the namespace of the test pods could not be deleted",
              "A timer on a master tries again within ten minutes. To delete it yourself, run `kubectl delete namespace %s`."
                  .formatted(namespace)));
    }
  }
}
