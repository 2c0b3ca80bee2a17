package dev.mainstay.server.http;

import dev.mainstay.model.ErrorCode;

/** Error codes for a server that cannot start to listen. */
public enum ListenError implements ErrorCode {
  TLS_REQUIRED,
  TLS_FILES_UNUSABLE,
  CANNOT_LISTEN
}
