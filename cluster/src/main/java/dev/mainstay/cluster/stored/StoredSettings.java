package dev.mainstay.cluster.stored;

import dev.mainstay.cluster.observe.ClusterApi.Stored;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.ComponentSettings;
import dev.mainstay.model.yaml.KubernetesYaml;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Digests of the settings that kubeadm stores for joining nodes. The stored cluster file cannot be
 * used instead, because an interrupted run may have uploaded settings without storing its file.
 */
public final class StoredSettings {
  private StoredSettings() {}

  /** Those of {@code spec}. */
  public static Stored of(ClusterSpec spec) {
    ComponentSettings settings = spec.settings();
    Map<String, Object> controlPlane = new TreeMap<>();
    controlPlane.put("apiServer", new TreeMap<>(settings.apiServer()));
    controlPlane.put("certSANs", new TreeSet<>(spec.certSANs()).stream().toList());
    controlPlane.put("etcd", new TreeMap<>(settings.etcd()));
    // only those that have flags: the digests that clusters have stored know of none
    settings
        .controllers()
        .forEach((controller, flags) -> controlPlane.put(controller.key(), new TreeMap<>(flags)));
    if (!settings.apiServerVolumes().isEmpty()) {
      controlPlane.put(
          "apiServerVolumes",
          settings.apiServerVolumes().stream()
              .map(volume -> List.of(volume.hostPath(), volume.mountPath(), volume.readOnly()))
              .toList());
    }
    if (!spec.network().dns().managed()) {
      controlPlane.put("dns", "disabled");
    }
    return new Stored(
        digest(controlPlane), digest(settings.kubelet()), digest(settings.kubeProxy()));
  }

  private static String digest(Map<String, ?> settings) {
    return HostFile.sha256(KubernetesYaml.of(new TreeMap<>(settings))).substring(0, 16);
  }
}
