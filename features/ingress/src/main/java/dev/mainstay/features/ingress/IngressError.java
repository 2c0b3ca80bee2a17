package dev.mainstay.features.ingress;

import dev.mainstay.model.ErrorCode;

/** Error codes for the public addresses and the certificates of the ingress. */
public enum IngressError implements ErrorCode {
  DNS_RECORD_MISSING,
  DNS_RECORD_WRONG,
  HTTPS_CERTIFICATE_FAILING,
  HTTPS_CERTIFICATE_KEPT,
  HTTPS_CERTIFICATE_PENDING,
  HTTPS_EMAIL_REJECTED,
  HTTPS_NOT_CHECKED,
  HTTPS_REDIRECT_BEGINS,
  INGRESS_PORT_TAKEN,
  INGRESS_TARGET_UNHEALTHY,
  LOAD_BALANCER_UNKNOWN,
  PUBLIC_ADDRESSES_CHANGE,
  ROUTE_CERTIFICATE_MISSING,
  ROUTE_NOT_ALLOWED,
  ROUTES_COMPETE
}
