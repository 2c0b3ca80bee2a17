package dev.mainstay.cluster.drill;

import dev.mainstay.cluster.status.ClusterStatus;
import dev.mainstay.endpoint.Route;
import dev.mainstay.model.Address;
import dev.mainstay.model.EndpointSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import dev.mainstay.model.SshSpec;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * An API client on the control machine that opens a new connection to the virtual IP for each
 * request, as kubectl does.
 */
record VirtualIpObserver(Address address, String holder, Watcher watcher) {
  /** Starts the client; empty if the virtual IP did not respond when {@code status} was taken. */
  static Optional<VirtualIpObserver> start(
      ClusterStatus status, SSLContext tls, String namespace, String name, Stopwatch stopwatch)
      throws IOException {
    Optional<Address> address = status.spec().endpoints().virtualIp();
    Optional<String> holder =
        status.addresses().stream()
            .filter(ClusterStatus.ApiAddress::responds)
            .flatMap(one -> one.holders().stream())
            .findFirst();
    if (address.isEmpty() || holder.isEmpty()) {
      return Optional.empty();
    }
    // A route needs a node, so the virtual IP stands in for the address of its holder.
    NodeSpec virtual =
        new NodeSpec(new NodeName(holder.get()), Role.MASTER, address.get(), SshSpec.DEFAULT);
    Watcher watcher =
        Watcher.ofNewConnections(
            virtual, new Route.Direct(EndpointSpec.API_PORT), tls, namespace, name, stopwatch);
    return Optional.of(new VirtualIpObserver(address.get(), holder.get(), watcher));
  }

  DrillReport.VirtualIpReport report(NodeFigures.Moments moments) {
    return new DrillReport.VirtualIpReport(
        address, holder, NodeFigures.of(watcher.samples(), List.of(), moments));
  }
}
