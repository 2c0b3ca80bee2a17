package dev.mainstay.features.servers.logins;

import dev.mainstay.model.ErrorCode;

/** Error codes for the access to servers. */
public enum LoginError implements ErrorCode {
  SSH_KEYS_DIFFER,
  SSH_KEY_STILL_ACCEPTED,
  CONTROL_MACHINE_NOT_ALLOWED
}
