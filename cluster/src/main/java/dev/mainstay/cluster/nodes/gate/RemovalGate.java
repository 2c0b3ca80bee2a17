package dev.mainstay.cluster.nodes.gate;

import java.util.Set;

/**
 * The decision that precedes every removal of a node and every deletion of a server. Pure.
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

  /** The key {@code autopilot.replace} is the consent, and names no node. */
  public static RemovalGate ofAutopilot(boolean isInDoubt) {
    return new RemovalGate(new Consent(Consent.Level.YES, Set.of()), isInDoubt, false);
  }

  public Verdict decide(Removal removal) {
    if (isInDoubt && removal.cause() != Removal.Cause.UNLISTED) {
      return Verdict.IN_DOUBT;
    }
    Verdict verdict = consent.named().contains(removal.node()) ? Verdict.ALLOWED : unnamed(removal);
    return verdict == Verdict.ALLOWED && lacksSuccessors && removal.isServing()
        ? Verdict.AWAITS_SUCCESSORS
        : verdict;
  }

  public boolean allows(Removal removal) {
    return decide(removal) == Verdict.ALLOWED;
  }

  private Verdict unnamed(Removal removal) {
    boolean isReviewed = consent.level() == Consent.Level.REVIEWED;
    return switch (removal.cause()) {
      case LOST -> Verdict.ALLOWED;
      case UNLISTED, SURPLUS, STRAY -> isReviewed ? Verdict.ALLOWED : Verdict.NEEDS_NAME;
      case BEGUN -> isReviewed ? Verdict.ALLOWED : routine(removal);
      // Whoever changes an image or enables autopilot does not mean to delete a volume.
      case REPLACED, DEAD -> routine(removal);
    };
  }

  private Verdict routine(Removal removal) {
    if (!removal.data().isEmpty()) {
      return Verdict.HAS_DATA;
    }
    return consent.level() == Consent.Level.NONE ? Verdict.NEEDS_YES : Verdict.ALLOWED;
  }
}
