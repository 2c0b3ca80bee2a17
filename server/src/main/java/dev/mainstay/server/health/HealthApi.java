package dev.mainstay.server.health;

import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Role;
import dev.mainstay.server.http.Routes;
import dev.mainstay.server.runs.Runs;
import dev.mainstay.server.work.Jobs;
import java.util.List;
import java.util.Optional;

/** The operations that show the state of clusters. */
public record HealthApi(Observations observations, LiveMaps maps, Runs runs, Jobs jobs) {
  /** The clusters that the caller may see, worst first. */
  public record Fleet(List<Observations.Summary> clusters) {}

  /** What the server last found. A part is missing until its first check has finished. */
  public record ClusterState(
      Observations.Summary summary, Optional<Check> check, Optional<Inspection> inspection) {}

  public void addTo(Routes routes) {
    routes
        .api("GET", "/clusters", Access.SIGNED_IN, "List the clusters, worst first.")
        .returns(Fleet.class, call -> new Fleet(observations.fleet(call.caller())));
    routes
        .api(
            "GET",
            "/clusters/{cluster}/status",
            Access.VIEWER,
            "Show the health, drift, certificates and backups of a cluster.")
        .returns(ClusterState.class, call -> state(call));
    routes
        .api(
            "GET",
            "/clusters/{cluster}/map",
            Access.VIEWER,
            "Show which masters each proxy forwards to. Repeat the request to keep the map live.")
        .returns(LiveMaps.LiveMap.class, call -> maps.of(call.cluster()));
    routes
        .api(
            "POST",
            "/clusters/{cluster}/check",
            Access.OPERATOR,
            "Start a status check and a drift check.")
        .changes(call -> jobs.recheck(call.cluster()), "/clusters/{cluster}");
    routes.text(
        "/metrics",
        Access.SIGNED_IN,
        "Show the clusters as Prometheus metrics.",
        call ->
            Metrics.of(observations.fleet(call.caller()), runs.unfinished(), observations::check));
  }

  public ClusterState state(Call call) {
    String cluster = call.cluster();
    return new ClusterState(
        observations.summary(cluster), check(call), observations.inspection(cluster));
  }

  /** The last check. It has log lines only for an operator. */
  public Optional<Check> check(Call call) {
    return observations
        .check(call.cluster())
        .map(check ->
            call.caller().has(Role.OPERATOR, call.cluster()) ? check : check.withoutLogs());
  }
}
