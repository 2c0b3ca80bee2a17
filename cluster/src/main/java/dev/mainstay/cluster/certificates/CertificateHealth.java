package dev.mainstay.cluster.certificates;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.facts.HostProblems;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/** Finds expired, expiring and damaged certificates on a host. A pure function. */
public final class CertificateHealth {
  private static final Duration AUTHORITY_SPAN = Duration.ofDays(365);

  /** What to do about a CA that expires. */
  static final Message AUTHORITY =
      Message.of(
          "Run %s before the CA expires. If the CA has already expired, follow"
              + " https://kubernetes.io/docs/tasks/tls/manual-rotation-of-ca-certificates/"
              + " instead.",
          mainstay("certs rotate-ca"));

  private static final Message RENEW = Message.of("Run %s.", mainstay("certs renew"));

  /** What to do about an unfinished CA rotation. */
  public static final Message FINISH_ROTATION =
      Message.of(
          "Finish the rotation with %s, or roll it back with %s.",
          mainstay("certs rotate-ca"), mainstay("certs rotate-ca --roll-back"));

  private CertificateHealth() {}

  /** How a certificate stands. */
  static CertificateList.State state(String file, Certificate certificate, Instant now) {
    if (certificate.hasEnded(now)) {
      return CertificateList.State.ENDED;
    }
    boolean due =
        certificate.authority()
            ? endsWithinAYear(certificate, now)
            : rotates(file)
                ? DueDate.isOverdueOfKubelet(certificate, now)
                : DueDate.RULE.isDue(certificate, now);
    return due ? CertificateList.State.DUE : CertificateList.State.VALID;
  }

  /** Whether kubelet renews the certificate in {@code file} itself. */
  private static boolean rotates(String file) {
    return file.startsWith("/var/lib/kubelet/pki/") && file.endsWith("-current.pem");
  }

  /** An authority that lives for less than a year is not told of all its life. */
  private static boolean endsWithinAYear(Certificate authority, Instant now) {
    Duration third = authority.life().dividedBy(3);
    Duration span = third.compareTo(AUTHORITY_SPAN) < 0 ? third : AUTHORITY_SPAN;
    return authority.left(now).compareTo(span) < 0;
  }

  /**
   * The problems of one host, at most one of a kind.
   *
   * @param where the host's node
   */
  public static List<Problem> problems(String where, HostCertificates host, Instant now) {
    List<Problem> problems = new ArrayList<>();
    HostProblems report = new HostProblems(where, problems);
    if (!host.damage().files().isEmpty()) {
      report.error(
          CertificateError.CERTIFICATE_FILE_DAMAGED, host.damage().describe(_ -> true), RENEW);
    } else if (!host.keys().staleComponents().isEmpty()) {
      report.error(
          CertificateError.CERTIFICATE_FILE_DAMAGED,
          "files in /etc/kubernetes/pki were replaced, and these components cannot see the new ones"
              + " until they restart: "
              + String.join(", ", new TreeSet<>(host.keys().staleComponents())),
          RENEW);
    }
    leaf(where, host, now).ifPresent(problems::add);
    authority(where, host, now).ifPresent(problems::add);
    host.outdated().stream()
        .sorted()
        .forEach(component ->
            report.warning(
                CertificateError.CERTIFICATE_NOT_LOADED,
                component + " is still using an older certificate than the one on disk",
                RENEW));
    for (int port : HostCertificates.PORTS) {
      Certificate served = host.served().get(port);
      Optional<String> file = host.fileOf(port).filter(its -> !host.serves(port, its));
      if (served != null && file.isPresent()) {
        report.warning(
            CertificateError.CERTIFICATE_NOT_LOADED,
            "port %d presents a certificate (expires %s) that differs from the one in %s"
                .formatted(port, served.notAfter(), file.get()),
            "The new certificate is normally loaded within seconds. If it is not, restart %s on this node."
                .formatted(
                    port == 6443 ? "kube-apiserver" : port == 10250 ? "the kubelet" : "etcd"));
      }
    }
    return problems;
  }

  private static Optional<Problem> leaf(String where, HostCertificates host, Instant now) {
    return host.onDisk().entrySet().stream()
        .filter(entry -> !entry.getValue().authority())
        .filter(
            entry -> state(entry.getKey(), entry.getValue(), now) != CertificateList.State.VALID)
        .min(
            Comparator.<Map.Entry<String, Certificate>, Instant>comparing(
                    entry -> entry.getValue().notAfter())
                .thenComparing(Map.Entry::getKey))
        .map(first -> {
          Instant end = first.getValue().notAfter();
          Message advice =
              first.getKey().endsWith("/kubelet-server-current.pem")
                  ? Message.of(
                      "Run %s to approve the kubelet's request for a new certificate.",
                      mainstay("apply"))
                  : RENEW;
          return first.getValue().hasEnded(now)
              ? Problem.error(
                  CertificateError.CERTIFICATE_EXPIRED,
                  where,
                  "the certificate %s expired at %s".formatted(first.getKey(), end),
                  advice)
              : Problem.warning(
                  CertificateError.CERTIFICATE_EXPIRING,
                  where,
                  "the certificate %s expires at %s".formatted(first.getKey(), end),
                  advice);
        });
  }

  private static Optional<Problem> authority(String where, HostCertificates host, Instant now) {
    return host.onDisk().entrySet().stream()
        .filter(entry -> entry.getValue().authority())
        .filter(
            entry -> state(entry.getKey(), entry.getValue(), now) != CertificateList.State.VALID)
        .min(Comparator.comparing(entry -> entry.getValue().notAfter()))
        .map(first -> {
          Instant end = first.getValue().notAfter();
          return first.getValue().hasEnded(now)
              ? Problem.error(
                  CertificateError.CA_EXPIRED,
                  where,
                  "the CA certificate %s expired at %s".formatted(first.getKey(), end),
                  AUTHORITY)
              : Problem.warning(
                  CertificateError.CA_EXPIRING,
                  where,
                  "the CA certificate %s expires at %s".formatted(first.getKey(), end),
                  AUTHORITY);
        });
  }
}
