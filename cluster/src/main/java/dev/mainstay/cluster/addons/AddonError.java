package dev.mainstay.cluster.addons;

import dev.mainstay.model.ErrorCode;

/** Error codes for add-ons. */
public enum AddonError implements ErrorCode {
  COREDNS_NOT_MANAGED,
  COREFILE_UNSUPPORTED,
  MANUAL_EDITS_OVERWRITTEN,
  MANUAL_EDITS_UNCHECKED,
  NETWORK_MANIFEST_UNREADABLE
}
