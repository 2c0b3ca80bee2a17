package dev.mainstay.cluster.etcd.bucket;

import dev.mainstay.model.ErrorCode;

/** Error codes for the backup bucket. */
public enum BucketError implements ErrorCode {
  BUCKET_ACCESS_DENIED,
  BUCKET_SETTINGS_INVALID,
  BUCKET_UNAVAILABLE
}
