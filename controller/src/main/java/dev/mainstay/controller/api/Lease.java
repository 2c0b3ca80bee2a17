package dev.mainstay.controller.api;

/** The Lease that a kubelet renews every ten seconds. */
public record Lease(Metadata metadata, Spec spec) {
  /** The time is by the node's clock, so it is only compared for equality. */
  public record Spec(String renewTime) {}
}
