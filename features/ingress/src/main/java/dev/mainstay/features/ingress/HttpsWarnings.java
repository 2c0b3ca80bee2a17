package dev.mainstay.features.ingress;

import dev.mainstay.model.IngressSpec.Https;
import dev.mainstay.model.Problem;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The warnings about the key {@code https} itself. All methods are pure. */
final class HttpsWarnings {
  /** Let's Encrypt needs a public top-level domain, and rejects the three domains for examples. */
  private static final Pattern REJECTED_CONTACT =
      Pattern.compile(
          "(?i).*@(example[.](com|net|org)|[^.]*|.*[.](example|internal|invalid|local|localhost|test))");

  private HttpsWarnings() {}

  static Optional<Problem> contact(Https https) {
    return Optional.of(
            Problem.warning(
                IngressError.HTTPS_EMAIL_REJECTED,
                "addons.ingress.https.email",
                "Let's Encrypt rejects the contact "
                    + https.email()
                    + ", so it issues no certificate",
                "Set an address at a domain of your own."))
        .filter(_ ->
            https.server().getHost().endsWith(".letsencrypt.org")
                && REJECTED_CONTACT.matcher(https.email()).matches());
  }

  /** For a cluster that redirects nothing yet. A user may not expect it for unchanged domains. */
  static Optional<Problem> firstRedirect(Https before, Https after) {
    List<String> domains =
        after.redirected().stream().filter(before.redirected()::contains).toList();
    return Optional.of(
            Problem.warning(
                IngressError.HTTPS_REDIRECT_BEGINS,
                "addons.ingress.https",
                "after this plan, HTTP is redirected to HTTPS for " + String.join(", ", domains),
                "If a client or a CDN must reach a domain with plain HTTP, first change its entry"
                    + " to `{name: DOMAIN, redirect: false}`."))
        .filter(_ -> !domains.isEmpty());
  }
}
