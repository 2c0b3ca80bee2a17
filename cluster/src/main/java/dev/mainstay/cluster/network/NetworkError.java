package dev.mainstay.cluster.network;

import dev.mainstay.model.ErrorCode;

/** Error codes for the pod network and DNS. */
public enum NetworkError implements ErrorCode {
  COREFILE_UNSUPPORTED,
  DNS_SCALED_TO_ZERO,
  NETWORK_MANIFEST_UNREADABLE
}
