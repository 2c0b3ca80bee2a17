package dev.mainstay.cluster.kubeadm;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.PodSettings;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Applies {@code staticPods} to one component: through kubeadm when it generates the manifest, and
 * directly to an existing manifest. An annotation records what was applied, so that it can be
 * removed again. The fields themselves cannot be compared, because kubeadm normalizes them.
 */
public record PodPatch(String component, PodSettings settings) {
  private static final String ANNOTATION = "mainstay.dev/additions";
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final Map<String, Map<String, String>> KUBEADM_REQUESTS =
      Map.of(
          "etcd",
          Map.of("cpu", "100m", "memory", "100Mi"),
          "kube-apiserver",
          Map.of("cpu", "250m"),
          "kube-controller-manager",
          Map.of("cpu", "200m"),
          "kube-scheduler",
          Map.of("cpu", "100m"));

  /** One for each component, including those without additions. */
  public static List<PodPatch> all(ClusterSpec spec) {
    return PodSettings.COMPONENTS.stream()
        .map(name ->
            new PodPatch(name, spec.settings().staticPods().getOrDefault(name, PodSettings.NONE)))
        .toList();
  }

  /** The patch for kubeadm on each master. */
  public HostFile file() {
    String path = KubeadmConfig.PATCHES + "/" + component + "2+strategic.yaml";
    return applyTo("spec: {containers: [{name: " + component + "}]}")
        .map(patch -> new HostFile(path, "600", patch))
        .orElse(HostFile.absent(path));
  }

  /** The manifest with these additions instead of earlier ones; empty if it already has them. */
  public Optional<String> applyTo(String manifest) {
    String wanted = settings.equals(PodSettings.NONE) ? "" : JSON.writeValueAsString(settings);
    return StaticPod.amended(
        manifest,
        pod -> {
          String applied = StaticPod.annotation(pod, ANNOTATION);
          if (applied.equals(wanted)) {
            return;
          }
          PodSettings before = recorded(applied);
          StaticPod.map(pod, "spec")
              .ifPresent(
                  spec -> replace(spec, "volumes", "name", before.volumes(), settings.volumes()));
          StaticPod.containers(pod).stream()
              .limit(1)
              .forEach(container -> {
                replace(container, "env", "name", before.env(), settings.env());
                replace(
                    container,
                    "volumeMounts",
                    "mountPath",
                    before.volumeMounts(),
                    settings.volumeMounts());
                replaceResources(container, before);
              });
          StaticPod.annotations(pod).put(ANNOTATION, wanted);
          StaticPod.annotations(pod).remove(ANNOTATION, "");
        });
  }

  private static PodSettings recorded(String annotation) {
    try {
      return JSON.readValue(annotation, PodSettings.class);
    } catch (JacksonException absentOrEdited) {
      return PodSettings.NONE;
    }
  }

  private static void replace(
      Map<String, Object> owner,
      String list,
      String key,
      List<Map<String, Object>> before,
      List<Map<String, Object>> wanted) {
    if (owner.get(list) instanceof List<?> items) {
      items.removeIf(item ->
          item instanceof Map<?, ?> entry
              && before.stream().anyMatch(old -> Objects.equals(old.get(key), entry.get(key))));
    }
    wanted.forEach(item -> StaticPod.put(owner, list, key, item));
  }

  private void replaceResources(Map<String, Object> container, PodSettings before) {
    if (before.resources().isEmpty() && settings.resources().isEmpty()) {
      return;
    }
    Map<String, String> requests =
        new TreeMap<>(KUBEADM_REQUESTS.getOrDefault(component, Map.of()));
    requests.putAll(settings.resources().getOrDefault("requests", Map.of()));
    Map<String, Object> resources = new TreeMap<>(settings.resources());
    resources.put("requests", requests);
    container.put("resources", resources);
  }
}
