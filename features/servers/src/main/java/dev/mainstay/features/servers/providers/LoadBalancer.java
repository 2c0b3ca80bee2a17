package dev.mainstay.features.servers.providers;

import dev.mainstay.model.Address;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.IngressSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Setting;
import dev.mainstay.model.provider.NodeGroup;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The load balancer of a cluster, as its provider reports it.
 *
 * @param monthly the list price without tax
 * @param addresses its public IP addresses
 * @param sources the addresses or networks from which it connects to the nodes
 * @param targets {@code healthy}, {@code unhealthy} or any other word, by the ID of the server
 * @param details why the health check of a target fails, if the provider says so, by the ID of the
 *     server
 * @param isComplete whether it has all listeners and networks of its order
 */
public record LoadBalancer(
    String id,
    Optional<BigDecimal> monthly,
    List<String> addresses,
    List<String> sources,
    Map<String, String> targets,
    Map<String, String> details,
    boolean isComplete) {
  /** No file can set it. It is empty if the load balancer does not exist, or is not known. */
  public static final Setting<Optional<LoadBalancer>> KEY =
      Setting.of("load balancer", Optional.empty());

  private static final String UNQUERIED = "unqueried";

  /** Rejects anything but addresses, because the sources may name any client's address. */
  public LoadBalancer {
    addresses = addresses.stream().sorted().toList();
    sources = sources.stream().sorted().toList();
    targets = Map.copyOf(targets);
    // What an earlier release has remembered has no details.
    details = Map.copyOf(Objects.requireNonNullElse(details, Map.of()));
    if (!addresses.stream().allMatch(text -> Address.parse(text).isPresent())
        || !sources.stream()
            .allMatch(text ->
                Address.parse(text).isPresent()
                    || (Cidr.parse(text).isPresent() && !text.endsWith("/0")))) {
      throw ProviderFailures.unavailable("its load balancer has invalid addresses or sources");
    }
    isComplete = isComplete && !addresses.isEmpty() && !sources.isEmpty();
  }

  /** Whether the chart of the ingress is still missing the addresses of its load balancer. */
  public static boolean isAwaited(ClusterSpec spec) {
    return IngressSpec.of(spec).isExposedBy(IngressSpec.Exposure.PROVIDER)
        && spec.get(KEY).filter(LoadBalancer::isComplete).isEmpty();
  }

  /** Whether the provider has created the server of {@code node}, and it is not a target. */
  public boolean lacks(NodeSpec node) {
    String server = NodeGroup.serverId(node);
    return !server.isEmpty() && !targets.containsKey(server);
  }

  /**
   * Whether {@code server} is a target, and no other one is known to be able to take its requests.
   */
  public boolean dependsOn(Server server) {
    return targets.containsKey(server.id())
        && targets.entrySet().stream()
            .allMatch(target ->
                target.getKey().equals(server.id())
                    || List.of("unhealthy", UNQUERIED).contains(target.getValue()));
  }

  /** What still holds while the provider does not respond. */
  public LoadBalancer withUnknownHealth() {
    Map<String, String> unknown = new HashMap<>(targets);
    unknown.replaceAll((_, _) -> UNQUERIED);
    return new LoadBalancer(id, monthly, addresses, sources, unknown, Map.of(), isComplete);
  }
}
