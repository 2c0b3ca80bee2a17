package dev.mainstay.server.storage;

import dev.mainstay.model.ErrorCode;

/** Error codes for the server's database, key and data directory. */
public enum StorageError implements ErrorCode {
  DATABASE_UNAVAILABLE,
  DATABASE_NOT_EMPTY,
  DATA_DIRECTORY_IN_USE,
  SERVER_KEY_UNUSABLE
}
