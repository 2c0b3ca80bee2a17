package dev.mainstay.cli;

import dev.mainstay.model.ErrorCode;

/** The error code of problems that tests make up. */
public enum Example implements ErrorCode {
  EXAMPLE
}
