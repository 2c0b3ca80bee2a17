package dev.mainstay.features.servers.providers.hetzner;

import static dev.mainstay.features.servers.providers.JsonApi.text;

import dev.mainstay.features.servers.providers.Provider;
import dev.mainstay.features.servers.providers.ProviderFailures;
import dev.mainstay.features.servers.providers.ServerOrder;
import dev.mainstay.features.servers.providers.SharedSettings;
import dev.mainstay.model.Cidr;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The private network, the firewall, the placement groups and the SSH key of one cluster. */
record SharedResources(HetznerApi api, String cluster, String clusterId) {
  static final List<String> COLLECTIONS =
      List.of("load_balancers", "placement_groups", "ssh_keys", "firewalls", "networks");

  private static final List<String> EVERYONE = List.of("0.0.0.0/0", "::/0");
  private static final String OURS = "managed by Mainstay";
  private static final int SERVERS_PER_GROUP = 10;

  /** The network comes first. Its unique name stops the slower of two first runs. */
  List<String> prepare(SharedSettings settings, Cidr range, boolean isDryRun)
      throws InterruptedException {
    List<String> changes = new ArrayList<>();
    if (own("networks").isEmpty()) {
      changes.add("create the private network " + range);
      Map<String, String> subnet =
          Map.of(
              "type",
              "cloud",
              "ip_range",
              range.toString(),
              "network_zone",
              zone(settings.locations()));
      if (!isDryRun) {
        create("network", "", Map.of("ip_range", range.toString(), "subnets", List.of(subnet)));
      }
    }
    List<JsonNode> firewalls = own("firewalls");
    Map<String, ?> rules = Map.of("rules", desiredRules(settings, firewalls));
    if (firewalls.isEmpty()
        || !rules(firewalls.getFirst()).equals(rules(JsonMapper.shared().valueToTree(rules)))) {
      changes.add(
          "let the firewall accept SSH and the API from "
              + (settings.allow().isEmpty() ? "everywhere" : String.join(", ", settings.allow()))
              + (settings.publicPorts().isEmpty() ? "" : ", and HTTP and HTTPS from everywhere"));
      if (!isDryRun && firewalls.isEmpty()) {
        create("firewall", "", rules);
      } else if (!isDryRun) {
        api.await(
            api.send(
                "POST", "/firewalls/" + id(firewalls.getFirst()) + "/actions/set_rules", rules));
      }
    }
    return changes;
  }

  /** The fields of a new server that refer to these resources. */
  Map<String, Object> referencesFor(ServerOrder order) throws InterruptedException {
    return Map.of(
        "networks",
        List.of(required("networks")),
        "firewalls",
        List.of(Map.of("firewall", required("firewalls"))),
        "ssh_keys",
        List.of(sshKey(order.sshKey())),
        "placement_group",
        placementGroup(order.group()));
  }

  /** Keeps the rules that the user has added. */
  private static List<Object> desiredRules(SharedSettings settings, List<JsonNode> firewalls) {
    List<Object> rules = new ArrayList<>();
    rules.add(inboundRule("icmp", EVERYONE));
    for (int port :
        Stream.concat(settings.ports().stream(), settings.publicPorts().stream())
            .distinct()
            .toList()) {
      Map<String, Object> rule =
          inboundRule(
              "tcp",
              settings.allow().isEmpty() || !settings.ports().contains(port)
                  ? EVERYONE
                  : settings.allow());
      rule.put("port", Integer.toString(port));
      rules.add(rule);
    }
    firewalls.stream()
        .limit(1)
        .flatMap(firewall -> firewall.path("rules").valueStream())
        .filter(rule -> !text(rule, "description").equals(OURS))
        .forEach(rules::add);
    return rules;
  }

  private static Map<String, Object> inboundRule(String protocol, List<String> sources) {
    return new HashMap<>(
        Map.of(
            "description", OURS, "direction", "in", "protocol", protocol, "source_ips", sources));
  }

  private static Set<List<?>> rules(JsonNode firewall) {
    return firewall
        .path("rules")
        .valueStream()
        .<List<?>>map(rule ->
            List.of(
                text(rule, "direction"),
                text(rule, "protocol"),
                text(rule, "port"),
                rule.path("source_ips").valueStream().collect(Collectors.toSet())))
        .collect(Collectors.toSet());
  }

  private String zone(List<String> locations) throws InterruptedException {
    List<String> zones =
        api.list("locations", "").stream()
            .filter(location -> locations.contains(text(location, "name")))
            .map(location -> text(location, "network_zone"))
            .distinct()
            .toList();
    if (zones.size() != 1) {
      throw ProviderFailures.refused(
          "a private network needs locations in exactly one network zone, but %s are in %s"
              .formatted(locations, zones));
    }
    return zones.getFirst();
  }

  /** Without a key, root would get an expired password. A project can have each key only once. */
  private long sshKey(String key) throws InterruptedException {
    for (JsonNode known : api.list("ssh_keys", "")) {
      if (text(known, "public_key").startsWith(key)) {
        return id(known);
      }
    }
    return create("ssh_key", "-" + Integer.toHexString(key.hashCode()), Map.of("public_key", key));
  }

  private long placementGroup(String group) throws InterruptedException {
    List<JsonNode> existing = own("placement_groups");
    for (int number = 1; true; number++) {
      String suffix = "." + group + "." + number;
      JsonNode found =
          existing.stream()
              .filter(one -> text(one, "name").endsWith(suffix))
              .findFirst()
              .orElse(null);
      if (found == null) {
        return create("placement_group", suffix, Map.of("type", "spread"));
      }
      if (found.path("servers").size() < SERVERS_PER_GROUP) {
        return id(found);
      }
    }
  }

  long required(String collection) throws InterruptedException {
    return id(
        own(collection).stream()
            .findFirst()
            .orElseThrow(() ->
                ProviderFailures.refused("the project has no " + collection + " of this cluster")));
  }

  List<JsonNode> own(String collection) throws InterruptedException {
    return api.ofCluster(collection, cluster).stream()
        .filter(one -> text(one, "labels/" + Provider.ID).equals(clusterId))
        .toList();
  }

  long create(String kind, String suffix, Map<String, ?> fields) throws InterruptedException {
    Map<String, Object> body = new HashMap<>(fields);
    body.put("name", "mainstay-" + cluster + suffix);
    body.put("labels", Map.of(Provider.CLUSTER, cluster, Provider.ID, clusterId));
    JsonNode response = api.send("POST", "/" + kind + "s", body);
    api.await(response);
    return id(response.path(kind));
  }

  private static long id(JsonNode object) {
    return object.path("id").asLong(0);
  }
}
