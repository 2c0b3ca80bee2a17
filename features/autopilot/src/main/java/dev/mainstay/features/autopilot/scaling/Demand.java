package dev.mainstay.features.autopilot.scaling;

import dev.mainstay.bundle.AddonCache;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.api.NodeSelector;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.controller.api.Selector;
import dev.mainstay.features.volumes.placement.Layout;
import dev.mainstay.features.volumes.placement.Requests;
import dev.mainstay.features.volumes.placement.Scheduling;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/**
 * A pod that needs a node, with what its claims require.
 *
 * @param volumes the nodes on which each claim is available, or can be provisioned
 * @param obstacle why the model cannot place it on any node, as a clause
 */
record Demand(Pod pod, Map<ClaimName, NodeSelector> volumes, Optional<String> obstacle) {
  private static final String SELECTED_NODE = "volume.kubernetes.io/selected-node";

  static Demand of(Pod pod, Scheduling cluster) {
    Map<ClaimName, NodeSelector> volumes = new LinkedHashMap<>(cluster.boundVolumes(pod));
    Optional<String> obstacle = outsideModel(pod);
    for (ClaimName name : ClaimName.usedBy(pod)) {
      JsonNode claim = cluster.volumes().claim(name);
      JsonNode storageClass =
          cluster.volumes().storageClass(Fields.text(claim, "/spec/storageClassName"));
      if (!volumes.containsKey(name) && isProvisionedForPod(claim, storageClass)) {
        volumes.put(name, allowedNodes(storageClass));
      }
      if (!volumes.containsKey(name) || Fields.isTerminating(claim)) {
        obstacle = Optional.of("waits for a volume for the claim " + name);
      } else if (Fields.text(claim, "/spec/accessModes/0").equals("ReadWriteOncePod")
          && cluster.pods().stream()
              .anyMatch(other -> holds(other, name) && !other.ref().equals(pod.ref()))) {
        obstacle = Optional.of("needs the claim " + name + ", which another pod uses");
      }
    }
    return new Demand(pod, volumes, obstacle);
  }

  private static boolean holds(Pod pod, ClaimName claim) {
    return !pod.node().isEmpty() && ClaimName.usedBy(pod).contains(claim);
  }

  private static Optional<String> outsideModel(Pod pod) {
    if (!List.of("", "default-scheduler").contains(pod.spec().schedulerName())) {
      return Optional.of("has another scheduler, which autopilot cannot predict");
    }
    return Optional.of("claims a device, which autopilot cannot predict")
        .filter(_ -> !pod.spec().resourceClaims().isEmpty());
  }

  private static boolean isProvisionedForPod(JsonNode claim, JsonNode storageClass) {
    return Fields.text(claim, "/spec/volumeName").isEmpty()
        && !claim.at("/metadata/annotations").has(SELECTED_NODE)
        && Fields.text(storageClass, "/volumeBindingMode").equals("WaitForFirstConsumer")
        && !Fields.text(storageClass, "/provisioner").equals("kubernetes.io/no-provisioner");
  }

  private static NodeSelector allowedNodes(JsonNode storageClass) {
    return new NodeSelector(
        storageClass
            .path("allowedTopologies")
            .valueStream()
            .map(term ->
                new Selector(
                    Map.of(),
                    GoJson.each(
                            term.path("matchLabelExpressions").values(), Selector.Requirement.class)
                        .stream()
                        .map(rule -> new Selector.Requirement(rule.key(), "In", rule.values()))
                        .toList(),
                    List.of()))
            .toList());
  }

  /** The same for the pods of a namespace that ask for the same, until their template changes. */
  String key() {
    Pod.Spec spec = pod.spec();
    return pod.metadata().namespace()
        + "/"
        + AddonCache.Key.digest(
            new TreeMap<>(Requests.of(pod).amounts()),
            new TreeMap<>(spec.nodeSelector()),
            spec.affinity(),
            spec.tolerations(),
            spec.topologySpreadConstraints());
  }

  Function<Layout.Site, Optional<String>> filterIn(Layout layout) {
    return layout.filterFor(pod, volumes);
  }

  /** Puts the pod on the one of {@code sites} that the scheduler would prefer, if it fits any. */
  Optional<Layout.Site> scheduleIn(Layout layout, List<Layout.Site> sites) {
    Function<Layout.Site, Optional<String>> filter = filterIn(layout);
    Optional<Layout.Site> best =
        sites.stream()
            .filter(site -> filter.apply(site).isEmpty())
            .min(Comparator.comparingDouble(site -> layout.loadWith(pod, site)));
    best.ifPresent(site -> layout.place(pod, site.name()));
    return best;
  }
}
