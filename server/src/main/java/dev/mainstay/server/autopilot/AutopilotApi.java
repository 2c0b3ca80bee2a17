package dev.mainstay.server.autopilot;

import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.autopilot.AutopilotSpec;
import dev.mainstay.model.file.AutopilotKeys;
import dev.mainstay.operations.autopilot.AutopilotControl;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.server.audit.AuditLog;
import dev.mainstay.server.clusters.Workspace;
import dev.mainstay.server.clusters.Workspaces;
import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Field;
import dev.mainstay.server.http.Rejected;
import dev.mainstay.server.http.Routes;
import java.util.List;
import java.util.stream.Stream;

/** The operations that show, pause and resume autopilot, and that allow its search ranges. */
public record AutopilotApi(AutopilotStore store, Workspaces workspaces, AuditLog audit) {
  private static final String PAGE = "/clusters/{cluster}";
  private static final String PATH = PAGE + "/autopilot";

  /** The last round, and the ranges that the server may search for this cluster. */
  public record AutopilotState(AutopilotReport report, List<String> allowedRanges) {}

  /** What the masters now store. The report shows it after the next round. */
  public record PauseState(boolean isPaused) {}

  public void addTo(Routes routes) {
    routes
        .api("GET", PATH, Access.VIEWER, "Show the state, the alerts and the history of autopilot.")
        .returns(AutopilotState.class, call -> state(call.cluster()));
    routes
        .api(
            "POST",
            PATH + "/pause",
            Access.OPERATOR,
            "Pause all instances of autopilot for this cluster.")
        .returns(PauseState.class, call -> setPaused(call, true), PAGE);
    routes
        .api(
            "POST",
            PATH + "/resume",
            Access.OPERATOR,
            "Resume autopilot after a pause or a failure.")
        .returns(PauseState.class, call -> setPaused(call, false), PAGE);
    // A search uses the network of the server, which does not belong to one cluster.
    routes
        .api(
            "PUT",
            PATH + "/ranges",
            Access.SERVER_ADMIN,
            "Set the address ranges that autopilot may search.")
        .optional(
            "ranges",
            Field.Type.LIST,
            "Networks in CIDR notation. Without any, no search is allowed.")
        .changes(this::allow, PAGE);
  }

  public AutopilotState state(String cluster) {
    return new AutopilotState(
        store.report(cluster), store.allowedRanges(cluster).stream().map(Cidr::toString).toList());
  }

  private void allow(Call call) {
    List<String> ranges =
        call.input().list("ranges").stream()
            .flatMap(line -> Stream.of(line.split("[,\\s]+", -1)))
            .filter(text -> !text.isEmpty())
            .map(text ->
                Cidr.parse(text)
                    .orElseThrow(() ->
                        Rejected.invalid(
                            "\"" + text + "\" is not a network in CIDR notation",
                            "Use a value such as 192.0.2.0/24."))
                    .toString())
            .distinct()
            .toList();
    store.allow(call.cluster(), ranges);
    audit.record(
        call, "autopilot.allow", ranges.isEmpty() ? "no ranges" : String.join(", ", ranges));
  }

  private PauseState setPaused(Call call, boolean isPaused) throws InterruptedException {
    try (Workspace workspace = workspaces.open(call.cluster())) {
      try {
        AutopilotControl control = new AutopilotControl(withAllowedRanges(workspace.cluster()));
        if (isPaused) {
          control.pause(call.caller().name());
        } else {
          control.resume(call.caller().name());
        }
      } catch (Failure failure) {
        throw Rejected.conflict(
            workspace.shown(String.valueOf(failure.getMessage())),
            workspace.shown(failure.advice()));
      }
      audit.record(call, isPaused ? "autopilot.pause" : "autopilot.resume", "");
      workspace.saveLogbook();
      return new PauseState(isPaused);
    }
  }

  /** {@link AutopilotControl} searches the ranges of the cluster file if the masters have moved. */
  private ManagedCluster withAllowedRanges(ManagedCluster cluster) {
    ClusterSpec spec = cluster.spec();
    AutopilotSpec asked = spec.get(AutopilotKeys.AUTOPILOT);
    List<Cidr> ranges =
        asked.ranges().stream().filter(range -> store.allows(spec.name().value(), range)).toList();
    return cluster.with(spec.with(AutopilotKeys.AUTOPILOT, asked.searching(ranges)));
  }
}
