package dev.mainstay.features.autopilot.alerts;

import dev.mainstay.cluster.causes.Outage;
import dev.mainstay.cluster.certificates.CertificateError;
import dev.mainstay.cluster.logs.SecretPatterns;
import dev.mainstay.cluster.remote.Excerpt;
import dev.mainstay.model.Problem;
import java.util.Optional;

/**
 * A problem as a webhook gets it.
 *
 * @param key stays the same while the problem lasts, although its text may change
 * @param event one of the console's events
 * @param line has no part of a log
 */
record Alert(String key, String where, boolean isError, String event, String line) {
  static final String DEGRADED = "degraded";
  static final String AUTOPILOT = "autopilot";
  private static final int LONGEST_LINE = 400;

  static Alert of(Problem problem, Optional<Outage> outage, boolean isError, String event) {
    String code = problem.code().id();
    String component = outage.map(found -> found.component().word() + " ").orElse("");
    String what =
        outage
            .map(found -> component + found.reason())
            .orElseGet(() -> problem.what().lines().findFirst().orElse(""));
    return new Alert(
        component + code + " " + problem.where(),
        problem.where(),
        isError,
        CertificateError.isDue(code) ? "certificate-due" : event,
        Excerpt.of(SecretPatterns.mask(problem.where() + ": " + what), LONGEST_LINE)
            + " ["
            + code
            + "]");
  }
}
