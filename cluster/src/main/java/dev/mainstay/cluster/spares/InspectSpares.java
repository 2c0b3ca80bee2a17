package dev.mainstay.cluster.spares;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.hosts.preflight.CheckPorts;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.Role;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Inspects spares. It changes nothing, and needs neither a bundle nor the API. */
public record InspectSpares(Hosts hosts, Clock clock) {
  private static final Duration DEADLINE = Duration.ofSeconds(30);

  /**
   * The spares that are reachable, fit and prepared for the minor version of {@code spec}, in file
   * order. A replacement cannot wait until a spare is prepared again after a patch upgrade.
   */
  public List<NodeName> ready(ClusterSpec spec) throws InterruptedException {
    ClusterFacts none = new ClusterFacts(Map.of(), Map.of(), Optional.empty());
    return all(spec).stream()
        .filter(spare ->
            spare.checked(spec, none).isUsable() && spare.isPreparedForMinorOf(spec.kubernetes()))
        .map(spare -> spare.node().name())
        .toList();
  }

  /** All spares in file order, not yet {@linkplain Spare#checked checked}. */
  public List<Spare> all(ClusterSpec spec) throws InterruptedException {
    return FanOut.map(machines(spec), spare -> one(spec, spare));
  }

  /** The spares of {@code spec} with the role in which they are inspected. */
  public static List<NodeSpec> machines(ClusterSpec spec) {
    return spec.spares().stream()
        .map(spare ->
            new NodeSpec(
                spare.name(),
                SpareChoice.canBeMaster(spare) ? Role.MASTER : Role.WORKER,
                spare.address(),
                spare.ssh()))
        .toList();
  }

  /** Inspects one of the {@link #machines}. */
  public Spare one(ClusterSpec spec, NodeSpec spare) throws InterruptedException {
    try {
      HostFacts host = new Observe(hosts, clock).host(spec, spare, Duration.ZERO);
      return Spare.of(
          spec,
          spare,
          host,
          SpareRecord.parse(
              new RemoteScripts(hosts)
                  .read(
                      spare,
                      "reading the state of the spare",
                      "spares/record",
                      List.of(),
                      DEADLINE)));
    } catch (Failure failure) {
      return Spare.unreachable(spare, failure);
    }
  }

  /**
   * The checked spares. Firewalls take longer to find, so only those in {@code probed} are probed.
   */
  List<Spare> check(ClusterState cluster, Set<Spare.State> probed) throws InterruptedException {
    List<HostFacts> nodes =
        cluster.facts().hosts().values().stream().filter(HostFacts::isNode).toList();
    return FanOut.map(
        machines(cluster.file()),
        machine -> {
          Spare spare = one(cluster.file(), machine).checked(cluster.file(), cluster.facts());
          return probed.contains(spare.state())
              ? spare.with(
                  new CheckPorts(hosts)
                      .check(spare.addedTo(cluster.spec()), spare.addedTo(nodes)).stream()
                          .filter(Problem::isError)
                          .toList())
              : spare;
        });
  }
}
