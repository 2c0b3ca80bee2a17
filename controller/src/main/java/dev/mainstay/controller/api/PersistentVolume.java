package dev.mainstay.controller.api;

import java.util.Optional;

/** The parts of a PersistentVolume that show who uses it, and where. */
public record PersistentVolume(Metadata metadata, Spec spec, Status status) {
  /** The name in {@code claimRef} is empty if the volume has never been bound. */
  public record Spec(
      Affinity nodeAffinity,
      Optional<Object> hostPath,
      Optional<Object> local,
      Metadata claimRef,
      String persistentVolumeReclaimPolicy) {}

  /** The nodes that can use the volume. */
  public record Affinity(NodeSelector required) {}

  /** {@code phase} is a word such as {@code Bound} or {@code Released}. */
  public record Status(String phase) {}

  public NodeSelector affinity() {
    return spec.nodeAffinity().required();
  }

  public boolean hasClaim() {
    return !spec.claimRef().name().isEmpty();
  }

  /** {@code NAMESPACE/NAME} of its claim, or else its own name. */
  public String claimOrName() {
    return hasClaim() ? spec.claimRef().qualifiedName() : metadata.name();
  }

  public boolean isDirectory() {
    return spec.hostPath().isPresent() || spec.local().isPresent();
  }

  /** Whether only one node can use it. */
  public boolean isLocal() {
    return isDirectory()
        || (affinity().nodeSelectorTerms().size() == 1
            && affinity().requirements().anyMatch(PersistentVolume::namesOneNode));
  }

  /** CSI drivers for local disks have their own keys, such as {@code topology.topolvm.io/node}. */
  private static boolean namesOneNode(Selector.Requirement rule) {
    return rule.key().matches("metadata\\.name|.*/(hostname|node|nodename|nodeid)")
        && rule.operator().equals("In")
        && rule.values().size() == 1;
  }
}
