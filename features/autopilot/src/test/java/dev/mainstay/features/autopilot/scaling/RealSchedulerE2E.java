package dev.mainstay.features.autopilot.scaling;

import static dev.mainstay.features.autopilot.scaling.FakeCluster.yaml;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.fixture.ApiServer;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.autopilot.Change;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Compares the model with the real kube-scheduler, for seeded pods beside nodes that have no
 * kubelet. For each batch of unschedulable pods, the test creates the nodes that the model orders.
 * Then it adds one node of each kind, to find the pods that the model has missed.
 */
final class RealSchedulerE2E {
  private static final int PODS = 500;
  private static final String REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";
  private static final String HOST = "kubernetes.io/hostname";
  private static final List<String> KEYS = List.of(HOST, Node.ZONE);
  private static final String GROUPS =
      "base: {count: {min: 2, max: 3}}, app: {count: {max: 99}, labels: {tier: app}}, gpu: {count:"
          + " {max: 99}, labels: {tier: gpu}, taints: ['gpu:NoSchedule']}";

  private final Random random = new Random(107);
  private final Map<String, String> specs = new HashMap<>();
  @AutoClose private final ApiServer server;
  private final KubeClient api;
  private final ApiLists lists;
  private int names;

  RealSchedulerE2E(@TempDir Path logs) throws Exception {
    server = new ApiServer(logs);
    api = KubeClient.doing("testing", new RemoteScripts(server), server.node());
    lists = new ApiLists("the test", new RemoteScripts(server), List.of(server.node()));
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void theModelOrdersNoNodeThatTheSchedulerLeavesEmpty() throws Exception {
    server.startScheduler();
    server.shell("kubectl create namespace shop; kubectl -n shop create serviceaccount default");
    int unschedulable = 0;
    int ordered = 0;
    List<String> missed = new ArrayList<>();
    List<String> empty = new ArrayList<>();
    while (unschedulable < PODS) {
      FakeCluster cluster = new FakeCluster("", GROUPS).knowing("small", "large");
      cluster.join("base3", "small", "a");
      cluster.join("base4", "small", "b");
      cluster.pass(Duration.ofHours(1));
      create(cluster.nodes);
      api.change(pods(cluster, 24));
      List<Pod> pending = settle(cluster);
      unschedulable += pending.size();

      List<Change> orders = cluster.assess().growth();
      for (Change order : orders) {
        String[] offer = order.to().split(", | in ", -1);
        cluster.join(order.node(), offer[0], offer[1]);
      }
      ordered += orders.size();
      create(cluster.nodes.subList(2, cluster.nodes.size()));
      pending = retry(cluster);
      orders.stream()
          .filter(order ->
              cluster.pods.stream().noneMatch(pod -> pod.node().startsWith(order.node() + ".")))
          .forEach(order -> empty.add(order + describe(cluster)));

      // In its next round, the model may order more for the pods that the scheduler has packed
      // differently.
      cluster.pass(Duration.ofHours(1));
      if (!pending.isEmpty() && cluster.assess().growth().isEmpty()) {
        String why = cluster.explanation();
        int known = cluster.nodes.size();
        List.of("app", "gpu")
            .forEach(group ->
                List.of("a", "b")
                    .forEach(zone -> cluster.join(group + (900 + names++), "large", zone)));
        create(cluster.nodes.subList(known, cluster.nodes.size()));
        List<String> still = retry(cluster).stream().map(Pod::qualifiedName).toList();
        pending.stream()
            .filter(pod -> !still.contains(pod.qualifiedName()))
            .forEach(pod ->
                missed.add(
                    why.lines()
                            .filter(line -> line.startsWith(pod.qualifiedName() + " "))
                            .findFirst()
                            .orElseThrow()
                        + "; "
                        + specs.get(pod.metadata().name())
                        + "; "
                        + pod.unschedulable()));
      }
      api.change(
          List.of(deleteNow(ApiKind.POD.path("shop")), ApiRequest.delete(ApiKind.NODE.path(""))));
    }
    System.out.printf(
        "e2e: %d unschedulable pods, %d ordered nodes, %d empty, %d pods missed%n",
        unschedulable, ordered, empty.size(), missed.size());
    empty.forEach(System.out::println);
    missed.forEach(System.out::println);
    assertThat(empty).isEmpty();
    assertThat(ordered).isGreaterThan(100);
    assertThat(missed).hasSizeLessThan(PODS / 20);
  }

  /** No kubelet would end a terminating pod. */
  private static ApiRequest deleteNow(String path) {
    return ApiRequest.send("DELETE", path, yaml("gracePeriodSeconds: 0"));
  }

  private String describe(FakeCluster cluster) {
    return cluster.pods.stream()
        .map(pod ->
            "\n  %s on %s: %s"
                .formatted(pod.metadata().name(), pod.node(), specs.get(pod.metadata().name())))
        .collect(Collectors.joining());
  }

  /** All nodes lose the taint of a new Node together, when they exist. */
  private void create(List<Node> nodes) throws InterruptedException {
    List<ApiRequest> requests = new ArrayList<>();
    for (Node node : nodes) {
      ObjectNode object = ApiKind.NODE.named("", node.name()).tree().deepCopy().asObject();
      object.withObject("/metadata").putPOJO("labels", node.metadata().labels());
      object
          .withObject("/status")
          .putPOJO("allocatable", node.status().allocatable())
          .putPOJO("capacity", node.status().allocatable());
      requests.add(ApiRequest.send("POST", ApiKind.NODE.path(""), object));
    }
    for (Node node : nodes) {
      ObjectNode patch = JsonMapper.shared().createObjectNode();
      patch
          .withObject("/spec")
          .set("taints", JsonMapper.shared().valueToTree(node.spec().taints()));
      requests.add(ApiRequest.merge(ApiKind.NODE.path("", node.name()), patch));
    }
    api.change(requests);
  }

  /**
   * Creates the pending pods again until no more get a node. Their condition does not show what the
   * scheduler has seen.
   */
  private List<Pod> retry(FakeCluster cluster) throws InterruptedException {
    int before = recreate(cluster).size();
    List<Pod> pending = recreate(cluster);
    return pending.size() == before ? pending : retry(cluster);
  }

  private List<Pod> recreate(FakeCluster cluster) throws InterruptedException {
    List<ApiRequest> requests = new ArrayList<>();
    for (JsonNode pod :
        lists.items(
            ApiRequest.get(ApiKind.POD.path("shop")).with("fieldSelector", "spec.nodeName="))) {
      ObjectNode again = pod.deepCopy().asObject().without("status");
      again.withObject("/metadata").remove(List.of("uid", "resourceVersion", "managedFields"));
      requests.add(deleteNow(ApiKind.POD.path("shop", Fields.name(pod))));
      requests.add(ApiRequest.send("POST", ApiKind.POD.path("shop"), again));
    }
    api.write(requests);
    return settle(cluster);
  }

  /** Waits until the scheduler has decided about each pod, and returns the unschedulable ones. */
  private List<Pod> settle(FakeCluster cluster) throws InterruptedException {
    Wait.upTo(Duration.ofMinutes(2))
        .every(Duration.ofMillis(200))
        .untilTrue(() -> {
          List<Pod> before = List.copyOf(cluster.pods);
          cluster.pods.clear();
          cluster.pods.addAll(lists.items(ApiRequest.get(ApiKind.POD.path("shop")), Pod.class));
          return before.equals(cluster.pods)
              && cluster.pods.stream()
                  .allMatch(pod -> !pod.node().isEmpty() || pod.unschedulable().isPresent());
        })
        .orThrow(_ -> Queries.failed("the pods", "the scheduler has not decided"));
    return cluster.snapshot().unschedulable();
  }

  private List<ApiRequest> pods(FakeCluster cluster, int count) {
    List<ApiRequest> requests = new ArrayList<>();
    while (requests.size() < count) {
      String workload = "w" + random.nextInt(6);
      String spec = spec(workload);
      for (int replicas = 1 + random.nextInt(3); replicas > 0; replicas--) {
        specs.put("p" + (10000 + names), workload + " " + spec);
        ObjectNode pod =
            cluster.podObject(workload, "p" + (10000 + names++), "", spec).without("status");
        pod.withObject("/metadata").remove(List.of("uid", "ownerReferences"));
        requests.add(ApiRequest.send("POST", ApiKind.POD.path("shop"), pod));
      }
    }
    return requests;
  }

  private String spec(String workload) {
    String other =
        "{topologyKey: %s, labelSelector: {matchLabels: {app: %s}}"
            .formatted(any(KEYS), any(List.of(workload, "w" + random.nextInt(6))));
    String resources = "resources: {requests: {cpu: %dm, memory: %dMi}}";
    return Stream.of(
            "containers: [{name: c, image: i, %s, ports: [%s]}]"
                .formatted(
                    resources.formatted(
                        any(List.of(100, 700, 1100, 1900, 2100, 5000, 9000)),
                        any(List.of(64, 64, 1000, 3000, 4200))),
                    sometimes(
                        "{containerPort: 80, hostPort: 80, hostIP: '%s'}"
                            .formatted(any(List.of("", "192.0.2.7", "192.0.2.8"))))),
            sometimes(
                "initContainers: [{name: s, image: i, restartPolicy: Always, %s}, {name: i, image: i, %s}]"
                    .formatted(
                        resources.formatted(300, 64),
                        resources.formatted(any(List.of(500, 1800)), 64))),
            sometimes(
                "nodeSelector: {%s}"
                    .formatted(
                        any(
                            List.of(
                                "tier: app",
                                "tier: gpu",
                                "tier: none",
                                Node.ZONE + ": b",
                                Node.ZONE + ": c")))),
            any(List.of("", "tolerations: [{key: gpu, operator: Exists}]")),
            sometimes(
                any(
                    List.of(
                        "affinity: {podAntiAffinity: {%s: [%s}]}}".formatted(REQUIRED, other),
                        "affinity: {podAffinity: {%s: [%s}]}}".formatted(REQUIRED, other),
                        "affinity: {nodeAffinity: {%s: {nodeSelectorTerms: [{matchExpressions: [{key: tier, operator: %s, values: [app]}]}]}}}"
                            .formatted(REQUIRED, any(List.of("In", "NotIn")))))),
            sometimes(
                "topologySpreadConstraints: [%s, maxSkew: 1, whenUnsatisfiable: DoNotSchedule}]"
                    .formatted(other)))
        .filter(field -> !field.isEmpty())
        .collect(Collectors.joining(", "));
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private String sometimes(String field) {
    return random.nextInt(3) == 0 ? field : "";
  }
}
