package dev.mainstay.server.pages;

import dev.mainstay.features.volumes.VolumeError;
import dev.mainstay.features.volumes.copies.Copy;
import dev.mainstay.operations.json.ProblemJson;
import dev.mainstay.operations.json.VolumesJson;
import dev.mainstay.server.health.VolumeCheck;
import dev.mainstay.server.runs.Run;
import dev.mainstay.server.runs.RunKind;
import dev.mainstay.server.runs.RunState;
import java.util.List;
import java.util.Optional;

/**
 * The volumes as they were listed, and the runs that are changing them.
 *
 * @param claim empty on the page of all volumes
 * @param runs the unfinished runs that concern these volumes
 * @param newer a run that has finished since they were listed
 * @param isMeasured whether the nodes were just asked for the sizes
 */
public record VolumeState(
    VolumeCheck check,
    Optional<String> claim,
    List<Run> runs,
    Optional<Run> newer,
    boolean isMeasured) {
  public List<VolumesJson.Volume> volumes() {
    return check.volumes().stream()
        .filter(one -> claim.map(one.claim()::equals).orElse(true))
        .toList();
  }

  /** A transfer that is running is not a problem. */
  public List<ProblemJson> problems() {
    return check.problems().stream()
        .filter(problem -> claim.map(claims(problem)::contains).orElse(true))
        .filter(problem ->
            !problem.code().equals(VolumeError.VOLUME_TRANSFER_UNFINISHED.id())
                || claims(problem).stream().noneMatch(this::isChanging))
        .toList();
  }

  private static List<String> claims(ProblemJson problem) {
    return List.of(problem.where().split(", ", -1));
  }

  /** Whether a run is moving or restoring the volume of {@code name}, or changing its copies. */
  public boolean isChanging(String name) {
    return runs.stream()
        .anyMatch(run ->
            run.state() == RunState.RUNNING
                && run.request().kind() != RunKind.VOLUME_BACKUP
                && run.request().changedClaim().equals(Optional.of(name)));
  }

  public boolean hasCopies() {
    return volumes().stream().anyMatch(one -> !one.copyDetails().isEmpty());
  }

  /** Whether the claim has a transfer that no run continues. */
  public boolean isUnfinished() {
    return volumes().stream()
        .anyMatch(one -> !one.transfer().isEmpty() && !isChanging(one.claim()));
  }

  /** Whether an undo has data to return to. */
  public boolean hasKeptCopy() {
    return volumes().stream()
        .flatMap(one -> one.copyDetails().stream())
        .anyMatch(copy -> copy.kind().equals(Copy.Kind.KEPT.word()));
  }
}
