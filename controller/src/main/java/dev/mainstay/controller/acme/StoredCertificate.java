package dev.mainstay.controller.acme;

import java.util.regex.Pattern;

/**
 * A certificate in its Secret.
 *
 * @param server the ACME server that has issued it; empty if that is not known
 */
record StoredCertificate(IssuedCertificate certificate, String server) {
  private static final Pattern STAGING =
      Pattern.compile("(?i)[^a-z](staging|test-api|test\\d)[^a-z]");

  /** Whether clients reject the certificates of {@code server}, as far as its URL tells. */
  private static boolean isStaging(String server) {
    return STAGING.matcher(server + "/").find();
  }

  /**
   * Whether to replace it with one from {@code wanted}. Clients may not trust another server, so a
   * certificate that works stays for as long as it can.
   */
  boolean isDue(String wanted, long now) {
    if (server.equals(wanted)) {
      return certificate.isDue(now);
    }
    if (isStaging(server)) {
      return true;
    }
    if (isStaging(wanted)) {
      return now >= certificate.notAfter();
    }
    return server.isEmpty() || certificate.isDue(now);
  }
}
