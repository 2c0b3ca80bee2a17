package dev.mainstay.controller.acme;

import dev.mainstay.controller.http.Tls;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;

/** The validity of a certificate, in seconds since 1970. */
record IssuedCertificate(long notBefore, long notAfter) {
  /** Empty unless {@code pem} begins with a certificate. */
  static Optional<IssuedCertificate> of(byte[] pem) {
    try {
      X509Certificate certificate = Tls.certificate(pem);
      return Optional.of(
          new IssuedCertificate(
              certificate.getNotBefore().toInstant().getEpochSecond(),
              certificate.getNotAfter().toInstant().getEpochSecond()));
    } catch (CertificateException invalid) {
      return Optional.empty();
    }
  }

  /** Let's Encrypt recommends a renewal when a third of the validity is left. */
  boolean isDue(long now) {
    return now >= notAfter - (notAfter - notBefore) / 3;
  }
}
