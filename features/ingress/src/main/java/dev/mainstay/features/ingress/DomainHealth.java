package dev.mainstay.features.ingress;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.controller.acme.AcmeState;
import dev.mainstay.controller.acme.Attempts;
import dev.mainstay.controller.acme.DomainState;
import dev.mainstay.model.IngressSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reports the DNS records and the certificates, as the agent on the masters has seen them. It is
 * pure.
 *
 * @param expected the public addresses; empty if they are not known
 */
record DomainHealth(IngressSpec.Https https, List<String> expected, AcmeState state, Instant now) {
  private static final Duration STALE = Duration.ofMinutes(15);

  List<Problem> problems() {
    List<Problem> problems = new ArrayList<>();
    Instant checked = Instant.ofEpochSecond(state.checked());
    if (checked.plus(STALE).isBefore(now)
        || !state.domains().keySet().containsAll(https.domains())) {
      problems.add(
          Problem.warning(
              IngressError.HTTPS_NOT_CHECKED,
              "addons.ingress.https",
              checked.plus(STALE).isBefore(now) && state.checked() != 0
                  ? "no master has checked the certificates since " + checked
                  : "the masters have not checked all domains yet",
              Message.of(
                  "Each master does that every two minutes after an apply. If this warning stays,"
                      + " run %s.",
                  mainstay("logs MASTER mainstay"))));
    }
    for (String name : https.domains()) {
      DomainState domain = state.domains().get(name);
      if (domain != null) {
        record(name, domain).ifPresent(problems::add);
        certificate(name, domain).ifPresent(problems::add);
      }
    }
    return problems;
  }

  /** A whole IP family may be left out. */
  private Optional<Problem> record(String name, DomainState domain) {
    String wanted =
        expected.isEmpty() ? "the public address of the ingress" : String.join(", ", expected);
    if (domain.addresses().isEmpty()) {
      return Optional.of(
          Problem.warning(
              IngressError.DNS_RECORD_MISSING,
              name,
              "does not resolve on the masters: " + domain.lookupError(),
              "Create DNS records for "
                  + wanted
                  + ". If they exist, check the nameservers of the masters. A master that cannot"
                  + " reach the nameservers of the domain may see a new record an hour late."));
    }
    List<String> found = domain.addresses().stream().map(PublicAddresses::canonical).toList();
    List<String> foreign = found.stream().filter(address -> !expected.contains(address)).toList();
    List<String> missing =
        expected.stream()
            .filter(address ->
                !found.contains(address)
                    && found.stream()
                        .anyMatch(other -> other.contains(":") == address.contains(":")))
            .toList();
    if (expected.isEmpty() || (foreign.isEmpty() && missing.isEmpty())) {
      return Optional.empty();
    }
    return Optional.of(
        Problem.warning(
            IngressError.DNS_RECORD_WRONG,
            name,
            foreign.isEmpty()
                ? "has no DNS record for " + String.join(", ", missing)
                : "resolves to "
                    + String.join(", ", foreign)
                    + ", where the ingress does not listen",
            "Change its DNS records to " + wanted + "."));
  }

  private Optional<Problem> certificate(String name, DomainState domain) {
    Attempts attempts = domain.attempts();
    Instant expires = Instant.ofEpochSecond(domain.expires());
    if (domain.keepsOther()) {
      return Optional.of(
          Problem.warning(
              IngressError.HTTPS_CERTIFICATE_KEPT,
              name,
              "keeps a certificate that "
                  + https.server().getHost()
                  + " has not issued, and that expires at "
                  + expires,
              "If `server` is a staging server, change it back, because nothing renews this"
                  + " certificate. Any other server replaces it when it is due, or after `kubectl"
                  + " -n traefik annotate secret tls-"
                  + name
                  + " mainstay.dev/acme-server-`."));
    }
    String meanwhile =
        expires.isBefore(now) && https.rulesOf(name).redirects()
            ? " Until then, visitors get a certificate error, unless you set `redirect: false` for"
                + " this domain."
            : "";
    if (attempts.error().isEmpty()) {
      return Optional.of(
              Problem.warning(
                  IngressError.HTTPS_CERTIFICATE_PENDING,
                  name,
                  "has no valid certificate yet",
                  "A master is ordering one. Check again in a few minutes." + meanwhile))
          .filter(_ -> expires.isBefore(now));
    }
    String subject =
        domain.expires() == 0
            ? "has no certificate"
            : "its certificate %s at %s, and was not renewed"
                .formatted(expires.isBefore(now) ? "expired" : "expires", expires);
    return Optional.of(
        Problem.warning(
            IngressError.HTTPS_CERTIFICATE_FAILING,
            name,
            subject + ": " + attempts.error(),
            "Fix the cause. The masters try again at %s%s.%s"
                .formatted(
                    Instant.ofEpochSecond(attempts.next()),
                    attempts.awaitsRoute()
                        ? ", or as soon as the name reaches the cluster on port 80"
                        : "",
                    meanwhile)));
  }
}
