package dev.mainstay.cluster.steps;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.PlanError;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.FanOut;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Output;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Mutable: tracks the fully provisioned masters and runs work on any one of them. A master is added
 * as soon as this run has provisioned it.
 */
public final class ControlPlane {
  private static final Duration SHORT = Duration.ofMinutes(1);
  private static final Duration SETTLE = Duration.ofMinutes(3);
  private static final Duration SETTLE_PAUSE = Duration.ofMillis(500);

  /** How long the masters may all be silent for a moment. */
  public static final Duration PATIENCE = Duration.ofMinutes(1);

  private final ClusterSpec spec;
  private final RemoteScripts remote;
  private final ClusterFacts facts;
  private final Duration patience;
  private final Set<NodeName> finished = new ConcurrentSkipListSet<>();

  public ControlPlane(ClusterSpec spec, ClusterFacts facts, RemoteScripts remote) {
    this(spec, facts, remote, PATIENCE);
  }

  public ControlPlane(
      ClusterSpec spec, ClusterFacts facts, RemoteScripts remote, Duration patience) {
    this.patience = patience;
    this.spec = spec;
    this.facts = facts;
    this.remote = remote;
    facts.hosts().values().stream()
        .filter(HostFacts::isProvisioned)
        .map(HostFacts::node)
        .forEach(finished::add);
  }

  /** From now on {@code master} can stand for the cluster. */
  public void hasFinished(NodeSpec master) {
    finished.add(master.name());
  }

  /**
   * A finished master whose own API answers; under load, and while one leads to a new leader of
   * etcd, none may for a moment.
   *
   * @throws Failure.Failed if none does for a minute
   */
  public NodeSpec readyMaster() throws InterruptedException {
    return Wait.upTo(patience)
        .<NodeSpec>until(() -> {
          List<String> tried = new ArrayList<>();
          return anyReady(tried)
              .map(Wait::done)
              .orElseGet(() ->
                  finished.isEmpty() ? Wait.hopeless("") : Wait.pending(String.join("\n", tried)));
        })
        .orThrow(why ->
            new Failure.Failed(
                PlanError.NO_API_SERVER_READY,
                "the API server is not ready on any provisioned master\n" + why,
                Message.of(
                    "Run %s to check the masters and %s to check the quorum. Bring the masters"
                        + " back, then run the same command again.",
                    mainstay("status"), mainstay("etcd members"))));
  }

  private Optional<NodeSpec> anyReady(List<String> tried) throws InterruptedException {
    for (NodeSpec master : spec.masters()) {
      if (!finished.contains(master.name())) {
        continue;
      }
      Optional<String> why = remote.whyUnhealthy(master, "steps/ready", 2, SHORT);
      if (why.isEmpty()) {
        return Optional.of(master);
      }
      tried.add(why.get());
    }
    return Optional.empty();
  }

  /**
   * Waits until every etcd member is a healthy voter, which the next join needs.
   *
   * @throws Failure.Failed if one is not after three minutes; it is named
   */
  public void awaitSettledMembers(Progress progress) throws InterruptedException {
    progress.at("waiting for healthy etcd members");
    Output output =
        remote.until(
            readyMaster(),
            "steps/members-healthy",
            SETTLE,
            SETTLE_PAUSE,
            waits -> progress.at("waiting for healthy etcd members: " + waits.tail(1)));
    if (!output.isSuccess()) {
      throw new Failure.Failed(
          PlanError.JOIN_BLOCKED_BY_ETCD,
          "a master cannot join while an etcd member is unhealthy: " + output.tail(3),
          Message.of(
              "Run %s to find the unhealthy master, and bring it back. If it is permanently lost,"
                  + " first replace it with %s or remove it with %s.",
              mainstay("status"),
              mainstay("apply --replace NAME"),
              mainstay("apply --remove NAME")));
    }
    progress.at("checking that the etcd members can reach each other");
    connectPeers(Set.of());
  }

  /**
   * Lets each master's etcd member reach those again that it has given up, as after a move of all
   * masters: it would refuse to let one join or leave. A master that is away is none of those who
   * could.
   *
   * @param leaving the full names of members that may stay lost, or their addresses
   * @throws Failure.Failed with the master whose member stays without a living peer
   */
  public void connectPeers(Set<String> leaving) throws InterruptedException {
    List<NodeSpec> masters =
        spec.masters().stream().filter(master -> finished.contains(master.name())).toList();
    List<Optional<Failure>> failures =
        FanOut.map(
            masters,
            masters.size(),
            master -> {
              try {
                Output output =
                    remote.tryRun(master, "steps/connect-peers", List.copyOf(leaving), SHORT);
                return output.isSuccess()
                    ? Optional.empty()
                    : Optional.of(
                        RemoteScripts.failure(
                            master, "checking the etcd peer connections", output));
              } catch (Failure.Unreachable away) {
                return Optional.empty();
              }
            });
    Failure.throwIfPresent(failures.stream().flatMap(Optional::stream).findFirst());
  }

  /**
   * Removes the etcd member of a node that never became one, and its Node. The member goes first:
   * once its data is gone, a cluster of two would have lost its quorum.
   */
  public void forget(NodeSpec node) throws InterruptedException {
    if (finished.isEmpty()) {
      return;
    }
    // kubeadm knows a member by its address until it has a name, and the host may have moved since
    Set<String> addresses = new TreeSet<>(Set.of(node.address().value()));
    facts
        .host(node.name())
        .map(host -> host.network().hostsFile().addresses().get(node.name().value()))
        .ifPresent(addresses::add);
    List<String> arguments = new ArrayList<>(List.of(spec.kubernetesName(node).value()));
    arguments.addAll(addresses);
    if (node.isMaster()) {
      Set<String> peerHosts = new HashSet<>(addresses);
      peerHosts.add(spec.dnsName(node).value());
      connectPeers(Set.copyOf(peerHosts));
    }
    NodeSpec master = readyMaster();
    remote.run(
        master,
        "removing the leftover etcd member and Node of " + node.name(),
        "steps/remove-member",
        arguments,
        SHORT);
  }
}
