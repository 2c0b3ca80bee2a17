package dev.mainstay.model;

import java.util.List;
import java.util.Map;
import java.util.Optional;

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

  public NodeMarks {
    labels = Map.copyOf(labels);
    annotations = Map.copyOf(annotations);
    taints = taints.map(List::copyOf);
  }
}
