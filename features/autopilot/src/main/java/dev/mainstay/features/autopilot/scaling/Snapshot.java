package dev.mainstay.features.autopilot.scaling;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.controller.api.DisruptionBudget;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.placement.Layout;
import dev.mainstay.features.volumes.placement.Scheduling;
import dev.mainstay.model.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * One observation of the objects that scaling depends on.
 *
 * @param daemons a pod of each DaemonSet
 * @param labeledByHand the keys of the labels that kubectl has set, by the name of the Node
 */
public record Snapshot(
    Scheduling cluster,
    List<Pod> daemons,
    List<DisruptionBudget> budgets,
    Map<String, Set<String>> labeledByHand,
    Memory memory) {
  /** Throws {@link Failure.Failed} if no master responds. */
  public static Snapshot query(ApiLists api) {
    List<ApiRequest> requests = new ArrayList<>(Scheduling.LISTS);
    requests.addAll(
        List.of(
            ApiRequest.get("/apis/apps/v1/daemonsets"),
            ApiRequest.get(DisruptionBudget.PATH),
            Memory.LIST,
            ApiRequest.get(ApiKind.PERSISTENT_VOLUME.path("")),
            ApiRequest.get(ApiKind.CLAIM.path("")),
            ApiRequest.get("/apis/storage.k8s.io/v1/storageclasses")));
    List<List<JsonNode>> lists = api.itemsOfEach(requests);
    return new Snapshot(
        new Scheduling(
            lists.get(0),
            lists.get(1),
            lists.get(2),
            ClusterVolumes.of(lists.get(6), lists.get(7), lists.get(8), lists.get(0), List.of())),
        lists.get(3).stream().map(Snapshot::podOf).toList(),
        GoJson.each(lists.get(4), DisruptionBudget.class),
        lists.get(0).stream().collect(Collectors.toMap(Fields::name, Snapshot::labeledByHand)),
        Memory.of(lists.get(5)));
  }

  private static Pod podOf(JsonNode daemonSet) {
    ObjectNode pod = daemonSet.at("/spec/template").deepCopy().asObject();
    pod.withObject("/metadata")
        .put("name", Fields.name(daemonSet))
        .put("namespace", Fields.namespace(daemonSet));
    // The API server gives the pods, but not their template, requests for their limits.
    for (JsonNode container : pod.at("/spec/containers")) {
      ObjectNode requests = container.asObject().withObject("/resources/requests");
      container.at("/resources/limits").forEachEntry(requests::putIfAbsent);
    }
    return GoJson.read(pod, Pod.class);
  }

  private static Set<String> labeledByHand(JsonNode node) {
    return node.at("/metadata/managedFields")
        .valueStream()
        .filter(entry -> Fields.text(entry, "/manager").matches("kubectl-(label|edit|patch)"))
        .flatMap(entry -> entry.at("/fieldsV1/f:metadata/f:labels").propertyNames().stream())
        .map(field -> field.replaceFirst("^f:", ""))
        .collect(Collectors.toSet());
  }

  List<Pod> daemonsOn(Layout.Site site) {
    return daemons.stream().filter(pod -> Layout.objection(pod, site.node()).isEmpty()).toList();
  }

  List<Pod> unschedulable() {
    return cluster.pods().stream().filter(pod -> pod.unschedulable().isPresent()).toList();
  }

  /**
   * The cluster in a moment: running nodes have lost their terminating pods, and preemptions have
   * ended.
   */
  Layout layout() {
    Set<String> running =
        cluster.nodes().stream().filter(Node::isReady).map(Node::name).collect(Collectors.toSet());
    Layout layout = cluster.layout(pod -> !pod.isTerminating() || !running.contains(pod.node()));
    cluster.pods().stream()
        .filter(pod -> pod.node().isEmpty() && !pod.isTerminating())
        .forEach(pod -> layout.place(pod, pod.status().nominatedNodeName()));
    return layout;
  }
}
