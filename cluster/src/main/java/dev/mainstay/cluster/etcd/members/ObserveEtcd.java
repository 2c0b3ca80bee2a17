package dev.mainstay.cluster.etcd.members;

import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.remote.Logins;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Inspects etcd on all masters in parallel. Changes nothing and needs neither a quorum nor the API.
 */
public record ObserveEtcd(Hosts hosts) {
  // it may wait for a step of an earlier run to end
  private static final Duration DEADLINE = Duration.ofMinutes(11);

  public EtcdView all(ClusterSpec spec) throws InterruptedException {
    Map<NodeName, Failure> unreachable = new HashMap<>();
    Map<NodeName, EtcdFacts> facts = Logins.onEach(spec.masters(), unreachable, this::one);
    return new EtcdView(spec, facts, unreachable);
  }

  private EtcdFacts one(NodeSpec master) throws InterruptedException {
    String output =
        new RemoteScripts(hosts)
            .read(master, "inspecting etcd", "etcd/members/look", List.of(), DEADLINE);
    try {
      return EtcdFacts.parse(master.name(), output);
    } catch (IllegalArgumentException torn) {
      throw new Failure.Failed(
          ObservationError.HOST_INSPECTION_FAILED,
          master.name().value(),
          "cannot inspect etcd: " + torn.getMessage(),
          "Run the same command again.");
    }
  }

  /**
   * Like {@link #all}, but throws {@link Failure.Failed} if the cluster is released or not adopted
   * yet.
   */
  public EtcdView managed(ClusterSpec spec, Clock clock) throws InterruptedException {
    EtcdView view = all(spec);
    if (view.joined().isEmpty()) {
      new Observe(hosts, clock).requireManaged(spec, view.reachable());
    }
    return view;
  }
}
