package dev.mainstay.features.volumes.placement;

import dev.mainstay.controller.api.Affinity;
import dev.mainstay.controller.api.Node;
import dev.mainstay.controller.api.Pod;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Mutable: the pod affinities and topology spread constraints that concern one pod. It reads the
 * other pods once, when the first node has passed all other filters.
 */
final class PodTopology {
  private final Pod pod;
  private final Layout layout;
  private final List<Affinity.Term> attracting;
  private final List<Affinity.Term> spread;

  /** The pod that keeps this one away, by the key and the value of a topology label. */
  private final Map<String, Map<String, Pod>> forbidden = new HashMap<>();

  private final List<Node> withPartners = new ArrayList<>();
  private final List<Map<String, Integer>> counts = new ArrayList<>();
  private boolean hasRead;

  PodTopology(Pod pod, Layout layout) {
    this.pod = pod;
    this.layout = layout;
    this.attracting = pod.spec().affinity().podAffinity().required();
    this.spread =
        pod.spec().topologySpreadConstraints().stream()
            .filter(rule -> rule.whenUnsatisfiable().equals("DoNotSchedule"))
            .toList();
  }

  Optional<String> objection(Node node) {
    if (!hasRead) {
      hasRead = true;
      read();
    }
    for (Map.Entry<String, Map<String, Pod>> key : forbidden.entrySet()) {
      Pod other = key.getValue().get(node.metadata().labels().get(key.getKey()));
      if (other != null) {
        return Optional.of("has an anti-affinity with " + other.qualifiedName());
      }
    }
    if (!attracting.stream().allMatch(term -> hasPartner(term, node))) {
      return Optional.of("has an affinity to pods that run elsewhere");
    }
    for (int i = 0; i < spread.size(); i++) {
      if (isTooSkewed(spread.get(i), counts.get(i), node)) {
        return Optional.of(
            "would violate its topology spread constraint for " + spread.get(i).topologyKey());
      }
    }
    return Optional.empty();
  }

  private void read() {
    layout
        .mayRepel(pod)
        .forEach(
            other -> repelling(other.pod()).forEach(term -> forbid(term, other.pod(), pod, other)));
    repelling(pod)
        .forEach(term ->
            layout.candidates(term).forEach(other -> forbid(term, pod, other.pod(), other)));
    attracting.stream()
        .limit(1)
        .flatMap(layout::candidates)
        .filter(other -> isPartner(other.pod()))
        .forEach(other -> withPartners.add(other.node()));
    spread.forEach(rule -> counts.add(count(rule)));
  }

  private static List<Affinity.Term> repelling(Pod owner) {
    return owner.spec().affinity().podAntiAffinity().required();
  }

  private void forbid(Affinity.Term term, Pod owner, Pod subject, Layout.Placed other) {
    if (matches(term, owner, subject)) {
      domain(term, other.node())
          .ifPresent(value ->
              forbidden
                  .computeIfAbsent(term.topologyKey(), _ -> new HashMap<>())
                  .putIfAbsent(value, other.pod()));
    }
  }

  /** One pod must match all terms. */
  private boolean isPartner(Pod other) {
    return attracting.stream().allMatch(term -> matches(term, pod, other));
  }

  /** The first of some pods that attract each other may run anywhere. */
  private boolean hasPartner(Affinity.Term term, Node node) {
    Optional<String> domain = domain(term, node);
    return domain.isPresent()
        && (withPartners.stream().anyMatch(other -> domain(term, other).equals(domain))
            || (withPartners.stream()
                    .allMatch(
                        other -> attracting.stream().allMatch(one -> domain(one, other).isEmpty()))
                && isPartner(pod)));
  }

  private boolean matches(Affinity.Term term, Pod owner, Pod subject) {
    String namespace = subject.metadata().namespace();
    boolean isInScope =
        (term.namespaces().isEmpty() && term.namespaceSelector().isEmpty())
            ? namespace.equals(owner.metadata().namespace())
            : term.namespaces().contains(namespace)
                || layout
                    .namespace(namespace)
                    .flatMap(found ->
                        term.namespaceSelector().filter(selector -> selector.selects(found)))
                    .isPresent();
    return isInScope
        && term.labelSelector().isPresent()
        && term.labelSelector().orElseThrow().selects(subject.metadata());
  }

  private static Optional<String> domain(Affinity.Term term, Node node) {
    return Optional.ofNullable(node.metadata().labels().get(term.topologyKey()));
  }

  /** The matching pods in each domain. The scheduler counts none for an empty selector. */
  private Map<String, Integer> count(Affinity.Term rule) {
    boolean countsPods =
        rule.labelSelector()
            .filter(one -> !one.matchLabels().isEmpty() || !one.matchExpressions().isEmpty())
            .isPresent();
    Map<String, Integer> found = new HashMap<>();
    layout
        .nodes()
        .filter(node -> isEligible(rule, node))
        .forEach(node -> found.put(domain(rule, node).orElseThrow(), 0));
    layout
        .candidates(rule)
        .filter(other ->
            countsPods
                && matches(rule, pod, other.pod())
                && !other.pod().isTerminating()
                && isEligible(rule, other.node()))
        .forEach(other -> found.merge(domain(rule, other.node()).orElseThrow(), 1, Integer::sum));
    return found;
  }

  private boolean isEligible(Affinity.Term rule, Node node) {
    for (Affinity.Term one : spread) {
      if (!node.metadata().labels().containsKey(one.topologyKey())) {
        return false;
      }
    }
    return (rule.nodeAffinityPolicy().equals("Ignore") || Layout.selects(pod, node))
        && (!rule.nodeTaintsPolicy().equals("Honor")
            || Layout.untolerated(pod.spec().tolerations(), node).isEmpty());
  }

  private boolean isTooSkewed(Affinity.Term rule, Map<String, Integer> found, Node node) {
    Optional<String> domain = domain(rule, node);
    if (domain.isEmpty()) {
      return true;
    }
    int here = found.getOrDefault(domain.get(), 0);
    int fewest =
        here == 0 || found.size() < rule.minDomains() ? 0 : Collections.min(found.values());
    return here + (matches(rule, pod, pod) ? 1 : 0) - fewest > rule.maxSkew();
  }
}
