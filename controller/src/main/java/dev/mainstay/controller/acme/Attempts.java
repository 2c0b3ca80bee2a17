package dev.mainstay.controller.acme;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides when the ACME server may be asked for the certificate of one domain. Let's Encrypt allows
 * five failed validations an hour: https://letsencrypt.org/docs/rate-limits/.
 *
 * <p>The wait after a failure doubles from 15 minutes to 8 hours. It ends early when a domain that
 * did not reach the cluster begins to do so. A domain that never passes that test is still ordered,
 * because the masters may be unable to reach their own public address.
 *
 * @param failures the number of orders since the last success
 * @param next the earliest time of the next order, in seconds since 1970
 * @param awaitsRoute whether the wait ends as soon as the domain reaches the cluster
 * @param error why there is no new certificate; otherwise empty
 */
public record Attempts(int failures, long next, boolean awaitsRoute, String error) {
  static final Attempts NONE = new Attempts(0, 0, false, "");

  private static final long FIRST_WAIT = Duration.ofMinutes(15).toSeconds();
  private static final long LONGEST_WAIT = Duration.ofHours(8).toSeconds();

  private static final long LONGEST_LIMIT = Duration.ofDays(7).toSeconds();

  /** A later time comes from a master with a wrong clock. */
  private static final long PLAUSIBLE = Duration.ofDays(8).toSeconds();

  private static final Pattern RETRY_AFTER =
      Pattern.compile("(?i)retry after (\\d{4}-\\d\\d-\\d\\d)[ T](\\d\\d:\\d\\d:\\d\\d)");

  public Attempts {
    requireNonNull(error);
  }

  /** Whether it is worth testing the route to the cluster. */
  boolean mayTest(long now) {
    return awaitsRoute || !isWaiting(now);
  }

  /** A new domain gets time for its DNS record, and for Traefik to start. */
  boolean mayOrder(long now, boolean isRouted) {
    return isRouted ? mayTest(now) : !isWaiting(now) && (awaitsRoute || failures > 0);
  }

  private boolean isWaiting(long now) {
    return now < next && next < now + PLAUSIBLE;
  }

  /** Records a failed test of the route, after which no order was placed. */
  Attempts notRouted(long now, String why) {
    return new Attempts(
        failures, awaitsRoute ? next : now + FIRST_WAIT, true, failures == 0 ? why : error);
  }

  /** This is stored before the order, so that a crash counts as a failure. */
  Attempts ordering(long now, boolean isRouted) {
    long wait = Math.min(LONGEST_WAIT, FIRST_WAIT << Math.min(failures, 10));
    String last = error.isEmpty() ? "an order was interrupted" : error;
    return new Attempts(failures + 1, now + wait, !isRouted, failures == 0 ? "" : last);
  }

  Attempts failed(String why) {
    // Other errors may quote any web server.
    return why.startsWith("rateLimited")
        ? new Attempts(
            failures, Math.clamp(retryAfter(why), next, next + LONGEST_LIMIT), false, why)
        : new Attempts(failures, next, awaitsRoute, why);
  }

  private static long retryAfter(String error) {
    Matcher time = RETRY_AFTER.matcher(error);
    try {
      return time.find()
          ? Instant.parse(time.group(1) + "T" + time.group(2) + "Z").getEpochSecond()
          : 0;
    } catch (DateTimeParseException invalid) {
      return 0;
    }
  }
}
