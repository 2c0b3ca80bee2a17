package dev.mainstay.controller.acme;

import static java.util.Objects.requireNonNull;

import java.util.List;

/**
 * One domain, as a master has last seen it.
 *
 * @param addresses what it resolves to, sorted
 * @param lookupError why it has no addresses; otherwise empty
 * @param expires when its certificate expires, in seconds since 1970; 0 without one
 * @param keepsOther whether it keeps a certificate that the configured server has not issued
 */
public record DomainState(
    List<String> addresses,
    String lookupError,
    long expires,
    boolean keepsOther,
    Attempts attempts) {
  public DomainState {
    addresses = List.copyOf(addresses);
    requireNonNull(lookupError);
    requireNonNull(attempts);
  }

  DomainState with(Attempts others) {
    return new DomainState(addresses, lookupError, expires, keepsOther, others);
  }
}
