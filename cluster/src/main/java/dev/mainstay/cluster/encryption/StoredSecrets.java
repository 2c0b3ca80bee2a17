package dev.mainstay.cluster.encryption;

import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Counts the Secrets in etcd by the provider that wrote them. Changes nothing. */
public record StoredSecrets(Hosts hosts) {
  private static final Duration DEADLINE = Duration.ofMinutes(10);

  /**
   * The number of Secrets by provider; empty if it is unknown while the API is down. Throws {@link
   * Failure.Failed} if it is unknown in a running cluster.
   */
  public Optional<Map<String, Integer>> count(ClusterSpec spec, ClusterFacts facts) {
    List<NodeSpec> masters =
        spec.masters().stream()
            .filter(facts::isNode)
            .sorted(Comparator.comparing(master -> !facts.isReady(master)))
            .toList();
    Queries queries = new Queries(hosts);
    try {
      return Optional.of(
              queries.require(
                  masters,
                  "which keys the Secrets are encrypted with",
                  "encryption/usage",
                  masters.stream().anyMatch(facts::isReady) ? List.of() : List.of("1s"),
                  DEADLINE))
          .filter(output -> output.lines().anyMatch("end"::equals))
          .map(output ->
              output
                  .lines()
                  .filter(line -> line.matches("[0-9]+ .+"))
                  .map(line -> line.split(" ", 2))
                  .collect(
                      Collectors.toMap(words -> words[1], words -> Integer.parseInt(words[0]))));
    } catch (Failure unknown) {
      if (facts.api().isPresent() && !masters.isEmpty()) {
        throw unknown;
      }
      return Optional.empty();
    }
  }
}
