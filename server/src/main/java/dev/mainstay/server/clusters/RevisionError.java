package dev.mainstay.server.clusters;

import dev.mainstay.model.ErrorCode;

/** Error codes for the files of a cluster in the server. */
public enum RevisionError implements ErrorCode {
  INVALID_REVISION,
  SECRET_NOT_IMPORTED,
  DELETED_FROM_SERVER,
  PROVIDER_NOT_ALLOWED,
  MIRROR_NOT_ALLOWED,
  NODE_IS_THE_SERVER
}
