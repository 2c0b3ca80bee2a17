package dev.mainstay.cluster.upkeep;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.facts.HostReport;
import dev.mainstay.model.CertificateSpec;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a node reports about the work that it does by itself.
 *
 * @param renewal empty if automatic renewal has not run since the node booted
 * @param conflicts what the node has stopped repairing: {@code hosts} or {@code proxy}
 */
public record UpkeepReport(Optional<RenewalRun> renewal, List<String> conflicts) {
  public static final UpkeepReport NONE = new UpkeepReport(Optional.empty(), List.of());

  private static final Pattern RUN = Pattern.compile("(-?\\d{1,12}) (ok|waiting|failed) ?(.*)");

  /** The timer runs every minute, and stops a task after ten. */
  private static final Duration OVERDUE = Duration.ofHours(1);

  public UpkeepReport {
    conflicts = List.copyOf(conflicts);
  }

  /** Reads the lines of {@code report_upkeep}. */
  public static UpkeepReport of(HostReport report) {
    return new UpkeepReport(
        report
            .first("renewal")
            .map(RUN::matcher)
            .filter(Matcher::matches)
            .map(run ->
                new RenewalRun(
                    age(run.group(1)),
                    RenewalRun.Result.valueOf(run.group(2).toUpperCase(Locale.ROOT)),
                    run.group(3).strip(),
                    report.first("renewed").map(UpkeepReport::age))),
        report.all("repair-conflict").stream()
            .filter(List.of("hosts", "proxy")::contains)
            .toList());
  }

  private static Duration age(String seconds) {
    return Duration.ofSeconds(Math.max(0, Long.parseLong(seconds)));
  }

  /** The last run, unless the cluster file has turned automatic renewal off. */
  public Optional<RenewalRun> renewal(ClusterSpec spec) {
    return renewal.filter(_ -> spec.certificates().renewal() == CertificateSpec.Renewal.AUTOMATIC);
  }

  /** The problems of the node called {@code where}; may be empty. */
  public List<Problem> problems(ClusterSpec spec, String where) {
    return Stream.concat(
            renewal(spec).flatMap(UpkeepReport::trouble).stream()
                .map(what ->
                    Problem.warning(
                        UpkeepError.AUTOMATIC_RENEWAL_FAILING,
                        where,
                        what,
                        Message.of(
                            "Run `journalctl -u mainstay-renewal` on this node for details. To"
                                + " renew the certificates now, run %s.",
                            mainstay("certs renew")))),
            conflicts.stream().map(what -> conflict(where, what)))
        .toList();
  }

  private static Optional<String> trouble(RenewalRun run) {
    if (run.age().compareTo(OVERDUE) > 0) {
      return Optional.of(
          "automatic certificate renewal has not run for "
              + GoDuration.text(Duration.ofHours(run.age().toHours())));
    }
    return switch (run.result()) {
      case OK -> Optional.empty();
      case WAITING -> Optional.of("automatic certificate renewal is waiting: " + run.message());
      case FAILED -> Optional.of("automatic certificate renewal failed: " + run.message());
    };
  }

  private static Problem conflict(String where, String what) {
    return Problem.error(
        UpkeepError.SELF_REPAIR_CONFLICT,
        where,
        (what.equals("hosts")
                ? "another program keeps rewriting /etc/hosts"
                : "something keeps stopping the local proxy")
            + "; the node stopped repairing it after three repairs in ten minutes",
        Message.of(
            "Find the cause, such as a configuration management tool. To see when the repairs"
                + " happened, run `journalctl -u mainstay-repair` on this node. After you fix the"
                + " cause, run %s.",
            mainstay("apply")));
  }
}
