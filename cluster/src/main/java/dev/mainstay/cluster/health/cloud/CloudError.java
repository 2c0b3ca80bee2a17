package dev.mainstay.cluster.health.cloud;

import dev.mainstay.model.ErrorCode;

/** Error codes for clusters with a cloud provider. */
public enum CloudError implements ErrorCode {
  CLOUD_CONTROLLER_MISSING,
  NODE_UNINITIALIZED,
  PROVIDER_ID_IMMUTABLE
}
