package dev.mainstay.controller.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Optional;

/** The required rules for the placement of a pod. Preferences never keep a pod from a node. */
public record Affinity(
    Rule<NodeSelector> nodeAffinity,
    Rule<List<Term>> podAffinity,
    Rule<List<Term>> podAntiAffinity) {
  /** One kind of affinity. */
  public record Rule<T>(
      @JsonProperty("requiredDuringSchedulingIgnoredDuringExecution") T required) {}

  /**
   * A term of a pod affinity, or a topology spread constraint. A missing selector selects nothing.
   */
  public record Term(
      String topologyKey,
      Optional<Selector> labelSelector,
      List<String> namespaces,
      Optional<Selector> namespaceSelector,
      String whenUnsatisfiable,
      int maxSkew,
      int minDomains,
      String nodeAffinityPolicy,
      String nodeTaintsPolicy) {}
}
