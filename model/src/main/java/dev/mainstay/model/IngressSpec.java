package dev.mainstay.model;

import java.net.URI;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * How the built-in add-on {@code ingress} is reached from the internet.
 *
 * @param nodeSelector the labels of the nodes that serve it; empty for all schedulable nodes
 */
public record IngressSpec(
    Optional<Exposure> expose, Map<String, String> nodeSelector, Optional<Https> https) {
  public static final IngressSpec NONE =
      new IngressSpec(Optional.empty(), Map.of(), Optional.empty());

  /** The TCP ports for clients, which are the same on a load balancer and on the nodes. */
  public static final List<Integer> PORTS = List.of(80, 443);

  /** Where a node tells a load balancer whether it serves. */
  public static final int HEALTH_PORT = 10254;

  /** Traefik stops on a Node that has this label. */
  public static final String LEAVING = "mainstay.dev/leaves-ingress";

  /** What has the public addresses. */
  public enum Exposure implements Worded {
    NODES,
    PROVIDER
  }

  /**
   * The certificates to order.
   *
   * @param server the directory of an ACME server
   * @param ca the CA certificates to trust for that server
   * @param rules by the name of the domain, unless they are the default
   */
  public record Https(
      String email,
      List<String> domains,
      URI server,
      Optional<Path> ca,
      Map<String, DomainRules> rules) {
    public static final String LETS_ENCRYPT = "https://acme-v02.api.letsencrypt.org/directory";

    public Https {
      domains = List.copyOf(domains);
      Map<String, DomainRules> special = new TreeMap<>(rules);
      special.values().removeIf(DomainRules.DEFAULT::equals);
      rules = Collections.unmodifiableMap(special);
    }

    public DomainRules rulesOf(String domain) {
      return rules.getOrDefault(domain, DomainRules.DEFAULT);
    }

    /** The domains that redirect HTTP to HTTPS. */
    public List<String> redirected() {
      return domains.stream().filter(domain -> rulesOf(domain).redirects()).toList();
    }
  }

  /**
   * How the requests for one domain are routed.
   *
   * @param redirects whether HTTP is redirected to HTTPS
   * @param namespaces those whose routes may serve the domain; empty for all
   */
  public record DomainRules(boolean redirects, List<String> namespaces) {
    public static final DomainRules DEFAULT = new DomainRules(true, List.of());

    public DomainRules {
      namespaces = namespaces.stream().distinct().sorted().toList();
    }
  }

  public IngressSpec {
    nodeSelector = Overrides.sorted(nodeSelector);
  }

  /** {@link #NONE} if the cluster does not have the add-on. */
  public static IngressSpec of(ClusterSpec spec) {
    return spec.addons().stream()
        .map(IngressSpec::of)
        .filter(ingress -> !ingress.equals(NONE))
        .findFirst()
        .orElse(NONE);
  }

  public static IngressSpec of(AddonSpec addon) {
    return addon.source() instanceof AddonSource.BuiltIn builtIn ? builtIn.ingress() : NONE;
  }

  public boolean isExposedBy(Exposure exposure) {
    return expose.equals(Optional.of(exposure));
  }

  /** Whether {@code node} listens on the {@link #PORTS} in a cluster of these {@code nodes}. */
  public boolean isServedBy(NodeSpec node, List<NodeSpec> nodes) {
    if (expose.isEmpty()) {
      return false;
    }
    if (!nodeSelector.isEmpty()) {
      return node.marks().labels().entrySet().containsAll(nodeSelector.entrySet())
          && node.marks().taints().orElse(List.of()).stream()
              .noneMatch(taint -> taint.endsWith(":NoExecute"));
    }
    return node.isSchedulable()
        || (node.isMaster() && nodes.stream().noneMatch(NodeSpec::isSchedulable));
  }

  public List<NodeSpec> servingAmong(List<NodeSpec> nodes) {
    return nodes.stream().filter(node -> isServedBy(node, nodes)).toList();
  }
}
