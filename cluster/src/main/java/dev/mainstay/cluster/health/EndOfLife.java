package dev.mainstay.cluster.health;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Optional;

/** Warns about a Kubernetes minor version that no longer receives security fixes. */
public final class EndOfLife {
  /** From https://kubernetes.io/releases/. Every supported minor version needs an entry. */
  private static final Map<Integer, LocalDate> DATES =
      Map.of(
          34, LocalDate.of(2026, 10, 27),
          35, LocalDate.of(2027, 2, 28),
          36, LocalDate.of(2027, 6, 28),
          37, LocalDate.of(2027, 10, 28));

  private EndOfLife() {}

  /** Empty up to and including the last day of support, in UTC. */
  public static Optional<Problem> warning(KubernetesVersion version, Instant now) {
    LocalDate today = LocalDate.ofInstant(now, ZoneOffset.UTC);
    return Optional.ofNullable(DATES.get(version.minor()))
        .filter(today::isAfter)
        .map(end ->
            Problem.warning(
                StatusError.KUBERNETES_END_OF_LIFE,
                "kubernetes",
                ("Kubernetes 1.%d is out of support: it reached its end of life on %s and no"
                        + " longer receives security fixes")
                    .formatted(version.minor(), end),
                advice(today)));
  }

  private static Message advice(LocalDate today) {
    return DATES.entrySet().stream()
        .filter(minor -> !today.isAfter(minor.getValue()))
        .map(Map.Entry::getKey)
        .min(Integer::compare)
        .map(minor ->
            Message.of(
                "Set `kubernetes` to 1.%s or later in the cluster file and run %s.",
                minor, mainstay("apply")))
        .orElse(Message.of("Install a newer release of Mainstay, then upgrade Kubernetes."));
  }
}
