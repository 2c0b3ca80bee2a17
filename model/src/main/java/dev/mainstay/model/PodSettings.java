package dev.mainstay.model;

import java.util.List;
import java.util.Map;

/**
 * Additions to the static pod of a control plane component, as plain YAML values in the form of a
 * Kubernetes manifest.
 *
 * @param resources the quantities under {@code requests} and {@code limits}, by resource
 */
public record PodSettings(
    List<Map<String, Object>> env,
    Map<String, Map<String, String>> resources,
    List<Map<String, Object>> volumes,
    List<Map<String, Object>> volumeMounts) {
  /** The names of the static pods. */
  public static final List<String> COMPONENTS =
      List.of("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler");

  public static final PodSettings NONE = new PodSettings(List.of(), Map.of(), List.of(), List.of());

  public PodSettings {
    env = List.copyOf(env);
    resources = Overrides.sorted(resources);
    volumes = List.copyOf(volumes);
    volumeMounts = List.copyOf(volumeMounts);
  }
}
