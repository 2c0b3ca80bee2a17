package dev.mainstay.controller.api;

import java.util.List;
import java.util.Optional;

/** An EndpointSlice without its addresses and ports. The controller keeps all of them in memory. */
public record EndpointSlice(Metadata metadata, String addressType, List<Endpoint> endpoints) {
  /** One backend of a Service. */
  public record Endpoint(Conditions conditions, String nodeName, Optional<Target> targetRef) {
    public Endpoint {
      nodeName = nodeName.intern();
    }
  }

  /** A terminating pod can be serving without being ready. */
  public record Conditions(boolean ready, boolean serving) {}

  /** The pod of an endpoint. */
  public record Target(String name, String uid) {}

  /** Is equal for the slices of one Service and IP family. */
  public String service() {
    return metadata.namespace()
        + " "
        + metadata.label("kubernetes.io/service-name")
        + " "
        + addressType;
  }

  public boolean isHeadless() {
    return metadata.labels().containsKey("service.kubernetes.io/headless");
  }
}
