package dev.mainstay.cluster.support;

import dev.mainstay.model.ErrorCode;

/** Error codes for support bundles. */
public enum SupportError implements ErrorCode {
  SUPPORT_SECRET_UNKNOWN
}
