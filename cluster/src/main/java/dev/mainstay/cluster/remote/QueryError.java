package dev.mainstay.cluster.remote;

import dev.mainstay.model.ErrorCode;

/** Error codes for read-only queries. */
public enum QueryError implements ErrorCode {
  OBSERVATION_FAILED
}
