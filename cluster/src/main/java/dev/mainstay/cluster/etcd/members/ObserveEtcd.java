package dev.mainstay.cluster.etcd.members;

import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.engine.FanOut;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Hosts;
import dev.mainstay.ssh.Output;
import dev.mainstay.ssh.RemoteCommand;
import dev.mainstay.ssh.Stdin;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Inspects etcd on all masters in parallel. Changes nothing and needs neither a quorum nor the API.
 */
public record ObserveEtcd(Hosts hosts) {
  private static final int WINDOW = 64;
  // it may wait for a step of an earlier run to end
  private static final Duration DEADLINE = Duration.ofMinutes(11);

  public EtcdView all(ClusterSpec spec) throws InterruptedException {
    Map<NodeName, EtcdFacts> facts = new ConcurrentHashMap<>();
    Map<NodeName, Failure> unreachable = new ConcurrentHashMap<>();
    FanOut.map(
        spec.masters(),
        WINDOW,
        master -> {
          try {
            facts.put(master.name(), one(master));
          } catch (Failure lost) {
            unreachable.put(master.name(), lost);
          }
          return master;
        });
    return new EtcdView(spec, facts, unreachable);
  }

  private EtcdFacts one(NodeSpec master) throws InterruptedException {
    Output output =
        hosts
            .login(master)
            .query(
                new RemoteCommand(
                    Scripts.script("etcd/members/look"), List.of(), Stdin.EMPTY, DEADLINE));
    if (!output.isSuccess()) {
      throw RemoteScripts.failure(master, "inspecting etcd", output);
    }
    try {
      return EtcdFacts.parse(master.name(), output.stdout());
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
