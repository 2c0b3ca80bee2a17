package dev.mainstay.cluster.gate;

import java.util.List;
import java.util.Set;

/**
 * The decision that precedes every removal of a node and every deletion of a server. The {@link
 * LossGate} decides about its data. Pure.
 *
 * <p>Three rules can be checked only while a removal runs, so its steps do that. The drain fails
 * unless the evicted pods are ready elsewhere. The release and the deletion of the server fail if
 * it has data that the plan did not name, or if an unfinished move of a volume needs it.
 *
 * @param isInDoubt whether the inventory of the servers is uncertain
 * @param lacksSuccessors whether a server is still to be created, or a node is still to be set up
 */
public record RemovalGate(Consent consent, boolean isInDoubt, boolean lacksSuccessors) {
  /** Everything except {@link #ALLOWED} keeps the node and its server. */
  public enum Verdict {
    ALLOWED,
    IN_DOUBT,
    /** It needs a review, or its name on the command line. */
    NEEDS_NAME,
    /** It needs a review, or {@code --yes}. */
    NEEDS_YES,
    /** Nobody has accepted the loss of its data. */
    HAS_DATA,
    /** A later plan removes it, after the new nodes have joined. */
    AWAITS_SUCCESSORS
  }

  /**
   * The key {@code autopilot.replace} or {@code autopilot.scale} is the consent, and names no node.
   */
  public static RemovalGate ofAutopilot(boolean isInDoubt) {
    return new RemovalGate(new Consent(Consent.Level.YES, Set.of()), isInDoubt, false);
  }

  public Verdict decide(Removal removal) {
    if (isInDoubt && removal.cause() != Removal.Cause.UNLISTED) {
      return Verdict.IN_DOUBT;
    }
    Verdict verdict = consent.named().contains(removal.node()) ? named(removal) : unnamed(removal);
    return verdict == Verdict.ALLOWED && lacksSuccessors && removal.isServing()
        ? Verdict.AWAITS_SUCCESSORS
        : verdict;
  }

  public boolean allows(Removal removal) {
    return decide(removal) == Verdict.ALLOWED;
  }

  /** The data of {@code removal} whose loss keeps it from leaving. */
  public List<Loss> refusedData(Removal removal) {
    // Whoever changes an image or enables autopilot does not mean to delete a volume.
    boolean isSideEffect =
        !consent.named().contains(removal.node())
            && (removal.cause() == Removal.Cause.REPLACED || removal.cause() == Removal.Cause.DEAD);
    return new LossGate(isSideEffect ? consent.withoutReview() : consent).refused(removal.data());
  }

  private Verdict named(Removal removal) {
    return refusedData(removal).isEmpty() ? Verdict.ALLOWED : Verdict.HAS_DATA;
  }

  private Verdict unnamed(Removal removal) {
    return switch (removal.cause()) {
      case LOST -> Verdict.ALLOWED;
      case UNLISTED, SURPLUS, STRAY ->
          consent.level() == Consent.Level.REVIEWED ? Verdict.ALLOWED : Verdict.NEEDS_NAME;
      case BEGUN, REPLACED, IDLE, DEAD -> routine(removal);
    };
  }

  private Verdict routine(Removal removal) {
    if (!refusedData(removal).isEmpty()) {
      return Verdict.HAS_DATA;
    }
    return consent.level() == Consent.Level.NONE ? Verdict.NEEDS_YES : Verdict.ALLOWED;
  }
}
