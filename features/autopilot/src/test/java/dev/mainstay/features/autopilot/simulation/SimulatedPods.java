package dev.mainstay.features.autopilot.simulation;

import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.api.Pod;

/** The kinds of pods in the simulation. Only one of them may be evicted early. */
final class SimulatedPods {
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
    return GoJson.read(
        """
        {"metadata": {"name": "%s", "namespace": "shop", "uid": "%s", "resourceVersion": "1",
           "ownerReferences": [{"apiVersion": "%s", "kind": "%s", "controller": true}]},
         "spec": {"volumes": [{"name": "data", "%s": {"claimName": "data"}}],
           "containers": [{"volumeMounts": [{"name": "data"}]}],
           "tolerations": [
             {"key": "node.kubernetes.io/not-ready", "operator": "Exists", "effect": "NoExecute",
              "tolerationSeconds": 300},
             {"key": "node.kubernetes.io/unreachable", "operator": "Exists", "effect": "NoExecute",
              "tolerationSeconds": 300}]}}
        """
            .formatted(kind, node, kind.apiVersion, kind.owner, kind.volume),
        Pod.class);
  }
}
