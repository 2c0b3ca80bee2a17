package dev.mainstay.model;

import java.util.Optional;

/**
 * How artifacts are delivered to hosts.
 *
 * @param mirror the URL of a directory with an exported bundle, without a trailing slash; it may
 *     contain a password
 * @param upstream where the control machine downloads the artifacts
 */
public record DeliverySpec(Mode mode, Optional<String> mirror, UpstreamSpec upstream) {
  public static final DeliverySpec DEFAULT =
      new DeliverySpec(Mode.AUTO, Optional.empty(), UpstreamSpec.DEFAULT);

  /** The values of {@code delivery}. */
  public enum Mode implements Worded {
    /**
     * From the mirror where that works; else relayed over a slow line and pushed over a fast one.
     */
    AUTO,
    /** From the control machine to each host. */
    PUSH,
    /** From the control machine to one host, and from there to the others. */
    RELAY,
    /** From the mirror alone. */
    PULL,
    /** From upstream or its mirrors where that works, and otherwise relayed or pushed. */
    UPSTREAM
  }

  /** The mirror, unless the mode leaves it aside. */
  public Optional<String> mirrorInUse() {
    return mirror.filter(_ -> mode == Mode.AUTO || mode == Mode.PULL);
  }
}
