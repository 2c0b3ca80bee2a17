package dev.mainstay.cluster.certificates;

import dev.mainstay.model.ErrorCode;

/** Error codes for certificates and their renewal. */
public enum CertificateError implements ErrorCode {
  CA_EXPIRED,
  CA_EXPIRING,
  CA_FILE_LOST,
  CA_KEY_MISSING,
  CA_ROTATION_UNFINISHED,
  CERTIFICATE_EXPIRED,
  CERTIFICATE_EXPIRING,
  /** A certificate, key or kubeconfig is missing, empty or truncated. */
  CERTIFICATE_FILE_DAMAGED,
  CERTIFICATE_NOT_LOADED,
  MASTER_KEYS_DIFFER,
  /** Certificates cannot be renewed, usually because the CA has expired or has no key. */
  RENEWAL_NOT_POSSIBLE,
  RENEWAL_QUORUM_AT_RISK,

  SERVING_CERTIFICATE_MISSING,
  SERVING_REQUEST_SUSPICIOUS;

  /** Whether {@code id} is the code of a certificate that is due for renewal. */
  public static boolean isDue(String id) {
    return id.equals(CERTIFICATE_EXPIRING.id()) || id.equals(CERTIFICATE_EXPIRED.id());
  }
}
