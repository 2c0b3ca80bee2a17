package dev.mainstay.operations.run;

import dev.mainstay.model.ErrorCode;

/** Error codes of approving and resuming runs. */
public enum RunError implements ErrorCode {
  PLAN_CHANGED,
  /** A certificate or key changed during a run that was not supposed to change it. */
  CERTIFICATE_CHANGED,
  RUN_NOT_FOUND,
  RUN_NOT_RESUMABLE,
  RUN_STILL_ACTIVE,
  REPAIRS_DO_NOT_HOLD
}
