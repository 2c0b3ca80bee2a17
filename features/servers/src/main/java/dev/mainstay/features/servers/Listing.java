package dev.mainstay.features.servers;

import dev.mainstay.features.servers.providers.Provider;
import dev.mainstay.features.servers.providers.Resource;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.model.ClusterName;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.NodeName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a provider has for a cluster's name. It may include other clusters of that name.
 *
 * @param ids the cluster IDs of the servers, or else of the other resources
 * @param doubt why the listing is missing; otherwise empty
 */
record Listing(List<Server> servers, Set<String> ids, String doubt) {
  /** A failure becomes the doubt. Without a {@code timeout}, the provider's own one applies. */
  static Listing query(Provider provider, ClusterName name, Optional<Duration> timeout)
      throws InterruptedException {
    FutureTask<Listing> query = new FutureTask<>(() -> query(provider, name.value()));
    Thread.startVirtualThread(query);
    try {
      return timeout.isEmpty()
          ? query.get()
          : query.get(timeout.get().toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException _) {
      return failed(
          "the provider has not responded within " + GoDuration.text(timeout.orElseThrow()));
    } catch (ExecutionException failed) {
      if (failed.getCause() instanceof Failure failure) {
        return failed(failure.what());
      }
      throw new IllegalStateException(failed.getCause());
    } finally {
      query.cancel(true);
    }
  }

  private static Listing query(Provider provider, String name) throws InterruptedException {
    List<Server> servers =
        provider.servers(name).stream()
            .filter(server -> server.label(Provider.CLUSTER).equals(name))
            .toList();
    Stream<String> ids =
        servers.isEmpty()
            ? provider.resources(name).stream().map(Resource::clusterId)
            : servers.stream().map(server -> server.label(Provider.ID));
    return new Listing(
        servers, ids.filter(NodeName::isValid).collect(Collectors.toCollection(TreeSet::new)), "");
  }

  private static Listing failed(String why) {
    return new Listing(List.of(), Set.of(), why);
  }
}
