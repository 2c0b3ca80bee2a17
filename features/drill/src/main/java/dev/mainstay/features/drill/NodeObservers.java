package dev.mainstay.features.drill;

import dev.mainstay.cluster.access.AccessError;
import dev.mainstay.cluster.access.OpenEndpoint;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.cluster.status.ClusterStatus;
import dev.mainstay.endpoint.Route;
import dev.mainstay.features.drill.DrillReport.NodeReport;
import dev.mainstay.features.drill.NodeFigures.Moments;
import dev.mainstay.features.drill.RunDrill.View;
import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.EndpointSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import dev.mainstay.model.SshSpec;
import dev.mainstay.ssh.Hosts;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * Mutable: an API client and a proxy log reader for each observed node, and the beacon that they
 * watch.
 */
final class NodeObservers implements AutoCloseable {
  private static final Duration SETTLING = Duration.ofSeconds(30);

  /** The observers of one node. */
  private record Client(NodeSpec node, Watcher watcher, ProxyLog log) {
    void close() {
      watcher.close();
      log.close();
    }
  }

  /**
   * A client on the control machine that opens a new connection for each request, as kubectl does.
   */
  private record VirtualIpObserver(Address address, String holder, Watcher watcher) {}

  private final List<Client> clients = new ArrayList<>();
  private final List<Beacon> beacons = new ArrayList<>();
  private Optional<VirtualIpObserver> virtualIp = Optional.empty();

  /** Nobody, who sees nothing. */
  NodeObservers() {}

  /**
   * Begins to look from the nodes of {@code turn}, and returns once each has seen something.
   *
   * @throws Failure if one of them cannot
   */
  static NodeObservers start(
      PlanDrill.Turn turn, ClusterStatus status, Hosts hosts, SSLContext tls, Stopwatch stopwatch)
      throws InterruptedException {
    NodeObservers observers = new NodeObservers();
    boolean begun = false;
    try {
      observers.beacons.add(beacon(turn.through(), hosts, tls));
      for (NodeSpec node : turn.watched()) {
        observers.clients.add(client(node, hosts, tls, stopwatch));
      }
      for (Client client : observers.clients) {
        if (!client.watcher.awaitFirst(SETTLING)) {
          throw PlanDrill.setupFailure(
              client.node.name() + ": the API does not respond through the local proxy");
        }
      }
      observers.observeVirtualIp(status, tls, stopwatch);
      begun = true;
      return observers;
    } finally {
      if (!begun) {
        observers.close();
      }
    }
  }

  /** Does nothing if the virtual IP did not respond when {@code status} was taken. */
  private void observeVirtualIp(ClusterStatus status, SSLContext tls, Stopwatch stopwatch)
      throws InterruptedException {
    Optional<Address> address = status.spec().endpoints().virtualIp();
    Optional<String> holder =
        status.addresses().stream()
            .filter(ClusterStatus.ApiAddress::responds)
            .flatMap(one -> one.holders().stream())
            .findFirst();
    if (address.isEmpty() || holder.isEmpty()) {
      return;
    }
    // A route needs a node, so the virtual IP stands in for the address of its holder.
    NodeSpec virtual =
        new NodeSpec(new NodeName(holder.get()), Role.MASTER, address.get(), SshSpec.DEFAULT);
    try {
      Watcher watcher =
          Watcher.ofNewConnections(
              virtual, new Route.Direct(EndpointSpec.API_PORT), tls, stopwatch);
      virtualIp = Optional.of(new VirtualIpObserver(address.get(), holder.get(), watcher));
    } catch (IOException noPort) {
      throw noLocalPort(noPort);
    }
    if (!virtualIp.get().watcher().awaitFirst(SETTLING)) {
      throw PlanDrill.setupFailure("the API does not respond through the virtual IP");
    }
  }

  private static Beacon beacon(NodeSpec master, Hosts hosts, SSLContext tls)
      throws InterruptedException {
    try {
      return Beacon.start(master, new Route.ThroughSsh(hosts, OpenEndpoint.API_PORT), tls);
    } catch (IOException refused) {
      throw PlanDrill.setupFailure(
          master.name() + ": the drill's ConfigMap could not be created: " + refused.getMessage());
    }
  }

  private static Client client(NodeSpec node, Hosts hosts, SSLContext tls, Stopwatch stopwatch)
      throws InterruptedException {
    ProxyLog log = ProxyLog.follow(hosts.login(node), Scripts.script("drill/follow"), stopwatch);
    try {
      return new Client(
          node,
          Watcher.start(
              node, new Route.ThroughSsh(hosts, ClusterSpec.ENDPOINT_PORT), tls, stopwatch),
          log);
    } catch (IOException noPort) {
      log.close();
      throw noLocalPort(noPort);
    }
  }

  private static Failure noLocalPort(IOException cause) {
    return new Failure.Failed(
        AccessError.LOCAL_PORT_UNAVAILABLE,
        "cannot open a local port on the control machine: " + cause.getMessage(),
        "");
  }

  /** How it looks at {@code now}, a view a node. */
  List<View> views(NodeSpec target, Duration now) {
    return clients.stream().map(client -> view(client, target, now)).toList();
  }

  private static View view(Client client, NodeSpec target, Duration now) {
    int sent = 0;
    int failed = 0;
    Duration last = Duration.ZERO;
    for (Sample sample : client.watcher.samples()) {
      if (sample.kind() != Sample.Kind.EVENT) {
        sent++;
        failed += sample.isWell() ? 0 : 1;
      }
      if (sample.kind() == Sample.Kind.KEPT && sample.isWell()) {
        last = sample.at();
      }
    }
    return new View(client.node.name(), sent, failed, now.minus(last), last(client, target));
  }

  private static Optional<ProxyChange> last(Client client, NodeSpec target) {
    return client.log.changes().stream()
        .filter(change -> change.master().equals(target.name().value()))
        .reduce((earlier, later) -> later);
  }

  /** Whether every proxy that held {@code target} down holds it up again. */
  boolean allUp(NodeSpec target) {
    return clients.stream()
        .flatMap(client -> last(client, target).stream())
        .allMatch(change -> change.state() == ProxyChange.State.UP);
  }

  /** What was seen from each node. */
  List<NodeReport> reports(Moments moments) {
    return clients.stream()
        .map(client -> {
          List<Sample> samples = client.watcher.samples();
          return new NodeReport(
              client.node, NodeFigures.of(samples, client.log.changes(), moments), samples);
        })
        .toList();
  }

  /** What was seen from the control machine. */
  Optional<DrillReport.VirtualIpReport> externalReport(Moments moments) {
    return virtualIp.map(observer ->
        new DrillReport.VirtualIpReport(
            observer.address(),
            observer.holder(),
            NodeFigures.of(observer.watcher().samples(), List.of(), moments)));
  }

  @Override
  public void close() {
    virtualIp.ifPresent(observer -> observer.watcher().close());
    clients.forEach(Client::close);
    beacons.forEach(Beacon::close);
  }
}
