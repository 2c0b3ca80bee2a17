package dev.mainstay.cluster.encryption;

import dev.mainstay.cluster.facts.EncryptionState;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The encryption state of the reachable masters that have joined the cluster.
 *
 * @param states in the order in which the masters restart
 */
record MasterKeys(Map<NodeSpec, EncryptionState> states) {
  static MasterKeys of(ClusterSpec spec, ClusterFacts facts) {
    Map<NodeSpec, EncryptionState> states = new LinkedHashMap<>();
    for (NodeSpec master : spec.masters().stream().sorted(facts.restartOrder(spec)).toList()) {
      facts
          .host(master.name())
          .filter(HostFacts::isNode)
          .ifPresent(host -> states.put(master, host.runtime().encryption()));
    }
    return new MasterKeys(states);
  }

  MasterKeys without(NodeSpec master) {
    Map<NodeSpec, EncryptionState> others = new LinkedHashMap<>(states);
    others.remove(master);
    return new MasterKeys(others);
  }

  /** The providers that any API server writes with, now or after its next start. */
  Set<String> writers() {
    return collect(state ->
        Stream.concat(state.providers().stream().limit(1), state.loaded().stream().limit(1)));
  }

  /** The keys in the configuration of any master. */
  Set<String> configuredKeys() {
    return collect(state -> state.providers().stream().filter(Providers::isKey));
  }

  /** All keys that any master has, including those that are no longer in use. */
  Set<String> availableKeys() {
    return collect(state -> state.keys().stream());
  }

  /** The names of the masters whose state matches, separated by commas. */
  String names(Predicate<EncryptionState> condition) {
    return states.entrySet().stream()
        .filter(entry -> condition.test(entry.getValue()))
        .map(entry -> entry.getKey().name().value())
        .sorted()
        .collect(Collectors.joining(", "));
  }

  private Set<String> collect(Function<EncryptionState, Stream<String>> providers) {
    return states.values().stream()
        .flatMap(providers)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
