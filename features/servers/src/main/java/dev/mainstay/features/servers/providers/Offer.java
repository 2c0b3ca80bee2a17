package dev.mainstay.features.servers.providers;

import java.math.BigDecimal;
import java.util.Optional;

/**
 * A server type in one location.
 *
 * @param monthly the list price without tax; empty if the provider has none
 * @param isSuggested whether it suits a master of a first cluster
 */
public record Offer(
    String type,
    String location,
    Optional<BigDecimal> monthly,
    String currency,
    boolean isAvailable,
    boolean isSuggested) {}
