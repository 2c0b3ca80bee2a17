package dev.mainstay.model.file;

import static dev.mainstay.model.file.Key.key;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.PodSettings;
import java.util.List;

/** Declares the {@code staticPods} keys. */
final class StaticPodKeys {
  private static final Type MAPPING = Type.json("mapping", "object");
  private static final Type LIST = Type.listOf("list of mappings", MAPPING);
  private static final String VOLUME =
      """
      staticPods:
        kube-controller-manager:
          volumes: [{name: cloud, hostPath: {path: /etc/cloud-ca, type: Directory}}]
          volumeMounts: [{name: cloud, mountPath: /cloud, readOnly: true}]
      """;

  static final List<Key<PodSettings>> POD =
      List.of(
          key(
                  "env",
                  LIST,
                  "Environment variables. Everyone who can read pods or ConfigMaps in kube-system"
                      + " can read their values.")
              .example("staticPods: {kube-apiserver: {env: [{name: GOGC, value: '50'}]}}")
              .storedAs(PodSettings::env),
          key(
                  "resources",
                  MAPPING,
                  "The `requests` and `limits` of the container. A request that you omit keeps"
                      + " kubeadm's default.")
              .example("staticPods: {etcd: {resources: {requests: {memory: 1Gi}}}}")
              .storedAs(PodSettings::resources),
          key(
                  "volumes",
                  LIST,
                  "Volumes of the type `hostPath` or `emptyDir`. Mainstay does not copy their"
                      + " content to the masters.")
              .example(VOLUME)
              .storedAs(PodSettings::volumes),
          key("volumeMounts", LIST, "Where the container mounts those volumes.")
              .example(VOLUME)
              .storedAs(PodSettings::volumeMounts));

  static final Key<ClusterSpec> STATIC_PODS =
      key(
              "staticPods",
              Type.mapOf(
                  "mapping of components to settings",
                  Type.choice(PodSettings.COMPONENTS),
                  Type.mapping(POD)),
              "Additions to the static pods `etcd`, `kube-apiserver`, `kube-controller-manager` and"
                  + " `kube-scheduler`. Write each field as in the manifest of a pod.")
          .example(VOLUME)
          .onChange(ComponentKeys.ROLLING_RESTART)
          .storedAs(spec -> Key.writeEach(POD, spec.settings().staticPods()));

  private StaticPodKeys() {}
}
