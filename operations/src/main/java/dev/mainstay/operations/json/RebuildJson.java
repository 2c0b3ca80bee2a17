package dev.mainstay.operations.json;

import dev.mainstay.features.servers.ServerPlan;
import dev.mainstay.features.volumes.rebuild.ClaimData;
import dev.mainstay.operations.rebuild.CheckReport;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The output of {@code rebuild --check}. A field that does not apply is omitted. */
public record RebuildJson(
    String cluster,
    boolean passed,
    @Nullable BackupEntry etcd,
    List<ClaimEntry> claims,
    @Nullable BigDecimal monthly,
    @Nullable String currency,
    List<ProblemJson> problems) {
  /** A backup. {@code ageSeconds} is the time whose writes a rebuild would lose. */
  public record BackupEntry(String id, String time, long ageSeconds) {}

  /** A claim. {@code from} is the claim whose backup it gets. */
  public record ClaimEntry(
      String claim,
      String action,
      @Nullable String from,
      @Nullable BackupEntry backup,
      @Nullable Long bytes) {}

  public static RebuildJson of(CheckReport report) {
    return new RebuildJson(
        report.cluster(),
        report.passed(),
        report.etcd().map(etcd -> backup(report, etcd.name(), etcd.time())).orElse(null),
        report.claims().stream()
            .map(one ->
                new ClaimEntry(
                    one.claim(),
                    one.fate().word(),
                    one.origin().map(ClaimData.Origin::claim).orElse(null),
                    one.origin()
                        .map(origin -> backup(report, origin.shortId(), origin.time()))
                        .orElse(null),
                    one.origin().map(ClaimData.Origin::bytes).orElse(null)))
            .toList(),
        report.servers().flatMap(ServerPlan.Summary::after).orElse(null),
        report
            .servers()
            .map(ServerPlan.Summary::currency)
            .filter(name -> !name.isEmpty())
            .orElse(null),
        ProblemJson.of(report.problems()));
  }

  private static BackupEntry backup(CheckReport report, String id, Instant time) {
    return new BackupEntry(
        id,
        time.truncatedTo(ChronoUnit.SECONDS).toString(),
        Math.max(0, Duration.between(time, report.checked()).toSeconds()));
  }
}
