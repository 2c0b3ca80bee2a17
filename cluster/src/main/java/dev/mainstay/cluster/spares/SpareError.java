package dev.mainstay.cluster.spares;

import dev.mainstay.model.ErrorCode;

/** Error codes for spares. */
public enum SpareError implements ErrorCode {
  SPARE_ARCHITECTURE_DIFFERS,
  SPARE_IN_USE,
  SPARE_NOT_PREPARED,
  SPARE_UNREACHABLE
}
