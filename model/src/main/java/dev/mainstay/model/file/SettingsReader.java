package dev.mainstay.model.file;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.ComponentSettings;
import dev.mainstay.model.Controller;
import dev.mainstay.model.HostVolume;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.components.ApiServerFlags;
import dev.mainstay.model.components.ConfigurationFields;
import dev.mainstay.model.components.ConfigurationFields.Component;
import dev.mainstay.model.components.ControllerFlags;
import dev.mainstay.model.components.ManagedSettings;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the settings that a cluster file passes to Kubernetes components and to containerd.
 *
 * @param componentYaml where the problems of kubelet's and kube-proxy's settings go
 */
record SettingsReader(
    YamlFile yaml, YamlFile componentYaml, Fields fields, ManagedSettings managed) {

  // with another one kube-proxy does not start, on no node
  private static final List<String> KUBE_PROXY_MODES = List.of("", "iptables", "ipvs", "nftables");

  /** The settings of the file whose top level has {@code entries}, with {@code etcd}'s flags. */
  ComponentSettings read(
      Section entries, Optional<KubernetesVersion> version, Map<String, String> etcd) {
    Map<String, Object> kubelet =
        entries
            .get("kubelet")
            .map(value ->
                new ConfigurationFields(
                        Component.KUBELET, componentYaml, version, managed.kubelet())
                    .read(value))
            .orElse(Map.of());
    List<HostVolume> volumes = VolumeKeys.read(yaml, entries);
    ApiServerFlags.Flags apiServer =
        entries
            .get("apiServer")
            .map(value ->
                new ApiServerFlags(yaml, fields.references()::file, fields.isOnDisk(), volumes)
                    .read(value, managed.apiServer()))
            .orElse(new ApiServerFlags.Flags(Map.of(), Map.of()));
    Map<String, Object> kubeProxy =
        entries
            .get("kubeProxy")
            .filter(value -> !NetworkReader.isWord(value))
            .map(value -> kubeProxy(value, version))
            .orElse(Map.of());
    Map<Controller, Map<String, String>> controllers = new EnumMap<>(Controller.class);
    for (Controller controller : Controller.values()) {
      entries
          .get(controller.key())
          .ifPresent(value ->
              controllers.put(
                  controller, ControllerFlags.read(yaml, value, managed.of(controller))));
    }
    return new ComponentSettings(
        kubelet,
        apiServer.flags(),
        apiServer.files(),
        kubeProxy,
        new ContainerdReader(yaml, fields).read(entries),
        etcd,
        controllers,
        volumes,
        new StaticPodReader(yaml, volumes).read(entries));
  }

  private Map<String, Object> kubeProxy(Value value, Optional<KubernetesVersion> version) {
    Map<String, Object> settings =
        new ConfigurationFields(Component.KUBE_PROXY, componentYaml, version, managed.kubeProxy())
            .read(value);
    if (!KUBE_PROXY_MODES.contains(settings.getOrDefault("mode", ""))) {
      componentYaml
          .entry(value, "mode")
          .ifPresent(mode ->
              componentYaml.error(
                  ClusterFileError.INVALID_VALUE,
                  mode,
                  "must be iptables, ipvs or nftables, not " + YamlFile.shown(mode.node()),
                  ""));
    }
    return settings;
  }
}
