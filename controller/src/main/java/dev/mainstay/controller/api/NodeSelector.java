package dev.mainstay.controller.api;

import java.util.List;
import java.util.stream.Stream;

/** The node affinity of a pod or a volume. A missing one has no terms, and accepts every node. */
public record NodeSelector(List<Selector> nodeSelectorTerms) {
  public Stream<Selector.Requirement> requirements() {
    return nodeSelectorTerms.stream().flatMap(Selector::requirements);
  }

  /** An empty term selects no node. */
  public boolean selects(Node node) {
    return nodeSelectorTerms.isEmpty()
        || nodeSelectorTerms.stream()
            .anyMatch(
                term -> term.requirements().findAny().isPresent() && term.selects(node.metadata()));
  }
}
