package dev.mainstay.controller.host;

import java.util.Optional;

/**
 * The settings that Mainstay writes for the controller on one master.
 *
 * @param node the short name of this master
 * @param suffix turns a short name into the name of a Node
 * @param domain has the host names of the masters
 * @param deadAfterMillis how long a node must send no packet, in addition to eight round trips
 * @param maxFenced how many nodes may be fenced at a time; 0 without a fence script
 * @param defaultTolerationSeconds what the API server gives a pod for an unreachable node
 */
public record Settings(
    String cluster,
    String node,
    String suffix,
    String domain,
    long deadAfterMillis,
    long evictAfterMillis,
    int maxFenced,
    long defaultTolerationSeconds) {
  /** The name of the Node and the Lease of the node with the short name {@code name}. */
  public String nodeName(String name) {
    return name + suffix;
  }

  /** The inverse of {@link #nodeName}. Empty for a Node that Mainstay cannot have created. */
  public Optional<String> shortName(String nodeName) {
    return nodeName.endsWith(suffix)
        ? Optional.of(nodeName.substring(0, nodeName.length() - suffix.length()))
        : Optional.empty();
  }
}
