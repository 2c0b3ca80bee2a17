package dev.mainstay.operations.simulation;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.fixture.FakeApi;
import dev.mainstay.cluster.observe.ClusterAnswersTest;
import dev.mainstay.cluster.plan.PlanError;
import dev.mainstay.model.Failure;
import dev.mainstay.operations.simulation.World.Workload;
import dev.mainstay.ssh.Output;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The scripts that query or change the Kubernetes objects and etcd of a {@link World}. */
record SimulatedApi(World world) {
  private static final String DOMAIN = ".demo.internal";
  private static final String LEAVING = "mainstay.dev/leaving";

  private static String shortName(String node) {
    return node.replace(DOMAIN, "");
  }

  /** False if a budget blocks it. */
  boolean drain(String fullName) {
    String node = shortName(fullName);
    cordon(node);
    List<Workload> evicted =
        world.workloads.stream().filter(one -> one.pods.contains(node)).toList();
    for (Workload workload : evicted) {
      if (!workload.hasStrictBudget) {
        evict(workload, node, workload.pods.size());
      }
    }
    return evicted.stream().noneMatch(one -> one.hasStrictBudget);
  }

  private void cordon(String node) {
    world.rules.beforeDrain(node);
    world.node(node).annotations.put(LEAVING, "true");
    world.node(node).isCordoned = true;
  }

  private void evict(Workload workload, String node, int most) {
    world.rules.beforeEviction(workload, node);
    for (int pods = 0; pods < most; pods++) {
      workload.pods.remove(node);
    }
  }

  void change(String script, List<String> arguments, String input) {
    switch (script) {
      case "nodes/drain/evict" -> {
        String node = shortName(arguments.getFirst());
        cordon(node);
        world.workloads.stream()
            .filter(one -> !one.hasStrictBudget)
            .filter(
                one -> arguments.stream().anyMatch(pod -> pod.startsWith("app/" + one.name + "-")))
            .forEach(one -> evict(one, node, 1));
      }
      case "steps/apply-manifest" -> {
        if (input.contains("\"cluster.json\"")) {
          world.description =
              JsonMapper.shared().readTree(input).at("/data/cluster.json").asString();
        }
      }
      case "steps/members-healthy" -> {
        if (!world.members.keySet().stream().allMatch(world::isReady)) {
          throw new Failure.Failed(PlanError.JOIN_BLOCKED_BY_ETCD, "the wait has timed out", "");
        }
      }
      case "steps/remove-member" -> {
        world.members.remove(shortName(arguments.getFirst()));
        world.nodes.remove(shortName(arguments.getFirst()));
      }
      case "nodes/remove/remove-members" ->
          List.copyOf(world.members.keySet()).stream()
              .filter(node -> arguments.contains(String.valueOf(world.members.get(node))))
              .forEach(node -> {
                world.rules.beforeRemoval(node);
                world.members.remove(node);
              });
      case "steps/delete-nodes" ->
          arguments.forEach(node -> {
            world.rules.beforeRemoval(shortName(node));
            world.nodes.remove(shortName(node));
          });
      default -> {}
    }
  }

  Output write(String input) {
    return new FakeApi().answer("PATCH /api/v1/nodes/[^/]+", this::patchNode).respond(input);
  }

  private static String nodeOf(ApiRequest request) {
    return shortName(request.path().replace("/api/v1/nodes/", ""));
  }

  private String patchNode(ApiRequest request) {
    World.Node node = world.nodes.get(nodeOf(request));
    JsonNode patch = JsonMapper.shared().readTree(request.body());
    if (node != null) {
      merge(node.labels, patch.at("/metadata/labels"));
      merge(node.annotations, patch.at("/metadata/annotations"));
      node.isCordoned &= !patch.at("/spec/unschedulable").isNull();
    }
    return "{}";
  }

  private static void merge(Map<String, String> values, JsonNode patch) {
    patch.forEachEntry(
        (key, value) -> values.compute(key, (_, _) -> value.isNull() ? null : value.asString()));
  }

  String query(String script) {
    return switch (script) {
      case "observe/cluster" -> cluster();
      case "lock/members" ->
          world.members.keySet().stream()
              .map(node -> node + DOMAIN + "\n")
              .collect(Collectors.joining());
      case "nodes/drain/replicas" ->
          world.workloads.stream().map(SimulatedApi::replicas).collect(Collectors.joining());
      default -> "";
    };
  }

  private static String replicas(Workload workload) {
    String name = "app/ReplicaSet/" + workload.name;
    StringBuilder lines = new StringBuilder("desired " + name + " " + workload.replicas + "\n");
    for (int pod = 0; pod < workload.replicas; pod++) {
      boolean isReady = pod < workload.pods.size();
      lines.append(
          "%s %s %s app/%s-%d\n"
              .formatted(
                  isReady ? "ready" : "unschedulable",
                  name,
                  isReady ? workload.pods.get(pod) + DOMAIN : "-",
                  workload.name,
                  pod));
    }
    return lines.toString();
  }

  Output read(String input) {
    return new FakeApi()
        .list("/apis/(apps|policy|apiextensions.k8s.io)/v1/\\w+")
        .list("/api/v1/(namespaces/app/)?persistentvolumeclaims")
        .list("/api/v1/namespaces/kube-system/configmaps")
        .list("/api/v1/namespaces/kube-system/pods", "{\"spec\": {\"nodeName\": \"any\"}}")
        .answer(
            "GET /api/v1/(nodes|persistentvolumes|pods|namespaces/app/pods)",
            request -> items(list(request)))
        .answer(
            "GET /api/v1/nodes/[^/]+",
            request ->
                json(
                    Map.of(
                        "metadata",
                        Map.of("annotations", world.node(nodeOf(request)).annotations))))
        .respond(input);
  }

  private Stream<String> list(ApiRequest request) {
    String resource = request.toString().replace("GET /api/v1/", "");
    Stream<Workload> withVolumes = world.workloads.stream().filter(one -> !one.volume.isEmpty());
    if (resource.equals("persistentvolumes")) {
      return withVolumes.map(one ->
          """
          {"spec": {"claimRef": {"namespace": "app", "name": "%s"}, "local": {}, "nodeAffinity": {"required":
           {"nodeSelectorTerms": [{"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": ["%s"]}]}]}}}}
          """
              .formatted(one.name, one.volume + DOMAIN));
    }
    if (resource.equals("namespaces/app/pods")) {
      return world.workloads.stream()
          .filter(one -> one.pods.size() < one.replicas)
          .map(one ->
              """
              {"metadata": {"name": "%s-0", "ownerReferences": [{"name": "%1$s"}]}, "status": {"conditions":
               [{"status": "False", "reason": "Unschedulable", "message": "no node matches"}]}}
              """
                  .formatted(one.name));
    }
    return switch (resource) {
      case "nodes" -> nodes();
      case "pods" ->
          withVolumes
              .filter(one ->
                  !one.pods.isEmpty() && request.path().contains("=" + one.volume + DOMAIN + "&"))
              .map(one ->
                  """
                  {"metadata": {"namespace": "app", "name": "%s-0"},
                   "spec": {"volumes": [{"persistentVolumeClaim": {"claimName": "%1$s"}}]}}
                  """
                      .formatted(one.name));
      default -> Stream.empty();
    };
  }

  private Stream<String> nodes() {
    return world.nodes.entrySet().stream()
        .map(node ->
            """
            {"metadata": {"name": "%s", "labels": %s, "annotations": %s}, "status": {
             "nodeInfo": {"kubeletVersion": "v1.36.3", "machineID": "id-of-%s"},
             "addresses": [{"type": "InternalIP", "address": "%s"}], "conditions": [{"type": "Ready", "status": "%s"}]}}
            """
                .formatted(
                    node.getKey() + DOMAIN,
                    json(node.getValue().labels),
                    json(node.getValue().annotations),
                    node.getKey(),
                    node.getValue().address,
                    world.isReady(node.getKey()) ? "True" : "False"));
  }

  String configMap() {
    return json(Map.of("data", Map.of("cluster.json", world.description)));
  }

  private String cluster() {
    List<String> healthy = world.members.keySet().stream().filter(world::isReady).toList();
    Map<String, String> parts = new TreeMap<>();
    Stream.of("daemonsets", "deployments", "network", "policies", "runtimes", "dns", "corefile")
        .forEach(part -> parts.put(part, "{}"));
    parts.put("nodes", items(nodes()));
    parts.put("description", configMap());
    parts.put(
        "endpoints",
        "{\"items\": [{\"endpoints\": [{\"addresses\": %s}]}]}"
            .formatted(json(healthy.stream().map(node -> world.machine(node).address).toList())));
    parts.put(
        "members",
        world.members.entrySet().stream()
            .map(member ->
                "{\"ID\": %d, \"name\": \"%s\", \"peerURLs\": [\"https://%2$s:2380\"]}"
                    .formatted(member.getValue(), member.getKey() + DOMAIN))
            .collect(Collectors.joining(",", "{\"members\": [", "]}")));
    parts.put(
        "etcd-status",
        healthy.stream()
            .map(node ->
                "{\"Status\": {\"leader\": 1, \"header\": {\"member_id\": %d}}}"
                    .formatted(world.members.get(node)))
            .collect(Collectors.joining(",", "[", "]")));
    return parts.entrySet().stream()
        .map(part -> ClusterAnswersTest.line(part.getKey(), part.getValue()))
        .collect(Collectors.joining());
  }

  private static String items(Stream<String> objects) {
    return objects.collect(Collectors.joining(",", "{\"items\": [", "]}"));
  }

  private static String json(Object value) {
    return JsonMapper.shared().writeValueAsString(value);
  }
}
