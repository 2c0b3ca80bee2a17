package dev.mainstay.model;

import dev.mainstay.model.ComponentSettings.ContainerdSettings;
import java.util.Map;
import java.util.Optional;

/**
 * The settings that can differ from node to node.
 *
 * @param kubelet fields of the KubeletConfiguration
 */
public record NodeSettings(
    Map<String, Object> kubelet, ContainerdSettings containerd, HostSpec host) {
  public static final NodeSettings NONE =
      new NodeSettings(Map.of(), ContainerdSettings.NONE, HostSpec.NONE);

  public NodeSettings {
    kubelet = Overrides.sorted(kubelet);
  }

  /** These settings, in which {@code later} wins key by key. */
  public NodeSettings overriddenBy(NodeSettings later) {
    return new NodeSettings(
        Overrides.mergeDeeply(kubelet, later.kubelet),
        containerd.overriddenBy(later.containerd),
        host.overriddenBy(later.host));
  }

  /** The file with the nameservers for pods, if the settings name one. */
  public Optional<String> nameserverFile() {
    return Optional.ofNullable(kubelet.get("resolvConf"))
        .map(String::valueOf)
        .filter(file -> !file.isEmpty());
  }
}
