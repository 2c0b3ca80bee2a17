package dev.mainstay.cluster.network.virtualip;

import dev.mainstay.cluster.facts.HostReport;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What one master reports about the virtual IP.
 *
 * @param isKnown false if the query failed
 * @param isConfigured whether Mainstay has set up this very address on the master
 * @param isInspected false if the host is unreachable, or does not have {@code ip} yet
 * @param holds whether the address is on one of its interfaces
 * @param subnet the subnet of the master's own address; empty if the host does not have that
 *     address
 * @param isOnLink whether the host reaches the address without a router
 */
record MasterView(
    NodeSpec master,
    boolean isKnown,
    boolean isConfigured,
    boolean isInspected,
    boolean holds,
    Optional<Cidr> subnet,
    boolean isOnLink) {
  static final Duration DEADLINE = Duration.ofSeconds(10);

  /** Queries the masters that responded to the observation, in parallel. */
  static List<MasterView> all(
      Queries queries, ClusterSpec spec, ClusterFacts facts, Address address)
      throws InterruptedException {
    List<NodeSpec> masters = facts.reachable(spec.masters());
    return FanOut.map(
        masters,
        spec.masters().size(),
        master ->
            parse(
                master,
                address,
                queries.run(
                    master,
                    "network/virtualip/look",
                    List.of(address.value(), master.address().value()),
                    DEADLINE)));
  }

  private static MasterView parse(NodeSpec master, Address address, Optional<String> output) {
    HostReport lines = HostReport.parse(output.orElse(""));
    return new MasterView(
        master,
        output.isPresent(),
        lines.all("configured").contains(address.value()),
        lines.has("inspected"),
        lines.has("holds"),
        lines.all("own").stream().flatMap(own -> Cidr.around(own).stream()).findFirst(),
        lines.has("on-link"));
  }
}
