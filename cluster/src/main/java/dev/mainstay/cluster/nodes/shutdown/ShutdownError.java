package dev.mainstay.cluster.nodes.shutdown;

import dev.mainstay.model.ErrorCode;

/** Error codes for graceful node shutdown. */
public enum ShutdownError implements ErrorCode {
  FENCING_WITHOUT_GRACEFUL_SHUTDOWN,
  LOGIND_UNAVAILABLE,
  SHUTDOWN_INHIBITOR_MISSING
}
