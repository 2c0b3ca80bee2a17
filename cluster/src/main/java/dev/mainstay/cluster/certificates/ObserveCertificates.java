package dev.mainstay.cluster.certificates;

import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.cluster.remote.Logins;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Output;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Inspects the certificates of hosts in parallel. Changes nothing and needs no API. */
public record ObserveCertificates(Hosts hosts, Extent extent) {
  private static final Duration DEADLINE = Duration.ofSeconds(30);

  /** How much to inspect. */
  public enum Extent {
    /** What lies on disk: all that a plan needs. */
    DISK,
    /** What the ports serve as well, which costs four handshakes a host. */
    SERVED
  }

  /**
   * The certificates of {@code nodes}.
   *
   * @param unreachable takes the hosts that could not be looked at, and why
   */
  public Map<NodeName, HostCertificates> all(
      List<NodeSpec> nodes, Map<NodeName, Failure> unreachable) throws InterruptedException {
    return Logins.onEach(nodes, unreachable, this::of);
  }

  /** The certificates of {@code node}'s host. */
  public HostCertificates of(NodeSpec node) throws InterruptedException {
    List<String> arguments = List.of(extent.name().toLowerCase(Locale.ROOT));
    Output output =
        new RemoteScripts(hosts).look(node, "certificates/certificates", arguments, DEADLINE);
    try {
      return HostCertificates.parse(output.stdout());
    } catch (IllegalArgumentException torn) {
      throw new Failure.Failed(
          ObservationError.HOST_INSPECTION_FAILED,
          node.name().value(),
          "cannot list the certificates: " + torn.getMessage(),
          output.tail(3).isEmpty() ? "Run the same command again." : output.tail(3));
    }
  }
}
