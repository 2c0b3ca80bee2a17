package dev.mainstay.cluster.nodes.remove;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.etcd.members.Quorum;
import dev.mainstay.cluster.failover.FencingGuard;
import dev.mainstay.cluster.nodes.NodeError;
import dev.mainstay.cluster.nodes.drain.DrainNode;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.proxy.ProxyConfig;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.cluster.steps.ControlPlane;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.engine.Wait;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.ssh.Secret;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Removes nodes from the cluster, and returns them to service if a removal is canceled. */
record RemoveNode(
    ClusterSpec spec, RemoteScripts remote, ControlPlane controlPlane, Observe observe) {
  private static final Duration SHORT = Duration.ofMinutes(1);

  /** A Node and its pods, one after the other. */
  private static final Duration DELETING = Duration.ofMinutes(3);

  private static final Duration RETIRING = Duration.ofMinutes(14);
  private static final Duration GATE = Duration.ofMinutes(1);
  private static final Duration PAUSE = Duration.ofMillis(500);

  /**
   * Takes a master out of service once the others are a healthy majority without it.
   *
   * @throws Failure.Refused with the arithmetic, if they are not within a minute
   */
  public void retire(RemovalAction.RetireMaster retirement, Progress progress)
      throws InterruptedException {
    onceOthersAreAMajority(retirement.node(), retirement.memberIds(), progress);
    progress.at("stopping the API server gracefully");
    NodeSpec node = retirement.node();
    remote.feed(
        node,
        "taking the master out of service",
        "nodes/remove/retire-master",
        Secret.of(
            ProxyConfig.render(spec, node, ProxyConfig.Mode.OTHERS, retirement.timeouts())
                .content()),
        List.of(),
        RETIRING);
  }

  /**
   * Removes etcd members once the others are a healthy majority without them.
   *
   * @throws Failure.Refused with the arithmetic, if they are not within a minute
   */
  public void removeMember(RemovalAction.RemoveMember removal, Progress progress)
      throws InterruptedException {
    controlPlane.connectPeers(Set.of(spec.dnsName(removal.node()).value()));
    AtomicReference<@Nullable Failure> last = new AtomicReference<>();
    Wait.upTo(GATE)
        .every(PAUSE)
        .reporting(progress::at)
        .<Boolean>until(() -> {
          NodeSpec master = onceOthersAreAMajority(removal.node(), removal.memberIds(), progress);
          try {
            remote.run(
                master,
                "removing the etcd member of " + removal.node().name(),
                "nodes/remove/remove-members",
                List.copyOf(removal.memberIds()),
                SHORT);
            return Wait.done();
          } catch (Failure.Locked lost) {
            throw lost;
          } catch (Failure passing) {
            // etcd may be electing a leader, or may briefly see another member as unhealthy.
            last.set(passing);
            return Wait.pending(String.valueOf(passing.getMessage()));
          }
        })
        .orThrow(_ -> Objects.requireNonNull(last.get()));
  }

  /** The master that has confirmed the majority. */
  private NodeSpec onceOthersAreAMajority(NodeSpec node, Set<String> memberIds, Progress progress)
      throws InterruptedException {
    return Wait.upTo(GATE)
        .every(PAUSE)
        .reporting(progress::at)
        .until(() -> confirmMajority(memberIds))
        .orThrow(why ->
            new Failure.Refused(
                NodeError.REMOVAL_QUORUM_AT_RISK,
                node.name() + " cannot be removed without risking the etcd quorum: " + why,
                Message.of(
                    "Run %s and repair the problems that it reports, then run the same command"
                        + " again.",
                    mainstay("status"))));
  }

  private Wait.Result<NodeSpec> confirmMajority(Set<String> memberIds) throws InterruptedException {
    try {
      NodeSpec master = controlPlane.readyMaster();
      String refusal =
          observe
              .ask(master)
              .map(api -> refusal(memberIds, api))
              .orElse("the API server does not respond");
      return refusal.isEmpty() ? Wait.done(master) : Wait.pending(refusal);
    } catch (Failure.Locked lost) {
      throw lost;
    } catch (Failure passing) {
      // etcd may be electing a leader, or an API server may have just started.
      return Wait.pending(String.valueOf(passing.getMessage()));
    }
  }

  private static String refusal(Set<String> memberIds, ClusterApi api) {
    Quorum quorum = new Quorum(api.members());
    return quorum.voters().stream()
        .filter(member -> memberIds.contains(member.id()))
        .flatMap(member -> quorum.refusalToRemove(member).stream())
        .findFirst()
        .orElse("");
  }

  void suspendFencing(NodeSpec node) throws InterruptedException {
    new FencingGuard(remote, controlPlane.readyMaster(), spec.kubernetesName(node))
        .forbid(RETIRING);
  }

  public void deleteNode(NodeSpec node) throws InterruptedException {
    remote.run(
        controlPlane.readyMaster(),
        "deleting the Node object of " + node.name(),
        "steps/delete-nodes",
        List.of(spec.kubernetesName(node).value()),
        DELETING);
  }

  /** Undoes a drain and a retirement. */
  public void putBack(RemovalAction.ReturnNode comeback, DrainNode drains)
      throws InterruptedException {
    NodeSpec node = comeback.node();
    if (comeback.retired()) {
      remote.run(
          node, "starting the static pods", "nodes/remove/return-master", List.of(), RETIRING);
    }
    drains.undrain(node);
  }
}
