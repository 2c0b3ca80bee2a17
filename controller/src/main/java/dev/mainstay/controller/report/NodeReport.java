package dev.mainstay.controller.report;

import static java.util.Objects.requireNonNull;

/** What one master knows about one node. Each decision has its own part. */
public record NodeReport(Contact contact, long silentSeconds, Progress progress, Absence absence) {
  public NodeReport {
    requireNonNull(contact);
    requireNonNull(progress);
    requireNonNull(absence);
  }

  /** What this master receives from the node's address. */
  public enum Contact {
    /** The kubelet's port accepts connections. */
    KUBELET,
    /** Packets arrive, but the kubelet's port does not accept connections. */
    PACKETS,
    /** Nothing arrives, so this master votes for a verdict. */
    SUSPECTED,
    /** Nothing arrives from this node and from many others. */
    MASS_FAILURE,
    /** Nothing has arrived since this master started its record. The node may be booting. */
    NEVER_HEARD;

    public boolean isSilent() {
      return this != KUBELET && this != PACKETS;
    }
  }

  /** What has become of the pods that are safe to run twice. */
  public enum Eviction {
    WAITING,
    DONE,
    /** Too many nodes are unreachable. */
    OVER_BUDGET
  }

  /**
   * What this master has done about a verdict.
   *
   * @param state the word on the node's Lease; empty without a verdict
   */
  public record Progress(
      String state, boolean hasLeftServices, Eviction eviction, Fencing fencing) {
    public static final Progress NONE = new Progress("", false, Eviction.WAITING, Fencing.WAITING);
  }

  /**
   * The evidence for a replacement.
   *
   * @param renewal the last renewal of the node's Lease
   * @param seconds for how long this master has seen a working API, but no sign of life
   * @param uninterruptedSeconds the last part of that time that had no gap
   * @param heldSeconds for how long a drill or a reboot still explains the absence
   */
  public record Absence(String renewal, long seconds, long uninterruptedSeconds, long heldSeconds) {
    public static final Absence NONE = new Absence("", 0, 0, 0);
  }
}
