package dev.mainstay.cluster.ingress;

import dev.mainstay.model.ErrorCode;

/** Error codes for the public addresses and the certificates of the ingress. */
public enum IngressError implements ErrorCode {
  DNS_RECORD_MISSING,
  DNS_RECORD_WRONG,
  HTTPS_CERTIFICATE_FAILING,
  HTTPS_CERTIFICATE_PENDING,
  HTTPS_NOT_CHECKED,
  INGRESS_TARGET_UNHEALTHY,
  LOAD_BALANCER_UNKNOWN,
  PUBLIC_ADDRESSES_CHANGE
}
