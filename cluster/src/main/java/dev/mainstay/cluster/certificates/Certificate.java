package dev.mainstay.cluster.certificates;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.controller.http.Tls;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The fields of an X.509 certificate that Mainstay uses.
 *
 * @param subject as RFC 2253 writes it: {@code O=system:nodes,CN=system:node:m1.demo.internal}
 * @param names the subject's alternative names, sorted: {@code DNS:localhost}, {@code IP:127.0.0.1}
 * @param usages the bits of its key usage, then the object identifiers of its extended usages
 * @param authority whether it is a CA certificate
 * @param sha256 the digest of the whole certificate, in hexadecimal
 */
public record Certificate(
    String subject,
    String issuer,
    List<String> names,
    List<String> usages,
    Instant notBefore,
    Instant notAfter,
    boolean authority,
    String sha256) {
  private static final int DNS = 2;
  private static final int IP = 7;

  public Certificate {
    names = List.copyOf(names);
    usages = List.copyOf(usages);
  }

  /** Reads a certificate in DER, or the first one in PEM; empty where it is neither. */
  static Optional<Certificate> parse(byte[] bytes) {
    try {
      X509Certificate x509 = Tls.certificate(bytes);
      return Optional.of(
          new Certificate(
              x509.getSubjectX500Principal().getName(),
              x509.getIssuerX500Principal().getName(),
              names(x509),
              usages(x509),
              x509.getNotBefore().toInstant(),
              x509.getNotAfter().toInstant(),
              x509.getBasicConstraints() >= 0,
              HostFile.sha256(x509.getEncoded())));
    } catch (CertificateException torn) {
      return Optional.empty();
    }
  }

  /** As {@link #parse}, of base64. */
  public static Optional<Certificate> decode(String base64) {
    try {
      return parse(Base64.getDecoder().decode(base64.getBytes(StandardCharsets.US_ASCII)));
    } catch (IllegalArgumentException torn) {
      return Optional.empty();
    }
  }

  /**
   * Identifies a CA by its subject and its public key, which both stay when somebody extends its
   * certificate.
   */
  static Optional<String> identity(String base64) {
    try {
      X509Certificate x509 = Tls.certificate(Base64.getDecoder().decode(base64));
      return Optional.of(
          x509.getSubjectX500Principal().getName()
              + HostFile.sha256(x509.getPublicKey().getEncoded()));
    } catch (CertificateException | IllegalArgumentException invalid) {
      return Optional.empty();
    }
  }

  private static List<String> names(X509Certificate x509) throws CertificateException {
    List<String> names = new ArrayList<>();
    Collection<List<?>> all = x509.getSubjectAlternativeNames();
    for (List<?> name : all == null ? List.<List<?>>of() : all) {
      int kind = (Integer) name.get(0);
      names.add((kind == DNS ? "DNS:" : kind == IP ? "IP:" : kind + ":") + name.get(1));
    }
    return names.stream().sorted().toList();
  }

  private static List<String> usages(X509Certificate x509) throws CertificateException {
    List<String> usages = new ArrayList<>();
    boolean[] bits = x509.getKeyUsage();
    for (int bit = 0; bits != null && bit < bits.length; bit++) {
      if (bits[bit]) {
        usages.add(String.valueOf(bit));
      }
    }
    List<String> extended = x509.getExtendedKeyUsage();
    if (extended != null) {
      extended.stream().sorted().forEach(usages::add);
    }
    return usages;
  }

  /** Whether it no longer counts at {@code now}. */
  public boolean hasEnded(Instant now) {
    return !now.isBefore(notAfter);
  }

  /** How long it still counts; negative once it has ended. */
  public Duration left(Instant now) {
    return Duration.between(now, notAfter);
  }

  /** How long it counts in all. */
  Duration life() {
    return Duration.between(notBefore, notAfter);
  }
}
