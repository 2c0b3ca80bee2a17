package dev.mainstay.cluster.provision;

import dev.mainstay.cluster.containerd.RegistryCredentials;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.NodeFaults;
import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.virtualip.CheckVirtualIp;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Checks that all hosts in a cluster file meet the requirements of their nodes. Changes nothing.
 */
public final class CheckHosts {
  private final Observe observe;
  private final CheckPorts ports;
  private final CheckDisks disks;
  private final CheckMtu mtu;
  private final CheckVirtualIp virtualIp;

  public CheckHosts(Hosts hosts, Clock clock) {
    this.observe = new Observe(hosts, clock);
    this.ports = new CheckPorts(hosts);
    this.disks = new CheckDisks(hosts);
    this.mtu = new CheckMtu(hosts);
    this.virtualIp = new CheckVirtualIp(hosts);
  }

  /**
   * The problems of hosts, errors and warnings, in the file's order.
   *
   * @throws Failure.Unreachable with all hosts that cannot be looked at
   */
  public List<Problem> check(ClusterSpec spec) throws InterruptedException {
    RegistryCredentials.requireCertificates(spec);
    ClusterFacts facts = observe.all(spec);
    List<Problem> problems = new ArrayList<>(Preflight.check(spec, facts));
    problems.addAll(ports.check(spec, facts));
    problems.addAll(disks.check(spec, facts));
    problems.addAll(CheckMtu.aboveInterfaces(spec, facts));
    problems.addAll(mtu.betweenNodes(spec, facts));
    problems.addAll(virtualIp.check(spec, facts));
    problems.addAll(NodeFaults.all(spec, facts));
    facts.pendingAdoption(spec).ifPresent(problems::add);
    if (!facts.unreachable().isEmpty()) {
      throw unreachable(facts, problems);
    }
    return problems;
  }

  /** Also lists the problems of the other hosts, so that one run reports everything. */
  private static Failure unreachable(ClusterFacts facts, List<Problem> problems) {
    List<Message> lines = new ArrayList<>();
    new TreeMap<>(facts.unreachable()).values().forEach(failure -> lines.add(failure.report()));
    problems.forEach(problem -> lines.add(problem.report()));
    return new Failure.Unreachable(
        ObservationError.HOSTS_UNREACHABLE,
        Message.join("\n", lines),
        "Fix the problems above, then run the same command again.",
        true);
  }
}
