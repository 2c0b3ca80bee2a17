package dev.mainstay.features.servers.providers;

import java.util.List;
import java.util.Optional;

/**
 * The load balancers of an account. They are also among the {@link Provider#resources}, and a
 * deleted server stops being a target.
 */
public interface LoadBalancers {
  /**
   * A load balancer that forwards each TCP port to the same port of its targets, with the PROXY
   * protocol. It checks their health with an HTTP request.
   */
  record Order(
      String cluster,
      String clusterId,
      String type,
      String location,
      List<Integer> ports,
      int healthPort,
      String healthPath) {}

  /**
   * Fails if the provider's settings reserve addresses that the cluster's load balancer does not
   * have or cannot get. It changes nothing.
   *
   * @param locations those of the cluster's servers
   */
  default void verify(String cluster, String clusterId, List<String> locations)
      throws InterruptedException {}

  /**
   * The cheapest one for that many targets; empty if the provider has none. The location of
   * reserved addresses replaces {@code locations}.
   */
  Optional<Offer> offer(List<String> locations, int targets) throws InterruptedException;

  /** Empty only if the provider says that the cluster has none. */
  Optional<LoadBalancer> find(String cluster, String clusterId) throws InterruptedException;

  /** Creates the load balancer, or completes the one that exists. */
  void provide(Order order) throws InterruptedException;

  void addTarget(LoadBalancer balancer, Server server) throws InterruptedException;
}
