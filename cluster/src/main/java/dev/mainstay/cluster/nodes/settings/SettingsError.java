package dev.mainstay.cluster.nodes.settings;

import dev.mainstay.model.ErrorCode;

/** Error codes for kubeadm's add-ons. */
public enum SettingsError implements ErrorCode {
  COREDNS_NOT_MANAGED,
  MANUAL_EDITS_OVERWRITTEN,
  MANUAL_EDITS_UNCHECKED
}
