package dev.mainstay.cluster.access;

import dev.mainstay.model.ErrorCode;

/** Error codes for kubeconfigs and client credentials. */
public enum AccessError implements ErrorCode {
  ADMIN_CONF_UNAVAILABLE,
  API_ENDPOINT_UNREACHABLE,
  CONTEXT_SWITCH_SHADOWED,
  CREDENTIALS_INVALID,
  IDENTITY_INVALID,
  IDENTITY_RESERVED,
  KUBECONFIG_INVALID,
  KUBECONFIG_LOCKED,
  /** The kubeconfig has an entry with this name that Mainstay did not create. */
  KUBECONFIG_NAME_TAKEN,
  /** An entry belongs to a cluster with the same name but another CA. */
  KUBECONFIG_OTHER_CLUSTER,
  KUBECONFIG_PATH_UNEXPANDED,
  LOCAL_PORT_UNAVAILABLE,
  SIGNER_RESPONSE_INVALID,
  SIGNING_FAILED,
  VALIDITY_OUT_OF_RANGE
}
