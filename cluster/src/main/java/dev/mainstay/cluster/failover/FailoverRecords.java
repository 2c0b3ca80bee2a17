package dev.mainstay.cluster.failover;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponse;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.controller.api.ConfigMap;
import dev.mainstay.controller.api.GoJson;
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

/**
 * What the node controllers have stored in the API.
 *
 * @param states the state of each node that has one
 */
record FailoverRecords(Map<NodeName, State> states, Optional<Budget> budget) {
  private static final Duration TIMEOUT = Duration.ofSeconds(4);
  private static final String SUBJECT = "the verdicts on dead nodes";

  /** Throws a {@link Failure} if no master provides them. */
  static FailoverRecords query(Queries queries, ClusterSpec spec, ClusterFacts facts)
      throws InterruptedException {
    // The first master is busy with the other queries of the status.
    List<ApiResponse> responses =
        KubeClient.checking(SUBJECT, queries.remote(), facts.readyMasters(spec).reversed())
            .within(TIMEOUT)
            .read(
                List.of(
                    ApiRequest.get(HttpKubernetes.LEASES).with("labelSelector", NodeRecord.STATE),
                    ApiRequest.get(HttpKubernetes.FENCING)));
    return of(spec, responses.getFirst(), responses.getLast());
  }

  static FailoverRecords of(ClusterSpec spec, ApiResponse leases, ApiResponse budget) {
    List<Integer> statuses = List.of(leases.status(), budget.status());
    try {
      if (leases.status() != 200 || (budget.status() != 200 && !budget.isNotFound())) {
        throw new IllegalArgumentException("the API server responded with " + statuses);
      }
      Map<NodeName, State> states = new TreeMap<>();
      for (Lease lease : Page.read(leases.text().getBytes(UTF_8), Lease.class).items()) {
        spec.nodeNameOf(lease.metadata().name())
            .ifPresent(name -> states.put(name, new NodeRecord(lease).state()));
      }
      return new FailoverRecords(
          states,
          budget.isNotFound()
              ? Optional.empty()
              : Optional.of(
                  new Budget(GoJson.read(budget.text().getBytes(UTF_8), ConfigMap.class))));
    } catch (IllegalArgumentException unreadable) {
      throw Queries.failed(SUBJECT, String.valueOf(unreadable.getMessage()));
    }
  }
}
