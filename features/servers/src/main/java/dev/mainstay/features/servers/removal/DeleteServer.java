package dev.mainstay.features.servers.removal;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.gate.Removal;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.features.servers.Departure;
import dev.mainstay.features.servers.Labels;
import dev.mainstay.features.servers.OwnServers;
import dev.mainstay.features.servers.ServerError;
import dev.mainstay.features.servers.providers.ProviderError;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.features.volumes.Transfer;
import dev.mainstay.features.volumes.VolumeContext;
import dev.mainstay.model.BuiltInAddon;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeName;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Deletes a server if the cluster confirms that it is neither a Node nor a member of etcd. If the
 * provider refuses to delete a stray server that is not {@code named}, that is only a warning.
 */
record DeleteServer(OwnServers servers, Departure departure, Set<NodeName> named)
    implements RunnableAction {
  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    ClusterSpec spec = context.spec();
    Server server = departure.server().orElseThrow();
    // Each plan of an upgrade across several versions has this step.
    if (servers.provider().get(server.id()).isEmpty()) {
      return false;
    }
    Predicate<String> isItsNode =
        name -> spec.nodeNameOf(name).equals(Optional.of(departure.node()));
    boolean isUnused =
        Labels.isUnfinished(server)
            || ReleaseServer.api(context)
                .filter(api ->
                    Stream.concat(
                            api.nodes().stream().map(ClusterApi.KubeNode::name),
                            api.members().stream().map(ClusterApi.Member::name))
                        .noneMatch(isItsNode))
                .isPresent();
    if (!isUnused) {
      throw new Failure.Refused(
          ServerError.SERVER_IN_USE,
          server.name(),
          "the server was not deleted, because the cluster does not confirm that its node has left",
          Message.of(
              "Run %s to find the cause, then run the same command again.", mainstay("status")));
    }
    ReleaseServer.data(servers, context).refuseUnannounced(departure);
    try {
      boolean isDeleted = servers.delete(server);
      forgetCopies(context);
      return isDeleted;
    } catch (Failure.Failed failure) {
      if (failure.code() != ProviderError.PROVIDER_REFUSED
          || departure.removal().cause() != Removal.Cause.STRAY
          || named.contains(departure.node())) {
        throw failure;
      }
      progress.warn("the stray server " + server.name() + " stays, because " + failure.what());
      return false;
    }
  }

  private void forgetCopies(StepContext context) throws InterruptedException {
    if (context.spec().has(BuiltInAddon.LOCAL_STORAGE)
        && !Labels.isUnfinished(departure.server().orElseThrow())) {
      VolumeContext volumes = VolumeContext.of(context);
      for (Transfer transfer : volumes.transfers()) {
        if (transfer.hasFinished()
            && context.spec().nodeNameOf(transfer.source()).equals(Optional.of(departure.node()))) {
          volumes.forget(transfer);
        }
      }
    }
  }
}
