package dev.mainstay.server.pages;

import dev.mainstay.cluster.volumes.ClaimName;
import dev.mainstay.operations.json.ProblemJson;
import dev.mainstay.operations.json.VolumesJson;
import dev.mainstay.server.health.Observations;
import dev.mainstay.server.health.VolumeCheck;
import dev.mainstay.server.http.Access;
import dev.mainstay.server.http.Call;
import dev.mainstay.server.http.Reply;
import dev.mainstay.server.http.Routes;
import dev.mainstay.server.volumes.VolumesApi;
import java.util.List;
import java.util.Optional;

/** The table of volumes, and the page of each claim. The browser loads the backups afterwards. */
public record VolumePages(Templates templates, VolumesApi volumes, Observations observations) {
  private static final String VOLUMES = "/clusters/{cluster}/volumes";

  /** A claim that the cluster does not have can still have backups. */
  public record ClaimView(String claim, VolumeCheck check, List<String> nodes) {
    public Optional<VolumesJson.Volume> volume() {
      return check.volumes().stream().filter(one -> one.claim().equals(claim)).findFirst();
    }

    public List<ProblemJson> problems() {
      return check.problems().stream()
          .filter(problem -> List.of(problem.where().split(", ", -1)).contains(claim))
          .toList();
    }
  }

  public void addTo(Routes routes) {
    routes.page(
        VOLUMES, Access.VIEWER, call -> templates.page("volumes", call, volumes.list(call)));
    routes.page(VOLUMES + "/claim", Access.VIEWER, this::claim);
    routes.page(
        VOLUMES + "/backups",
        Access.VIEWER,
        call -> templates.page("parts/volumeBackups", call, volumes.backups(call)));
  }

  private Reply claim(Call call) throws InterruptedException {
    return templates.page(
        "volume",
        call,
        new ClaimView(
            ClaimName.parse(call.input().text("claim")).toString(),
            volumes.list(call),
            NodeChoices.of(observations, call.cluster()).nodes()));
  }
}
