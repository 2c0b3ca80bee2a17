package dev.mainstay.features.servers.removal;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.etcd.HandOverBackups;
import dev.mainstay.cluster.nodes.drain.DrainNode;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.cluster.observe.Observe;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.features.servers.Departure;
import dev.mainstay.features.servers.OwnServers;
import dev.mainstay.features.servers.ServerError;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The last step after which a node can stay in the cluster. If it fails, the node is uncordoned.
 *
 * @param heir the master that gets the node's etcd backups
 */
record ReleaseServer(
    OwnServers servers, Departure departure, NodeRemoval removal, Optional<NodeSpec> heir)
    implements RunnableAction {
  String describe() {
    return heir.map(master -> "copy the etcd backups to " + master.name() + ", ").orElse("")
        + departure.successor().map(name -> "check that " + name + " is Ready, ").orElse("")
        + "check the data again, and mark the server for deletion";
  }

  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    try {
      if (heir.isPresent()) {
        new HandOverBackups(context.remote(), removal.node(), heir.get()).run(progress);
      }
      if (departure.successor().isPresent()) {
        requireReady(context, departure.successor().get());
      }
      data(servers, context).refuseUnannounced(departure);
      servers.markAsLeaving(departure.server().orElseThrow());
      return true;
    } catch (Failure failed) {
      try {
        DrainNode.of(context).undrain(removal.node());
      } catch (Failure alsoFailed) {
        failed.addSuppressed(alsoFailed);
      }
      throw failed;
    }
  }

  private void requireReady(StepContext context, NodeName successor) throws InterruptedException {
    ClusterSpec spec = context.spec();
    if (api(context)
        .flatMap(api -> spec.node(successor).map(spec::kubernetesName).flatMap(api::node))
        .filter(ClusterApi.KubeNode::ready)
        .isEmpty()) {
      throw new Failure.Refused(
          ServerError.SERVER_IN_USE,
          departure.node().value(),
          "the node was kept, because its successor " + successor + " is not Ready",
          Message.of(
              "Run %s to find the cause, then run the same command again.", mainstay("status")));
    }
  }

  static Optional<ClusterApi> api(StepContext context) throws InterruptedException {
    return Observe.askAny(masters(context), Duration.ofSeconds(30), context.observe()::ask);
  }

  static ServerData data(OwnServers servers, StepContext context) {
    return new ServerData(servers.provider(), context.spec(), context.remote(), masters(context));
  }

  private static List<NodeSpec> masters(StepContext context) {
    return context.facts().reachable(context.spec().masters());
  }
}
