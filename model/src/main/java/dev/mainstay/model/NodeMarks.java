package dev.mainstay.model;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The labels, annotations and taints that the cluster file sets on a Node. They belong to the node
 * name, not to the machine.
 *
 * @param taints {@code KEY=VALUE:EFFECT} or {@code KEY:EFFECT}; empty if the file does not specify
 *     taints, in which case a master keeps kubeadm's default taint
 */
public record NodeMarks(
    Map<String, String> labels, Map<String, String> annotations, Optional<List<String>> taints) {
  public static final NodeMarks NONE = new NodeMarks(Map.of(), Map.of(), Optional.empty());

  public static final String ZONE = "topology.kubernetes.io/zone";

  private static final Pattern TOPOLOGY =
      Pattern.compile(
          "([^/]*[.])?(topology|failure-domain)[.].*"
              + "|(.*/)?((availability-)?zone|region|datacenter|location|rack|failure-domain)");

  public NodeMarks {
    labels = Map.copyOf(labels);
    annotations = Map.copyOf(annotations);
    taints = taints.map(List::copyOf);
  }

  /**
   * These entries, in which {@code later} wins key by key. An empty list of taints removes all
   * taints.
   */
  public NodeMarks overriddenBy(NodeMarks later) {
    return new NodeMarks(
        Overrides.merge(labels, later.labels),
        Overrides.merge(annotations, later.annotations),
        later.taints.map(this::withTaints).or(() -> taints));
  }

  /** Whether the label {@code key} says where a machine is, so that it is wrong for another one. */
  public static boolean isTopology(String key) {
    return TOPOLOGY.matcher(key).matches();
  }

  /** The same without the labels whose key is {@code removed}. */
  public NodeMarks withoutLabels(Predicate<String> removed) {
    Map<String, String> kept = new HashMap<>(labels);
    kept.keySet().removeIf(removed);
    return new NodeMarks(kept, annotations, taints);
  }

  private List<String> withTaints(List<String> later) {
    List<String> keys = later.stream().map(NodeMarks::keyOf).toList();
    return Stream.concat(
            taints.orElse(List.of()).stream()
                .filter(taint -> !later.isEmpty() && !keys.contains(keyOf(taint))),
            later.stream())
        .toList();
  }

  private static String keyOf(String taint) {
    return taint.replaceFirst("[=:].*", "");
  }
}
