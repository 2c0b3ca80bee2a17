package dev.mainstay.cluster.hosts;

import dev.mainstay.cluster.remote.KeyedLines;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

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

  /** How long the kubelet may take to replace a pod after its manifest was written. */
  private static final Duration REPLACING = Duration.ofMinutes(2);

  public StaticPodState {
    duplicates = List.copyOf(duplicates);
    stale = List.copyOf(stale);
    stopped = List.copyOf(stopped);
  }

  public StaticPodState(List<Duplicate> duplicates, List<Stale> stale) {
    this(duplicates, stale, List.of());
  }

  StaticPodState withStopped(List<String> components) {
    return new StaticPodState(duplicates, stale, components);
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

  /**
   * Compares what {@code observe.sh} printed.
   *
   * @param manifests the text of kubeadm's manifests by component
   * @param others the values of the {@code other-manifest} lines
   * @param running the values of the {@code running} lines
   */
  static StaticPodState parse(
      Map<String, String> manifests, List<String> others, List<String> running) {
    List<Duplicate> duplicates = others.isEmpty() ? List.of() : duplicates(manifests, others);
    List<Stale> stale = new ArrayList<>();
    for (String line : running) {
      String[] words = line.split(" ", -1);
      if (words.length == 4
          && (Long.parseLong(words[1]) > REPLACING.toSeconds()
              || duplicates.stream().anyMatch(duplicate -> duplicate.pod().equals(words[0])))) {
        List<String> command = List.of(KeyedLines.decode(words[3]).split("\0", -1));
        difference(words[0], tree(manifests.getOrDefault(words[0], "")), words[2], command)
            .ifPresent(difference -> stale.add(new Stale(words[0], difference)));
      }
    }
    return new StaticPodState(duplicates, stale);
  }

  private static List<Duplicate> duplicates(Map<String, String> manifests, List<String> others) {
    // kubeadm's files come first, so that they count as the originals
    Map<String, String> files = new LinkedHashMap<>();
    manifests.forEach((component, text) -> files.put(path(component), text));
    Map<String, String> sorted = new TreeMap<>();
    for (String line : others) {
      String[] words = line.split(" ", 2);
      sorted.put(KeyedLines.decode(words[0]), words.length == 2 ? KeyedLines.decode(words[1]) : "");
    }
    files.putAll(sorted);
    Map<String, String> originals = new HashMap<>();
    List<Duplicate> duplicates = new ArrayList<>();
    files.forEach((file, text) -> {
      Map<?, ?> metadata = child(tree(text), "metadata");
      if (metadata.get("name") instanceof String pod) {
        String namespace = Objects.toString(metadata.get("namespace"), "default");
        String original = originals.putIfAbsent(namespace + "/" + pod, file);
        if (original != null) {
          duplicates.add(new Duplicate(file, original, pod));
        }
      }
    });
    return duplicates;
  }

  private static Optional<String> difference(
      String component, Map<?, ?> pod, String image, List<String> command) {
    if (!(child(pod, "spec").get("containers") instanceof List<?> containers)
        || containers.isEmpty()
        || !(containers.getFirst() instanceof Map<?, ?> container)) {
      return Optional.empty();
    }
    if (!image.equals("-")
        && container.get("image") instanceof String wanted
        && !wanted.equals(image)) {
      return Optional.of(
          "%s runs the image %s, but %s specifies %s"
              .formatted(component, image, path(component), wanted));
    }
    List<String> wanted =
        Stream.of("command", "args")
            .flatMap(
                key -> container.get(key) instanceof List<?> list ? list.stream() : Stream.of())
            .map(String::valueOf)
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

  private static String path(String component) {
    return DIRECTORY + "/" + component + ".yaml";
  }

  /** The first document of a YAML or JSON text; empty if the kubelet could not read it either. */
  private static Map<?, ?> tree(String text) {
    try {
      Load load = new Load(LoadSettings.builder().setAllowDuplicateKeys(true).build());
      // JSON may be indented with tabs, which YAML forbids
      String yaml = text.stripLeading().startsWith("{") ? text.replace('\t', ' ') : text;
      for (Object document : load.loadAllFromString(yaml)) {
        if (document instanceof Map<?, ?> map) {
          return map;
        }
      }
      return Map.of();
    } catch (YamlEngineException malformed) {
      return Map.of();
    }
  }

  private static Map<?, ?> child(Map<?, ?> parent, String key) {
    return parent.get(key) instanceof Map<?, ?> map ? map : Map.of();
  }
}
