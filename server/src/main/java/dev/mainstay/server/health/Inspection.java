package dev.mainstay.server.health;

import dev.mainstay.operations.json.CertificatesJson;
import dev.mainstay.operations.json.PlanJson;
import dev.mainstay.server.runs.Backups;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The result of the last slower check. It is a stored format.
 *
 * @param drift what an apply of the current revision would do; empty if that is unknown
 * @param errors what could not be inspected
 */
public record Inspection(
    Instant at,
    Optional<PlanJson> drift,
    List<CertificatesJson.Item> certificates,
    List<Backups.StoredBackup> backups,
    List<String> errors) {
  static Inspection withoutResults(Instant at, List<String> errors) {
    return new Inspection(at, Optional.empty(), List.of(), List.of(), errors);
  }

  Inspection including(List<Backups.StoredBackup> more) {
    return new Inspection(
        at,
        drift,
        certificates,
        Stream.concat(backups.stream(), more.stream())
            .distinct()
            .sorted(Comparator.comparing(Backups.StoredBackup::takenAt).reversed())
            .toList(),
        errors);
  }
}
