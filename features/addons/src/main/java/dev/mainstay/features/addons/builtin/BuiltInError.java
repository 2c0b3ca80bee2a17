package dev.mainstay.features.addons.builtin;

import dev.mainstay.model.ErrorCode;

/** Error codes for the built-in add-ons. */
public enum BuiltInError implements ErrorCode {
  KUBELET_CERTIFICATES_REQUIRED
}
