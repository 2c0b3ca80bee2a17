package dev.mainstay.features.servers.providers.hetzner;

import static dev.mainstay.features.servers.providers.JsonApi.text;

import dev.mainstay.features.servers.providers.ProviderError;
import dev.mainstay.features.servers.providers.ProviderSettings;
import dev.mainstay.model.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The Primary IPs that the cluster file names for the load balancer. They belong to the user, so
 * Mainstay only reads them. Without names, no method sends a request.
 */
record PrimaryIps(HetznerApi api, List<Named> names) {
  static final String IPV4 = "loadBalancerIPv4";
  static final String IPV6 = "loadBalancerIPv6";

  /** One setting. {@code family} is {@code ipv4} or {@code ipv6}, as in the API. */
  record Named(String setting, String family, String name) {
    String label() {
      return name + " (provider.hetzner." + setting + ")";
    }
  }

  private record Found(Named named, JsonNode ip) {
    /** A server can have the same ID. Hetzner's client names no type for load balancers. */
    boolean belongsTo(JsonNode balancer) {
      return text(ip, "assignee_id").equals(text(balancer, "id"))
          && !text(ip, "assignee_type").equals("server");
    }
  }

  static PrimaryIps of(HetznerApi api, ProviderSettings settings) {
    return new PrimaryIps(
        api, Stream.concat(named(settings, IPV4, "ipv4"), named(settings, IPV6, "ipv6")).toList());
  }

  private static Stream<Named> named(ProviderSettings settings, String setting, String family) {
    return settings.optional(setting, "the name of a Primary IP", name -> !name.isBlank()).stream()
        .map(name -> new Named(setting, family, name));
  }

  /** Their location, which a new load balancer must share. */
  Optional<String> location() throws InterruptedException {
    return all().stream().map(found -> text(found.ip(), "location/name")).findFirst();
  }

  /** The field {@code public_net} of a new load balancer. */
  Map<String, Long> publicNet() throws InterruptedException {
    return all().stream()
        .collect(
            Collectors.toMap(
                found -> found.named().family(), found -> found.ip().path("id").asLong(0)));
  }

  /**
   * Fails unless the cluster's load balancer has them or can be created with them, and unless they
   * would outlive it.
   *
   * @param locations those of the cluster's servers
   */
  void verify(SharedResources cluster, List<String> locations) throws InterruptedException {
    if (names.isEmpty()) {
      return;
    }
    List<Found> all = all();
    Optional<JsonNode> balancer = cluster.own("load_balancers").stream().findFirst();
    for (Found found : all) {
      if (balancer.filter(found::belongsTo).isEmpty()) {
        refuseIfAssigned(found);
        if (balancer.isPresent()) {
          throw notAtBalancer(found, balancer.get());
        }
      }
      refuseAutoDelete(found);
    }
    refuseOtherLocations(all, locations);
  }

  /** Fails if the deletion of {@code balancer} would delete one of them. */
  void verifySurvival(JsonNode balancer) throws InterruptedException {
    existing().stream()
        .filter(found -> found.belongsTo(balancer))
        .forEach(PrimaryIps::refuseAutoDelete);
  }

  private List<Found> existing() throws InterruptedException {
    List<JsonNode> ips = names.isEmpty() ? List.of() : api.list("primary_ips", "");
    List<Found> existing = new ArrayList<>();
    for (Named named : names) {
      ips.stream()
          .filter(ip ->
              text(ip, "name").equals(named.name()) && text(ip, "type").equals(named.family()))
          .forEach(ip -> existing.add(new Found(named, ip)));
    }
    return existing;
  }

  private List<Found> all() throws InterruptedException {
    List<Found> existing = existing();
    for (Named named : names) {
      if (existing.stream().map(Found::named).noneMatch(named::equals)) {
        throw new Failure.Refused(
            ProviderError.PRIMARY_IP_UNUSABLE,
            "the project has no Primary IP %s of the type %s"
                .formatted(named.label(), named.family()),
            "Correct the name, or create the Primary IP at Hetzner with auto delete turned off.");
      }
    }
    return existing;
  }

  private static void refuseIfAssigned(Found found) {
    if (found.ip().hasNonNull("assignee_id")) {
      throw new Failure.Refused(
          ProviderError.PRIMARY_IP_UNUSABLE,
          "the Primary IP %s is assigned to the %s %s, which is not this cluster's load balancer"
              .formatted(
                  found.named().label(),
                  text(found.ip(), "assignee_type").replace('_', ' '),
                  text(found.ip(), "assignee_id")),
          "Name another Primary IP, or unassign this one at Hetzner. A load balancer keeps its"
              + " Primary IPs until it is deleted.");
    }
  }

  private static Failure notAtBalancer(Found found, JsonNode balancer) {
    return new Failure.Refused(
        ProviderError.PRIMARY_IP_UNUSABLE,
        "the load balancer %s does not have the Primary IP %s, and Hetzner assigns one only to a new load balancer"
            .formatted(text(balancer, "name"), found.named().label()),
        "To keep the site's address, name the Primary IP that the load balancer has. To change the"
            + " address, delete the load balancer at Hetzner and run the same command again. The"
            + " site is then down until DNS has the new address.");
  }

  private static void refuseAutoDelete(Found found) {
    if (found.ip().path("auto_delete").asBoolean(false)) {
      throw new Failure.Refused(
          ProviderError.PRIMARY_IP_UNUSABLE,
          "the Primary IP %s would be deleted together with the load balancer"
              .formatted(found.named().label()),
          "Turn off its auto delete at Hetzner, then run the same command again.");
    }
  }

  /** The load balancer has one location, and joins the private network of the servers. */
  private void refuseOtherLocations(List<Found> all, List<String> ofServers)
      throws InterruptedException {
    List<String> own =
        all.stream().map(found -> text(found.ip(), "location/name")).distinct().toList();
    List<JsonNode> known = api.list("locations", "");
    if (own.size() > 1 || !zones(known, ofServers).containsAll(zones(known, own))) {
      throw new Failure.Refused(
          ProviderError.PRIMARY_IP_UNUSABLE,
          "the Primary IPs of the load balancer are in %s, and the servers are in %s"
              .formatted(String.join(" and ", own), String.join(", ", ofServers)),
          "Name Primary IPs that share one location in the network zone of the servers.");
    }
  }

  private static List<String> zones(List<JsonNode> known, List<String> locations) {
    return known.stream()
        .filter(location -> locations.contains(text(location, "name")))
        .map(location -> text(location, "network_zone"))
        .toList();
  }
}
