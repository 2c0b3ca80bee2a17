package dev.mainstay.ssh;

import dev.mainstay.model.NodeSpec;

/** Decides whether to trust the key of a host that has no pinned key yet. */
@FunctionalInterface
public interface HostKeyPolicy {
  /** Refuses every host whose key is not pinned. */
  HostKeyPolicy REFUSE = (node, fingerprint) -> false;

  /** Pins whatever key is met first: {@code --accept-new-host-keys}. */
  HostKeyPolicy ACCEPT_NEW = (node, fingerprint) -> true;

  /**
   * Whether to trust and pin the key.
   *
   * @param fingerprint {@code ssh-ed25519 SHA256:...}
   */
  boolean accepts(NodeSpec node, String fingerprint);

  /**
   * Whether to trust and pin a key although the user's known_hosts has a different one.
   *
   * @param fingerprint followed by a remark that describes the conflict
   */
  default boolean acceptsDespiteConflict(NodeSpec node, String fingerprint) {
    return accepts(node, fingerprint);
  }
}
