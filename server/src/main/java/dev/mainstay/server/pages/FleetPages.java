package dev.mainstay.server.pages;

import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.operations.json.CertificatesJson;
import dev.mainstay.server.autopilot.AutopilotApi;
import dev.mainstay.server.health.Health;
import dev.mainstay.server.health.HealthApi;
import dev.mainstay.server.health.Inspection;
import dev.mainstay.server.health.LiveMaps;
import dev.mainstay.server.health.Observations.Summary;
import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Routes;
import dev.mainstay.server.runs.Run;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The fleet, and the overview of one cluster. */
public record FleetPages(
    Templates templates, HealthApi health, AutopilotApi autopilot, Clock clock) {
  private static final int PAGE = 100;

  /**
   * One page of the clusters whose name contains {@code filter}. {@code counts} covers all
   * clusters.
   */
  public record FleetView(
      List<Summary> clusters,
      Map<Health, Long> counts,
      Map<String, Run> runs,
      String filter,
      long skip,
      boolean hasMore,
      Instant now) {
    public String pageUrl(int step) {
      return "/?filter=" + Show.query(filter) + "&skip=" + Math.max(0, skip + (long) step * PAGE);
    }

    public long daysUntil(Instant time) {
      return Duration.between(now, time).toDays();
    }
  }

  /** The page around the fleet's table. */
  public record FleetPage(String filter, Live table) {}

  /** The parts of the overview. */
  public record Overview(Live banner, Live map, Live details, Live autopilot) {}

  /** What the server last found, and the runs that are not finished. */
  public record StateView(HealthApi.ClusterState state, List<Run> runs) {
    /** The certificate of each node and of each CA that expires first, the earliest first. */
    public List<CertificatesJson.Item> firstCertificates() {
      Set<String> seen = new HashSet<>();
      return state.inspection().map(Inspection::certificates).orElse(List.of()).stream()
          .sorted(Comparator.comparing(CertificatesJson.Item::notAfter))
          .filter(item -> seen.add(item.authority() ? "CA " + item.name() : item.node()))
          .limit(12)
          .toList();
    }
  }

  public void addTo(Routes routes) {
    routes.page(
        "/",
        Access.SIGNED_IN,
        templates.showing(
            "fleet",
            call -> new FleetPage(call.input().optional("filter").orElse(""), fleet(call))));
    routes.page("/fleet/live", Access.SIGNED_IN, templates.refreshing(this::fleet));
    routes.page(
        "/add-cluster",
        Access.SERVER_ADMIN,
        templates.showing("addCluster", _ -> KubernetesVersion.DEFAULT.toString()));
    routes.page(
        "/clusters/{cluster}",
        Access.VIEWER,
        call -> {
          StateView state = state(call);
          // The map starts with the browser's first refresh, so the page waits for no host and no
          // DNS.
          Live map = map(call, new LiveMaps.LiveMap(List.of(), List.of(), 0));
          return templates.page(
              "cluster",
              call,
              new Overview(
                  state(call, "banner", state),
                  map,
                  state(call, "details", state),
                  autopilot(call)));
        });
    routes.page(
        "/clusters/{cluster}/live/map",
        Access.VIEWER,
        templates.refreshing(call -> map(call, health.maps().of(call.cluster()))));
    routes.page(
        "/clusters/{cluster}/live/autopilot", Access.VIEWER, templates.refreshing(this::autopilot));
    for (String part : List.of("banner", "details")) {
      routes.page(
          "/clusters/{cluster}/live/" + part,
          Access.VIEWER,
          templates.refreshing(call -> state(call, part, state(call))));
    }
  }

  private Live fleet(Call call) {
    List<Summary> all = health.observations().fleet(call.caller());
    String filter = call.input().optional("filter").orElse("");
    long skip = call.input().number("skip").orElse(0L);
    List<Summary> matching =
        all.stream()
            .filter(cluster -> cluster.name().contains(filter.toLowerCase(Locale.ROOT)))
            .skip(skip)
            .limit(PAGE + 1)
            .toList();
    FleetView view =
        new FleetView(
            matching.stream().limit(PAGE).toList(),
            all.stream()
                .collect(
                    Collectors.groupingBy(Summary::health, TreeMap::new, Collectors.counting())),
            health.runs().unfinished().stream()
                .collect(
                    Collectors.toMap(
                        Run::cluster,
                        run -> run,
                        (a, b) -> a.state().compareTo(b.state()) > 0 ? a : b)),
            filter,
            skip,
            matching.size() > PAGE,
            clock.instant());
    return templates.live(
        "parts/fleet",
        call,
        view,
        "/fleet/live" + view.pageUrl(0).substring(1),
        Duration.ofSeconds(5));
  }

  private StateView state(Call call) {
    return new StateView(health.state(call), health.runs().unfinished(call.cluster()));
  }

  private Live state(Call call, String part, StateView view) {
    return templates.live(
        "parts/" + part, call, view, call.inCluster("/live/" + part), Duration.ofSeconds(3));
  }

  private Live map(Call call, LiveMaps.LiveMap map) {
    return templates.live(
        "parts/map", call, map, call.inCluster("/live/map"), Duration.ofMillis(400));
  }

  private Live autopilot(Call call) {
    AutopilotApi.AutopilotState state = autopilot.state(call.cluster());
    return templates.live(
        "parts/autopilot", call, state, call.inCluster("/live/autopilot"), Duration.ofSeconds(3));
  }
}
