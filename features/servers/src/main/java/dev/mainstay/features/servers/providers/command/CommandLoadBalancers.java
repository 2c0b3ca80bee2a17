package dev.mainstay.features.servers.providers.command;

import static dev.mainstay.features.servers.providers.JsonApi.items;
import static dev.mainstay.features.servers.providers.JsonApi.text;

import dev.mainstay.features.servers.providers.JsonApi;
import dev.mainstay.features.servers.providers.LoadBalancer;
import dev.mainstay.features.servers.providers.LoadBalancers;
import dev.mainstay.features.servers.providers.Offer;
import dev.mainstay.features.servers.providers.ProviderFailures;
import dev.mainstay.features.servers.providers.Server;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** The optional operations for load balancers in docs/reference/providers.md. */
record CommandLoadBalancers(ProviderProgram program) implements LoadBalancers {
  @Override
  public Optional<Offer> offer(List<String> locations, int targets) throws InterruptedException {
    return Optional.of(
            program
                .read("load-balancer-offer", Map.of("locations", locations, "targets", targets))
                .path("offer"))
        .filter(JsonNode::isObject)
        .map(CommandProvider::offer);
  }

  @Override
  public Optional<LoadBalancer> find(String cluster, String clusterId) throws InterruptedException {
    JsonNode found =
        program
            .read("get-load-balancer", Map.of("cluster", cluster, "clusterId", clusterId))
            .path("loadBalancer");
    if (!found.isObject()) {
      return Optional.empty();
    }
    if (!text(found, "clusterId").equals(clusterId)) {
      throw ProviderFailures.refused(
          "the load balancer " + text(found, "id") + " belongs to another cluster");
    }
    Map<String, String> targets = new HashMap<>();
    Map<String, String> details = new HashMap<>();
    for (JsonNode target : items(found, "targets")) {
      targets.put(text(target, "id"), text(target, "health"));
      details.put(text(target, "id"), text(target, "detail"));
    }
    return Optional.of(
        new LoadBalancer(
            text(found, "id"),
            JsonApi.price(found, "monthly"),
            CommandProvider.phrases(found.path("addresses")),
            CommandProvider.phrases(found.path("sources")),
            targets,
            details,
            found.path("complete").asBoolean(true)));
  }

  @Override
  public void provide(Order order) throws InterruptedException {
    program.change("provide-load-balancer", order);
  }

  @Override
  public void addTarget(LoadBalancer balancer, Server server) throws InterruptedException {
    program.change("add-target", Map.of("loadBalancer", balancer.id(), "id", server.id()));
  }
}
