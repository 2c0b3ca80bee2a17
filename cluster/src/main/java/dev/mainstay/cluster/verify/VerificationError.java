package dev.mainstay.cluster.verify;

import dev.mainstay.model.ErrorCode;

/** Error codes for tests with new pods. */
public enum VerificationError implements ErrorCode {
  VERIFY_CHECK_FAILED,
  VERIFY_CLEANUP_FAILED,
  NEW_NODE_UNREACHABLE
}
