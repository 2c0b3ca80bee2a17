package dev.mainstay.features.adoption;

import dev.mainstay.model.HostVolume;
import dev.mainstay.model.PodSettings;
import dev.mainstay.model.components.ApiServerFlags;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The static pod manifest of a control plane component. */
record PodManifest(JsonNode pod) {
  static final String API_SERVER = "kube-apiserver";
  static final String ETCD = "etcd";
  static final List<String> COMPONENTS = PodSettings.COMPONENTS;

  JsonNode container() {
    return pod.at("/spec/containers/0");
  }

  /** The command line without the program. */
  List<String> arguments() {
    return Stream.of("command", "args")
        .flatMap(key -> container().path(key).valueStream())
        .skip(1)
        .map(word -> word.asString(""))
        .toList();
  }

  /** The values by flag name without dashes, in a new map. A flag without a value is "true". */
  Map<String, String> flags() {
    Map<String, String> flags = new TreeMap<>();
    for (String argument : arguments()) {
      String[] parts = argument.split("=", 2);
      if (argument.startsWith("--")) {
        flags.put(parts[0].substring(2), parts.length == 2 ? parts[1] : "true");
      }
    }
    return flags;
  }

  /** Empty if the flag is not set. */
  String flag(String name) {
    return flags().getOrDefault(name, "");
  }

  String image() {
    return container().path("image").asString("");
  }

  String imageTag() {
    return image().replaceFirst("@.*", "").replaceFirst(".*:", "");
  }

  /**
   * The mounted volumes, in a new list. The host path is empty if a mount is not a plain hostPath
   * volume.
   */
  List<HostVolume> volumes() {
    Map<String, String> hostPaths = new HashMap<>();
    pod.at("/spec/volumes")
        .forEach(volume ->
            hostPaths.put(volume.path("name").asString(""), path(volume.at("/hostPath/path"))));
    List<HostVolume> volumes = new ArrayList<>();
    for (JsonNode mount : container().path("volumeMounts")) {
      boolean isPlain = Set.of("name", "mountPath", "readOnly").containsAll(mount.propertyNames());
      volumes.add(
          new HostVolume(
              isPlain ? hostPaths.getOrDefault(mount.path("name").asString(""), "") : "",
              path(mount.path("mountPath")),
              mount.path("readOnly").asBoolean(false)));
    }
    return volumes;
  }

  private static String path(JsonNode text) {
    return text.asString("").replaceFirst("(?<=.)/+$", "");
  }

  /** Where the host has the file that the container sees at {@code path}. */
  Optional<String> onHost(String path) {
    return volumes().stream()
        .filter(volume -> volume.contains(path))
        .max(Comparator.comparingInt(volume -> volume.mountPath().length()))
        .filter(volume -> !volume.hostPath().isEmpty())
        .map(volume -> volume.hostPath() + path.substring(volume.mountPath().length()));
  }

  /** The host paths of the API server's configuration files that Mainstay copies, by flag. */
  Map<String, String> configurationFiles() {
    Map<String, String> files = flags();
    files.keySet().retainAll(ApiServerFlags.withFiles());
    files.values().removeIf(ApiServerFlags::isOfKubeadm);
    files.replaceAll((_, path) -> onHost(path).orElse(""));
    return files;
  }
}
