package dev.mainstay.server.setup;

import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.server.clusters.ForwardingHosts;
import dev.mainstay.ssh.Host;
import dev.mainstay.ssh.HostKeyPolicy;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.RemoteCommand;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Mutable: trusts only confirmed host keys, and records each login. Keys are confirmed by address,
 * because an adoption learns the names of nodes only after it has logged in.
 */
final class SetupLogins implements HostKeyPolicy {
  private final Map<String, String> confirmed;
  private final Map<String, String> presented = new ConcurrentHashMap<>();
  private final Map<NodeSpec, Optional<Failure>> outcomes = new ConcurrentHashMap<>();

  SetupLogins(Map<String, String> confirmed) {
    this.confirmed = confirmed;
  }

  static String address(NodeSpec node) {
    return node.ssh().destination().orElseGet(() -> node.address().value());
  }

  @Override
  public boolean accepts(NodeSpec node, String fingerprint) {
    presented.put(address(node), fingerprint);
    return fingerprint.equals(confirmed.get(address(node)));
  }

  Map<String, String> fingerprints() {
    return new TreeMap<>(presented);
  }

  /** The hosts that were contacted, by name. */
  List<NodeSpec> nodes() {
    return outcomes.keySet().stream().sorted(Comparator.comparing(NodeSpec::name)).toList();
  }

  List<Problem> failures() {
    return outcomes.values().stream().flatMap(Optional::stream).map(Failure::asProblem).toList();
  }

  Hosts recording(Hosts hosts) {
    return new ForwardingHosts(hosts) {
      @Override
      public Host login(NodeSpec node) throws InterruptedException {
        try {
          Host host = hosts.login(node);
          if (!Optional.empty().equals(outcomes.get(node))) {
            // A problem with sudo appears only in the first command.
            host.query(RemoteCommand.of("true"));
            outcomes.put(node, Optional.empty());
          }
          return host;
        } catch (Failure failure) {
          outcomes.put(node, Optional.of(failure));
          throw failure;
        }
      }
    };
  }
}
