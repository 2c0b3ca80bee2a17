package dev.mainstay.cluster.hosts.containerd;

import dev.mainstay.model.ErrorCode;

/** Error codes for the settings of containerd. */
public enum ContainerdError implements ErrorCode {
  RUNTIME_BINARY_MISSING
}
