package dev.mainstay.features.autopilot.simulation;

import dev.mainstay.controller.api.Metadata;
import dev.mainstay.controller.api.Pod;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The kinds of pods in the simulation. Only one of them may be evicted early. */
final class SimulatedPods {
  private static final List<Pod.Toleration> DEFAULTS =
      Stream.of("not-ready", "unreachable")
          .map(key ->
              new Pod.Toleration("node.kubernetes.io/" + key, "Exists", "", "NoExecute", 300L))
          .toList();

  enum Kind {
    WEB("apps/v1", "ReplicaSet", "emptyDir"),
    JOB("batch/v1", "Job", "emptyDir"),
    WRITES_TO_HOST("apps/v1", "ReplicaSet", "hostPath"),
    OF_OPERATOR("longhorn.io/v1beta2", "InstanceManager", "emptyDir"),
    STATEFUL("apps/v1", "StatefulSet", "persistentVolumeClaim");

    private final String apiVersion;
    private final String owner;
    private final String volume;

    Kind(String apiVersion, String owner, String volume) {
      this.apiVersion = apiVersion;
      this.owner = owner;
      this.volume = volume;
    }
  }

  private SimulatedPods() {}

  /** Its name is the kind, and its UID is the name of the node. */
  static Pod of(Kind kind, String node) {
    return new Pod(
        new Metadata(
            kind.name(),
            "shop",
            node,
            "1",
            "",
            Map.of(),
            Map.of(),
            List.of(new Metadata.Owner(kind.apiVersion, kind.owner, true))),
        new Pod.Spec(
            List.of(
                new Pod.Volume(Map.of("name", "data", kind.volume, Map.of("claimName", "data")))),
            List.of(new Pod.Container(List.of(new Pod.Mount("data", false)))),
            List.of(),
            DEFAULTS,
            Map.of(),
            List.of()));
  }
}
