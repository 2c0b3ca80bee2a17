package dev.mainstay.cli.terminal;

import dev.mainstay.model.ErrorCode;

/** Error codes that only the command line reports. */
public enum CliError implements ErrorCode {
  NOT_CONFIRMED,
  /** The cluster file has errors, which are listed with their own codes. */
  INVALID_CLUSTER_FILE,
  CLUSTER_FILE_IGNORED,
  HOST_KEY_CONFLICT_ACCEPTED,

  PLAYGROUND_HOST_IN_USE
}
