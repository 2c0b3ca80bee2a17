package dev.mainstay.features.volumes.data;

import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.nodes.data.TerminatingClaims;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.engine.Plan;
import dev.mainstay.features.volumes.VolumeAction;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Hosts;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Declares the data that drains destroy, and the data that listed nodes take out of the cluster.
 */
public final class NodeDataFeature implements Feature {
  /** Short, because a master may fail while the status is being watched. */
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(5);

  @Override
  public List<Loss> losses(Hosts hosts, ClusterState cluster, Plan<Action> plan) {
    ClusterSpec spec = cluster.spec();
    if (cluster.facts().api().isEmpty()) {
      return List.of();
    }
    RemoteScripts remote = new RemoteScripts(hosts);
    List<NodeSpec> masters =
        Stream.concat(
                Observe.ready(spec, cluster.facts().hosts()).stream(),
                cluster.facts().removals().stream()
                    .filter(one -> one.serves() && one.node().isMaster())
                    .map(NodeRemoval::node))
            .distinct()
            .toList();
    List<Loss> losses = new ArrayList<>();
    List<NodeSpec> drained =
        plan.steps().stream().flatMap(step -> step.action().drains().stream()).toList();
    if (!drained.isEmpty()) {
      TerminatingClaims claims =
          FindVolumeData.terminating(new ApiLists(TerminatingClaims.SUBJECT, remote, masters));
      drained.forEach(node -> losses.addAll(claims.on(spec.kubernetesName(node))));
    }
    List<NodeSpec> running =
        cluster.facts().removals().stream()
            .filter(NodeRemoval::serves)
            .map(NodeRemoval::node)
            .toList();
    FindVolumeData withDisks =
        new FindVolumeData(new VolumeContext(spec, remote, masters, running, Clock.systemUTC()));
    for (NodeRemoval removal : cluster.facts().removals()) {
      if (isListedAndLeaves(cluster, removal, plan)) {
        // Another machine may already have the name of a dead one.
        FindVolumeData data = removal.serves() ? withDisks : new FindVolumeData(remote, masters);
        losses.addAll(data.on(spec.kubernetesName(removal.node()), saved(plan)));
      }
    }
    return losses;
  }

  /** The data of a server is declared with its deletion. */
  private static boolean isListedAndLeaves(
      ClusterState cluster, NodeRemoval removal, Plan<Action> plan) {
    return !removal.keepsMachine()
        && !removal.hasServer(cluster.spec(), cluster.facts())
        && plan.steps().stream()
            .anyMatch(step ->
                step.node().equals(removal.node().name().value())
                    && (step.reason() == StepReason.NODE_UNWANTED
                        || step.reason() == StepReason.REPLACEMENT_ASKED));
  }

  private static Set<ClaimName> saved(Plan<Action> plan) {
    return plan.steps().stream()
        .flatMap(step ->
            step.action() instanceof VolumeAction action ? action.saved().stream() : Stream.empty())
        .collect(Collectors.toSet());
  }

  @Override
  public List<Problem> probe(Hosts hosts, ClusterState cluster) {
    List<NodeSpec> masters = Observe.ready(cluster.spec(), cluster.facts().hosts());
    if (cluster.facts().api().isEmpty() || masters.isEmpty()) {
      return List.of();
    }
    try {
      // The first master is busy with the other queries of the status.
      return FindVolumeData.terminating(
              new ApiLists(
                      TerminatingClaims.SUBJECT,
                      new RemoteScripts(hosts),
                      List.of(masters.getLast()))
                  .within(STATUS_TIMEOUT))
          .warnings();
    } catch (Failure _) {
      return List.of(Queries.unchecked("cluster", TerminatingClaims.SUBJECT));
    }
  }
}
