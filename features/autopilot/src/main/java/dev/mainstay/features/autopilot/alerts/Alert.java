package dev.mainstay.features.autopilot.alerts;

import dev.mainstay.cluster.causes.Outage;
import dev.mainstay.cluster.certificates.CertificateError;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.logs.SecretPatterns;
import dev.mainstay.cluster.remote.Excerpt;
import dev.mainstay.model.ErrorCode;
import dev.mainstay.model.Problem;
import java.util.Optional;
import java.util.Set;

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

  /** One node can have several of these problems, which differ only in their text. */
  private static final Set<ErrorCode> SEVERAL =
      Set.of(
          StatusError.COMPONENT_DOWN,
          StatusError.COMPONENT_UNHEALTHY,
          StatusError.NODE_UNDER_PRESSURE,
          StatusError.UNIT_NOT_RUNNING);

  static Alert of(Problem problem, Optional<Outage> outage, boolean isError, String event) {
    String code = problem.code().id();
    String firstLine = problem.what().lines().findFirst().orElse("");
    String what =
        outage.map(found -> found.component().word() + " " + found.reason()).orElse(firstLine);
    return new Alert(
        String.join(
            " ",
            // A certificate that has expired is still the same problem.
            code.replace("-expired", "-expiring"),
            problem.where(),
            SEVERAL.contains(problem.code()) ? firstLine.replaceAll("\\d+", "") : ""),
        problem.where(),
        isError,
        CertificateError.isDue(code) ? "certificate-due" : event,
        Excerpt.of(SecretPatterns.mask(problem.where() + ": " + what), LONGEST_LINE)
            + " ["
            + code
            + "]");
  }
}
