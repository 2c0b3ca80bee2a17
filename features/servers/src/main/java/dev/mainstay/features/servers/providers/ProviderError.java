package dev.mainstay.features.servers.providers;

import dev.mainstay.model.ErrorCode;

/** Error codes of providers. */
public enum ProviderError implements ErrorCode {
  PRIMARY_IP_UNUSABLE,
  PROVIDER_SETTING_INVALID,
  /** The request may or may not have had its effect. */
  PROVIDER_UNAVAILABLE,
  PROVIDER_REFUSED,
  SERVER_SOLD_OUT,
  SERVER_NAME_TAKEN
}
