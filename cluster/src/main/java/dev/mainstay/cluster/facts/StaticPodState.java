package dev.mainstay.cluster.facts;

import dev.mainstay.cluster.api.Manifests;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The differences between a node's static pods and their manifests. The kubelet reads every file in
 * the manifest directory whose name does not start with a dot, whatever its extension. If several
 * files define the same pod, it runs only one of them:
 * https://kubernetes.io/docs/tasks/configure-pod-container/static-pod/
 *
 * @param duplicates files that define the same pod as another file, sorted by path
 * @param stale components of the control plane that run with another image or other flags than
 *     their manifest specifies
 * @param stopped components of the control plane that do not run
 */
public record StaticPodState(List<Duplicate> duplicates, List<Stale> stale, List<String> stopped) {
  private static final String DIRECTORY = "/etc/kubernetes/manifests";

  static final List<String> COMPONENTS =
      List.of("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler");

  /** How long the kubelet may take to replace a pod after its manifest was written. */
  private static final Duration REPLACING = Duration.ofMinutes(2);

  public StaticPodState {
    duplicates = List.copyOf(duplicates);
    stale = List.copyOf(stale);
    stopped = List.copyOf(stopped);
  }

  /**
   * A second definition of a static pod.
   *
   * @param pod the pod's name; for the control plane this is the component
   */
  public record Duplicate(String file, String original, String pod) {
    /** The duplicate as a warning about {@code node}. */
    public Problem problem(NodeName node) {
      return Problem.warning(
          HostError.DUPLICATE_STATIC_POD,
          node.value(),
          "%s defines the same static pod as %s, and the kubelet may run either"
              .formatted(file, original),
          "Move the extra file out of %s. The kubelet reads every file in that directory."
              .formatted(DIRECTORY));
    }
  }

  /**
   * A component that does not run as its manifest specifies.
   *
   * @param difference a phrase that starts with the component
   */
  public record Stale(String component, String difference) {}

  static StaticPodState parse(HostReport report) {
    // kubeadm's files come first, so that they count as the originals.
    Map<String, String> files = new LinkedHashMap<>();
    COMPONENTS.forEach(component ->
        report.text(path(component)).ifPresent(text -> files.put(path(component), text)));
    int own = files.size();
    files.putAll(report.textsUnder(DIRECTORY + "/"));
    List<Duplicate> duplicates = files.size() == own ? List.of() : duplicates(files);
    boolean isMaster = files.containsKey(path("kube-apiserver"));
    Map<String, String> images = report.byName("process");
    List<Stale> stale = new ArrayList<>();
    List<String> stopped = new ArrayList<>();
    for (String component : COMPONENTS) {
      HostReport.Stat manifest = report.stats().get(path(component));
      String image = images.get(component);
      if (manifest == null || image == null) {
        // A lost manifest of etcd is reported as such.
        if (isMaster && (manifest != null || !component.equals("etcd"))) {
          stopped.add(component);
        }
      } else if (Long.parseLong(report.one("clock")) / 1000 - manifest.changed()
              > REPLACING.toSeconds()
          || duplicates.stream().anyMatch(duplicate -> duplicate.pod().equals(component))) {
        List<String> command =
            List.of(report.text("command " + component).orElse("").split("\0", -1));
        difference(
                component, Manifests.first(files.getOrDefault(path(component), "")), image, command)
            .ifPresent(difference -> stale.add(new Stale(component, difference)));
      }
    }
    return new StaticPodState(duplicates, stale, stopped);
  }

  private static List<Duplicate> duplicates(Map<String, String> files) {
    Map<String, String> originals = new HashMap<>();
    List<Duplicate> duplicates = new ArrayList<>();
    files.forEach((file, text) -> {
      JsonNode metadata = Manifests.first(text).path("metadata");
      String pod = metadata.path("name").asString("");
      if (!pod.isEmpty()) {
        String namespace = metadata.path("namespace").stringValueOpt().orElse("default");
        String original = originals.putIfAbsent(namespace + "/" + pod, file);
        if (original != null) {
          duplicates.add(new Duplicate(file, original, pod));
        }
      }
    });
    return duplicates;
  }

  private static Optional<String> difference(
      String component, JsonNode pod, String image, List<String> command) {
    JsonNode container = pod.at("/spec/containers/0");
    String wantedImage = container.path("image").asString("");
    if (!image.isEmpty() && !wantedImage.isEmpty() && !wantedImage.equals(image)) {
      return Optional.of(
          "%s runs the image %s, but %s specifies %s"
              .formatted(component, image, path(component), wantedImage));
    }
    List<String> wanted =
        Stream.of("command", "args")
            .flatMap(key -> container.path(key).valueStream())
            .map(word -> word.asString(""))
            .toList();
    // A wrapper script passes flags of its own, and a process that is exiting has none.
    if (wanted.isEmpty() || !wanted.getFirst().equals(command.getFirst())) {
      return Optional.empty();
    }
    Set<String> flags = new TreeSet<>();
    Stream.concat(wanted.stream(), command.stream())
        .filter(word -> word.startsWith("--") && wanted.contains(word) != command.contains(word))
        .forEach(word -> flags.add(flagName(word)));
    // the kubelet expands $(NAME)
    wanted.stream()
        .filter(word -> word.contains("$"))
        .forEach(word -> flags.remove(flagName(word)));
    return flags.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "%s runs with different flags than %s specifies: %s"
                .formatted(component, path(component), String.join(" ", flags)));
  }

  private static String flagName(String word) {
    return word.split("=", 2)[0];
  }

  static String path(String component) {
    return DIRECTORY + "/" + component + ".yaml";
  }
}
