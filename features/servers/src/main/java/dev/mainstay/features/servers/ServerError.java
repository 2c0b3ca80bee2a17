package dev.mainstay.features.servers;

import dev.mainstay.model.ErrorCode;

/** Error codes for the servers that Mainstay creates. */
public enum ServerError implements ErrorCode {
  NO_PROVIDER,
  SERVERS_UNKNOWN,
  SERVERS_NOT_PROVEN,
  MASTER_SERVERS_LOST,
  DESTROY_UNFINISHED,
  MONTHLY_LIMIT_EXCEEDED,
  SERVER_NOT_READY,
  SERVER_IDENTITY_CHANGED,
  SERVER_IN_USE,
  SERVER_STRAY,
  LOAD_BALANCER_UNUSED,
  SERVER_MISSING,
  SERVER_OUTDATED
}
