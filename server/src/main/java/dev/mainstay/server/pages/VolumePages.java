package dev.mainstay.server.pages;

import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.operations.json.VolumesJson;
import dev.mainstay.server.health.Observations;
import dev.mainstay.server.health.VolumeCheck;
import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Input;
import dev.mainstay.server.http.Reply;
import dev.mainstay.server.http.Routes;
import dev.mainstay.server.runs.Runs;
import dev.mainstay.server.volumes.VolumesApi;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The table of volumes, and the page of each claim. The browser loads the sizes and the backups
 * afterwards.
 */
public record VolumePages(
    Templates templates, VolumesApi volumes, Observations observations, Runs runs) {
  private static final String VOLUMES = "/clusters/{cluster}/volumes";
  private static final Duration REFRESH = Duration.ofSeconds(2);

  /** The page of all volumes. */
  public record ListView(boolean hasBackups, Live state) {}

  /** A claim that the cluster does not have can still have copies and backups. */
  public record ClaimView(
      String claim,
      boolean hasBackups,
      boolean getsBackups,
      RestoreForm form,
      Live state,
      Live move) {}

  /** {@code nodes} is empty if the claim has no volume that can move. */
  public record MoveView(String claim, List<String> nodes) {}

  /** The backups of a claim, and the form that restores one with options. */
  public record BackupsView(
      String claim, VolumesJson.Backups list, RestoreForm form, List<String> nodes) {}

  /** What a link has filled in. An empty text is a field without a value. */
  public record RestoreForm(String backup, String target, String newClaim) {
    static RestoreForm of(Input input) {
      return new RestoreForm(
          input.optional("backup").orElse(""),
          input.optional("target").orElse(""),
          input.optional("newClaim").orElse(""));
    }

    /** The parameters to append to a query; may be empty. */
    public String query() {
      return parameter("backup", backup)
          + parameter("target", target)
          + parameter("newClaim", newClaim);
    }

    private static String parameter(String name, String value) {
      return value.isEmpty() ? "" : "&" + name + "=" + Show.query(value);
    }
  }

  /** The page of {@code claim}, below the path of its cluster. */
  static String pathOf(String claim) {
    return "/volumes/claim?claim=" + Show.query(claim);
  }

  public void addTo(Routes routes) {
    routes.page(VOLUMES, Access.VIEWER, this::list);
    routes.page(VOLUMES + "/claim", Access.VIEWER, this::claim);
    routes.page(
        VOLUMES + "/live",
        Access.VIEWER,
        templates.refreshing(call -> live(call, state(call, volumes.stored(call), false))));
    routes.page(
        VOLUMES + "/move",
        Access.VIEWER,
        templates.refreshing(call -> move(call, state(call, volumes.stored(call), false))));
    routes.page(
        VOLUMES + "/sizes",
        Access.VIEWER,
        templates.showing(
            "parts/volumeDetails",
            call -> state(call, volumes.measure(call, claimOf(call)), true)));
    routes.page(
        VOLUMES + "/backups",
        Access.VIEWER,
        templates.showing(
            "parts/volumeBackups",
            call ->
                new BackupsView(
                    claimOf(call).toString(),
                    volumes.backups(call),
                    RestoreForm.of(call.input()),
                    nodes(call))));
  }

  private Reply list(Call call) throws InterruptedException {
    VolumeCheck check = volumes.list(call);
    return templates.page(
        "volumes",
        call,
        new ListView(
            check.hasBackups(), live(call, state(call, check, call.input().flag("measure")))));
  }

  private Reply claim(Call call) {
    String claim = claimOf(call).toString();
    VolumeState state = state(call, volumes.stored(call), false);
    return templates.page(
        "volume",
        call,
        new ClaimView(
            claim,
            state.check().hasBackups(),
            state.volumes().stream().anyMatch(one -> !one.backups().equals("off")),
            RestoreForm.of(call.input()),
            live(call, state),
            move(call, state)));
  }

  private static ClaimName claimOf(Call call) {
    return ClaimName.parse(call.input().text("claim"));
  }

  private List<String> nodes(Call call) {
    return NodeChoices.of(observations, call.cluster()).nodes();
  }

  private VolumeState state(Call call, VolumeCheck check, boolean isMeasured) {
    Optional<String> claim =
        call.input().optional("claim").map(ClaimName::parse).map(ClaimName::toString);
    return new VolumeState(
        check,
        claim,
        runs.unfinished(call.cluster()).stream()
            .filter(run -> run.request().kind().isAboutVolumes())
            .filter(run ->
                claim.isEmpty()
                    || run.request().changedClaim().map(claim.get()::equals).orElse(true))
            .toList(),
        // After a failed check, the old list is all that is known.
        check
            .listedAt()
            .filter(_ -> check.error().isEmpty() && !isMeasured)
            .flatMap(at -> runs.finishedAfter(call.cluster(), at)),
        isMeasured);
  }

  /** A refresh would drop the measured sizes. */
  private Live live(Call call, VolumeState state) {
    String query = state.claim().map(claim -> "?claim=" + Show.query(claim)).orElse("");
    return templates.live(
        "parts/volumeState",
        call,
        state,
        call.inCluster("/volumes/live" + query),
        state.isMeasured() ? Duration.ZERO : REFRESH);
  }

  /** It is a part of its own, so that a new check does not reset the user's choice. */
  private Live move(Call call, VolumeState state) {
    String claim = claimOf(call).toString();
    List<String> nodes =
        state.volumes().stream()
            .filter(volume ->
                !volume.node().isEmpty() && state.newer().isEmpty() && !state.isChanging(claim))
            // An unfinished move may already have switched to its target.
            .flatMap(volume ->
                nodes(call).stream()
                    .filter(
                        node -> !node.equals(volume.node()) || volume.transfer().equals("move")))
            .toList();
    String path = call.inCluster("/volumes/move?claim=" + Show.query(claim));
    return templates.live("parts/volumeMove", call, new MoveView(claim, nodes), path, REFRESH);
  }
}
