package dev.mainstay.cluster.logs;

import dev.mainstay.model.ErrorCode;

/** Error codes for reading logs. */
public enum LogError implements ErrorCode {
  LOG_UNREADABLE
}
