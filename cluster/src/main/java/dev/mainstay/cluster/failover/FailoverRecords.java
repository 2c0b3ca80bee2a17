package dev.mainstay.cluster.failover;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.QueryError;
import dev.mainstay.controller.api.ConfigMap;
import dev.mainstay.controller.api.Json;
import dev.mainstay.controller.api.Lease;
import dev.mainstay.controller.api.Page;
import dev.mainstay.controller.fencing.Budget;
import dev.mainstay.controller.http.HttpKubernetes;
import dev.mainstay.controller.verdict.NodeRecord;
import dev.mainstay.controller.verdict.State;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * What the node controllers have stored in the API.
 *
 * @param states the state of each node that has one
 */
record FailoverRecords(Map<NodeName, State> states, Optional<Budget> budget) {
  private static final Duration DEADLINE = Duration.ofSeconds(10);
  private static final Pattern RESPONSE = Pattern.compile("(?s)(.*?)\n--(\\d{3})(?:\n|$)");
  private static final String SUBJECT = "the verdicts on dead nodes";

  /** Throws a {@link Failure} if no master provides them. */
  static FailoverRecords query(Queries queries, ClusterSpec spec, ClusterFacts facts) {
    List<String> paths =
        List.of(
            HttpKubernetes.LEASES + "?labelSelector=" + NodeRecord.STATE, HttpKubernetes.FENCING);
    return parse(
        spec,
        queries.require(
            Observe.ready(spec, facts.hosts()), SUBJECT, "failover/records", paths, DEADLINE));
  }

  /** Reads the output of {@code records.sh}. */
  static FailoverRecords parse(ClusterSpec spec, String output) {
    List<MatchResult> responses = RESPONSE.matcher(output).results().toList();
    List<String> statuses = responses.stream().map(response -> response.group(2)).toList();
    try {
      if (!statuses.equals(List.of("200", "200")) && !statuses.equals(List.of("200", "404"))) {
        throw new IllegalArgumentException("the API server responded with " + statuses);
      }
      Map<NodeName, State> states = new TreeMap<>();
      for (Lease lease :
          Page.read(responses.getFirst().group(1).getBytes(UTF_8), Lease.class).items()) {
        spec.nodeNameOf(lease.metadata().name())
            .ifPresent(name -> states.put(name, new NodeRecord(lease).state()));
      }
      return new FailoverRecords(
          states,
          Optional.of(responses.getLast())
              .filter(response -> response.group(2).equals("200"))
              .map(response ->
                  new Budget(Json.read(response.group(1).getBytes(UTF_8), ConfigMap.class))));
    } catch (IllegalArgumentException unreadable) {
      throw new Failure.Failed(
          QueryError.OBSERVATION_FAILED,
          "could not check " + SUBJECT + ": " + unreadable.getMessage(),
          "Nothing was changed. Fix the cause, then run the same command again.");
    }
  }
}
