package dev.mainstay.cluster.status;

import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Problem;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Optional;

/** Warns about a Kubernetes minor version that no longer receives security fixes. */
final class EndOfLife {
  /** From https://kubernetes.io/releases/. Every supported minor version needs an entry. */
  private static final Map<Integer, LocalDate> DATES =
      Map.of(
          34, LocalDate.of(2026, 10, 27),
          35, LocalDate.of(2027, 2, 28),
          36, LocalDate.of(2027, 6, 28),
          37, LocalDate.of(2027, 10, 28));

  private EndOfLife() {}

  /** Empty up to and including the last day of support, in UTC. */
  static Optional<Problem> warning(KubernetesVersion version, Instant now) {
    LocalDate today = LocalDate.ofInstant(now, ZoneOffset.UTC);
    return Optional.ofNullable(DATES.get(version.minor()))
        .filter(today::isAfter)
        .map(end ->
            Problem.warning(
                "kubernetes",
                ("Kubernetes 1.%d is out of support: it reached its end of life on %s and no"
                        + " longer receives security fixes")
                    .formatted(version.minor(), end),
                advice(today)));
  }

  private static String advice(LocalDate today) {
    return DATES.entrySet().stream()
        .filter(minor -> !today.isAfter(minor.getValue()))
        .map(Map.Entry::getKey)
        .min(Integer::compare)
        .map(
            "set kubernetes to 1.%d or later in the cluster file and run mainstay apply"::formatted)
        .orElse("install a newer Mainstay, then upgrade Kubernetes");
  }
}
