package dev.mainstay.ssh;

import dev.mainstay.model.Address;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Logs in to hosts, and keeps the connections open until it is closed. */
public interface Hosts extends AutoCloseable {
  /**
   * The host of {@code node}, logged in to now or before.
   *
   * @throws Failure.Unreachable if it cannot be reached, refuses us, or proves another key than the
   *     one pinned for the node's name
   */
  Host login(NodeSpec node) throws InterruptedException;

  /**
   * Finds the {@code addresses} at which a host proves that it has the pinned key of one of {@code
   * nodes}. It only exchanges keys with them: it sends no credential, pins no key and shows no
   * prompt. It uses each node's port and jump host, and opens at most 100 connections per second.
   *
   * <p>The search fails for a node without a pinned key, even if {@code addresses} is empty.
   */
  default KeyMatches findKeys(List<NodeSpec> nodes, List<Address> addresses)
      throws InterruptedException {
    Failure unsupported =
        new Failure.Unreachable(
            SshError.HOST_SEARCH_FAILED,
            "this transport cannot search for hosts",
            "Correct the address in the cluster file.",
            false);
    return new KeyMatches(
        Map.of(), nodes.stream().collect(Collectors.toMap(NodeSpec::name, _ -> unsupported)));
  }

  /**
   * The public key that a login to {@code node} offers first, as in authorized_keys. It contacts no
   * host.
   */
  default Optional<String> loginKey(NodeSpec node) {
    return Optional.empty();
  }

  /**
   * The public keys of the other programs that must be able to finish a server that this one
   * orders.
   */
  default List<String> peerKeys() {
    return List.of();
  }

  @Override
  void close();
}
