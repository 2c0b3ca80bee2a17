package dev.mainstay.operations.run;

import dev.mainstay.model.ErrorCode;

/** Error codes of approving and resuming runs. */
public enum RunError implements ErrorCode {
  PLAN_CHANGED,
  CERTIFICATE_CHANGED,
  RUN_NOT_FOUND,
  RUN_NOT_RESUMABLE,
  RUN_STILL_ACTIVE,
  REPAIRS_DO_NOT_HOLD
}
