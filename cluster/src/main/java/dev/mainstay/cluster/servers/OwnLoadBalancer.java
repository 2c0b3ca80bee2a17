package dev.mainstay.cluster.servers;

import dev.mainstay.cluster.providers.Backoff;
import dev.mainstay.cluster.providers.LoadBalancer;
import dev.mainstay.cluster.providers.LoadBalancers;
import dev.mainstay.cluster.providers.Offer;
import dev.mainstay.cluster.providers.ProviderError;
import dev.mainstay.cluster.providers.ProviderFailures;
import dev.mainstay.cluster.providers.Server;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.IngressSpec;
import dev.mainstay.model.provider.NodeGroup;
import dev.mainstay.model.provider.NodeGroups;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The load balancer of {@code expose: provider}. Mainstay never removes a target, because only the
 * health check knows when a node has stopped serving.
 */
public record OwnLoadBalancer(OwnServers servers) {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  public static boolean isWanted(ClusterSpec file) {
    return IngressSpec.of(file).isExposedBy(IngressSpec.Exposure.PROVIDER);
  }

  public Optional<LoadBalancer> find() throws InterruptedException {
    return api().find(servers.file().name().value(), servers.clusterId());
  }

  /** What a new one would be. It has room for the additional server of a replacement. */
  public Offer offer() throws InterruptedException {
    ClusterSpec file = servers.file();
    int targets =
        file.get(NodeGroups.KEY).groups().stream()
                .filter(this::serves)
                .mapToInt(NodeGroup::count)
                .sum()
            + 1;
    return api()
        .offer(Prices.locations(file), targets)
        .orElseThrow(
            () -> unsupported("the provider offers no load balancer for " + targets + " targets"));
  }

  /**
   * Completes it, or creates the one that a plan has {@code priced}. Returns a phrase for each
   * change.
   */
  List<String> prepare(Optional<Offer> priced, boolean isDryRun) throws InterruptedException {
    if (!isWanted(servers.file())) {
      return List.of();
    }
    List<String> changes = new ArrayList<>();
    Optional<LoadBalancer> balancer = find();
    if (balancer.isEmpty() && priced.isEmpty()) {
      return List.of();
    }
    if (balancer.filter(LoadBalancer::isComplete).isEmpty()) {
      Offer offer = priced.isPresent() ? priced.get() : offer();
      changes.add(
          balancer.isPresent()
              ? "restore the listeners and the network of the load balancer"
              : "create a load balancer for HTTP and HTTPS ("
                  + new Prices(List.of(offer)).describe(offer)
                  + ")");
      if (!isDryRun) {
        balancer = Optional.of(provide(offer));
      }
    }
    for (Server server : servers.provider().servers(servers.file().name().value())) {
      if (Labels.isReady(server) && !Labels.isLeaving(server) && isMissing(server, balancer)) {
        changes.add("add " + Labels.node(server) + " to the load balancer");
        if (!isDryRun) {
          api().addTarget(balancer.orElseThrow(), servers.current(server));
        }
      }
    }
    return changes;
  }

  /**
   * Makes a new server a target if it will serve the ingress. It gets requests once it is healthy.
   */
  void add(Server server) throws InterruptedException {
    if (isWanted(servers.file()) && isMissing(server, Optional.empty())) {
      Optional<LoadBalancer> balancer = find();
      if (balancer.isPresent() && isMissing(server, balancer)) {
        api().addTarget(balancer.get(), server);
      }
    }
  }

  private boolean isMissing(Server server, Optional<LoadBalancer> balancer) {
    return Labels.belongsTo(server, servers.clusterId())
        && NodeGroups.groupOf(servers.file(), Labels.node(server)).filter(this::serves).isPresent()
        && balancer.filter(found -> found.targets().containsKey(server.id())).isEmpty();
  }

  private boolean serves(NodeGroup group) {
    ClusterSpec file = servers.file();
    return IngressSpec.of(file)
        .isServedBy(group.template(), NodeGroups.withoutServers(file).nodes());
  }

  private LoadBalancer provide(Offer offer) throws InterruptedException {
    api()
        .provide(
            new LoadBalancers.Order(
                servers.file().name().value(),
                servers.clusterId(),
                offer.type(),
                offer.location(),
                IngressSpec.PORTS,
                IngressSpec.HEALTH_PORT,
                "/ping"));
    Backoff backoff = new Backoff(TIMEOUT);
    do {
      Optional<LoadBalancer> balancer = find().filter(LoadBalancer::isComplete);
      if (balancer.isPresent()) {
        return balancer.get();
      }
    } while (backoff.pause());
    throw ProviderFailures.unavailable(
        "the load balancer is not ready after " + GoDuration.text(TIMEOUT));
  }

  private LoadBalancers api() {
    return servers
        .provider()
        .loadBalancers()
        .orElseThrow(() -> unsupported("this provider has no load balancers"));
  }

  private static Failure unsupported(String why) {
    return new Failure.InvalidFile(
        ProviderError.PROVIDER_SETTING_INVALID,
        "addons.ingress.expose: " + why,
        "Use `expose: nodes`, which needs no load balancer.");
  }
}
