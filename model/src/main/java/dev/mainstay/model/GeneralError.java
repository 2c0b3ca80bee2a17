package dev.mainstay.model;

/** Error codes that do not belong to one feature. */
public enum GeneralError implements ErrorCode {

  /** The command line has an unknown command or option, or an invalid value. */
  USAGE,
  /** A file on the control machine cannot be read or written. */
  LOCAL_IO,
  /** The user stopped the run. */
  INTERRUPTED,
  /** A bug in Mainstay. */
  INTERNAL_ERROR
}
