package dev.mainstay.features.servers;

import dev.mainstay.features.servers.providers.Backoff;
import dev.mainstay.features.servers.providers.LoadBalancer;
import dev.mainstay.features.servers.providers.LoadBalancers;
import dev.mainstay.features.servers.providers.Offer;
import dev.mainstay.features.servers.providers.ProviderError;
import dev.mainstay.features.servers.providers.ProviderFailures;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.IngressSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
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

  /** The last known state of the load balancer, unless the ingress no longer uses it. */
  public static Optional<LoadBalancer> inUse(ClusterSpec spec) {
    return spec.get(LoadBalancer.KEY).filter(_ -> isWanted(spec));
  }

  public Optional<LoadBalancer> find() throws InterruptedException {
    return api().find(servers.file().name().value(), servers.clusterId());
  }

  /** What a new one would be. It has room for the additional server of a replacement. */
  public Offer offer() throws InterruptedException {
    verify();
    return api()
        .offer(Prices.locations(servers.file()), targets())
        .orElseThrow(() ->
            unsupported("the provider offers no load balancer for " + targets() + " targets"));
  }

  /** A wrong setting of a load balancer that exists must not stop the repair of a node. */
  public Optional<Problem> warning() throws InterruptedException {
    try {
      verify();
      return Optional.empty();
    } catch (Failure.Refused wrong) {
      return Optional.of(wrong.asProblem().asWarning());
    }
  }

  private void verify() throws InterruptedException {
    api()
        .verify(
            servers.file().name().value(), servers.clusterId(), Prices.locations(servers.file()));
  }

  private int targets() {
    return servers.file().get(NodeGroups.KEY).groups().stream()
            .filter(this::serves)
            .mapToInt(NodeGroup::max)
            .sum()
        + 1;
  }

  /** Completes it, or creates the one that a plan has {@code priced}. Returns the change. */
  Optional<String> prepare(Optional<Offer> priced, boolean isDryRun) throws InterruptedException {
    if (!isWanted(servers.file())) {
      return Optional.empty();
    }
    Optional<LoadBalancer> balancer = find();
    if (balancer.map(LoadBalancer::isComplete).orElse(priced.isEmpty())) {
      return Optional.empty();
    }
    Offer offer = priced.isPresent() ? priced.get() : offer();
    if (!isDryRun) {
      offer = provideAnywhere(offer);
    }
    return Optional.of(
        balancer.isPresent()
            ? "restore the listeners and the network of the load balancer"
            : "create a load balancer for HTTP and HTTPS ("
                + new Prices(List.of(offer)).describe(offer)
                + ")");
  }

  /** Makes the server of {@code node} a target, and returns false if it already is one. */
  public boolean add(NodeSpec node) throws InterruptedException {
    LoadBalancer balancer =
        find().orElseThrow(() -> ProviderFailures.unavailable("it lists no load balancer"));
    Server server =
        servers
            .serverOf(node)
            .orElseThrow(
                () -> ProviderFailures.unavailable("it lists no server of " + node.name()));
    if (balancer.targets().containsKey(server.id())) {
      return false;
    }
    api().addTarget(balancer, servers.current(server));
    return true;
  }

  private boolean serves(NodeGroup group) {
    ClusterSpec file = servers.file();
    return IngressSpec.of(file)
        .isServedBy(group.template(), NodeGroups.withoutServers(file).nodes());
  }

  /** Takes the next location while one is sold out, at no more than the price in the plan. */
  private Offer provideAnywhere(Offer planned) throws InterruptedException {
    List<String> locations = new ArrayList<>(Prices.locations(servers.file()));
    for (Offer offer = planned; true; ) {
      try {
        provide(offer);
        return offer;
      } catch (Failure failure) {
        if (failure.code() != ProviderError.SERVER_SOLD_OUT
            || !locations.remove(offer.location())
            || locations.isEmpty()) {
          throw failure;
        }
        offer =
            api()
                .offer(locations, targets())
                .filter(next -> !costsMore(next, planned))
                .orElseThrow(() -> failure);
      }
    }
  }

  private static boolean costsMore(Offer offer, Offer planned) {
    return planned
        .monthly()
        .filter(limit -> offer.monthly().filter(price -> price.compareTo(limit) <= 0).isEmpty())
        .isPresent();
  }

  private void provide(Offer offer) throws InterruptedException {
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
      if (find().filter(LoadBalancer::isComplete).isPresent()) {
        return;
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
