package dev.mainstay.cluster.encryption;

import dev.mainstay.model.ErrorCode;

/** Error codes for the encryption of Secrets. */
public enum SecretsError implements ErrorCode {
  ENCRYPTION_CONFIGURATION_CONFLICT,
  /** A change of the encryption has not finished. All Secrets are readable. */
  ENCRYPTION_INCOMPLETE,
  ENCRYPTION_KEY_MISSING,
  ENCRYPTION_KEYS_DIFFER,
  KEY_ROTATION_REFUSED
}
