package dev.mainstay.model;

import java.util.Optional;

/**
 * The API addresses for people. Nodes never use them.
 *
 * @param external {@code HOST:PORT} of a load balancer or a DNS name
 * @param virtualIp an address that one healthy master holds
 */
public record EndpointSpec(Optional<String> external, Optional<Address> virtualIp) {
  public static final EndpointSpec NONE = new EndpointSpec(Optional.empty(), Optional.empty());
}
