package dev.mainstay.model;

import java.util.Optional;

/**
 * An additional container runtime, which is already installed on the host.
 *
 * @param type the name of its containerd shim
 * @param binary the OCI runtime that the shim runs; empty for the shim's default
 */
public record RuntimeSpec(String type, Optional<String> binary) {
  public static final String RUNC_SHIM = "io.containerd.runc.v2";

  /** Followed by the name of a runtime, this is the label of the nodes that have that runtime. */
  public static final String LABEL_PREFIX = "runtime.mainstay.dev/";
}
