package dev.mainstay.operations.rebuild;

import dev.mainstay.features.servers.ServerPlan;
import dev.mainstay.features.volumes.rebuild.ClaimData;
import dev.mainstay.model.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What a rebuild would restore.
 *
 * @param checked when the check began
 * @param etcd empty if no etcd backup is usable
 * @param servers what a rebuild would order; empty without a provider
 */
public record CheckReport(
    String cluster,
    Instant checked,
    Optional<Etcd> etcd,
    List<ClaimData> claims,
    Optional<ServerPlan.Summary> servers,
    List<Problem> problems) {
  /** The etcd backup. */
  public record Etcd(String name, Instant time) {}

  public boolean passed() {
    return problems.stream().noneMatch(Problem::isError);
  }

  /** The time of the oldest backup of a volume. Later writes to that volume would be lost. */
  public Optional<Instant> oldestVolume() {
    return claims.stream()
        .flatMap(claim -> claim.origin().stream())
        .map(ClaimData.Origin::time)
        .min(Comparator.naturalOrder());
  }

  /** Such as {@code 2 h 5 min}. */
  public static String age(Instant time, Instant now) {
    Duration age = now.isAfter(time) ? Duration.between(time, now) : Duration.ZERO;
    if (age.toDays() > 0) {
      return "%d d %d h".formatted(age.toDays(), age.toHoursPart());
    }
    return age.toHours() > 0
        ? "%d h %d min".formatted(age.toHours(), age.toMinutesPart())
        : "%d min %d s".formatted(age.toMinutes(), age.toSecondsPart());
  }
}
