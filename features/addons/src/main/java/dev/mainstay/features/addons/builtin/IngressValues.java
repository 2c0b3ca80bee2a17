package dev.mainstay.features.addons.builtin;

import dev.mainstay.cluster.remote.LocalFile;
import dev.mainstay.features.servers.providers.LoadBalancer;
import dev.mainstay.model.BuiltInAddon;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.IngressSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The values of the ingress that follow from the cluster file, and from the load balancer. */
final class IngressValues {
  private IngressValues() {}

  static Map<String, Object> of(ClusterSpec spec, int replicas) {
    IngressSpec ingress = IngressSpec.of(spec);
    boolean hasMetalLb = spec.has(BuiltInAddon.LOAD_BALANCER);
    Map<String, Object> values = new TreeMap<>();
    // MetalLB then announces the address only from a node that runs Traefik.
    values.put("service", Map.of("externalTrafficPolicy", hasMetalLb ? "Local" : "Cluster"));
    if (ingress.expose().isEmpty()) {
      values.put("replicas", replicas);
    } else {
      values.put("exposed", exposed(spec, ingress));
      if (!hasMetalLb) {
        values.put("service", Map.of("type", "ClusterIP"));
      }
      if (!ingress.nodeSelector().isEmpty()) {
        values.put(
            "tolerations",
            List.of(new TreeMap<>(Map.of("operator", "Exists", "effect", "NoSchedule"))));
      }
    }
    ingress
        .https()
        .ifPresent(https -> {
          values.put("acme", acme(https));
          values.put("redirected", https.redirected());
          values.put("reserved", reserved(https));
        });
    return values;
  }

  private static Map<String, Object> exposed(ClusterSpec spec, IngressSpec ingress) {
    Map<String, Object> values =
        new TreeMap<>(
            Map.of("nodeSelector", ingress.nodeSelector(), "leaving", IngressSpec.LEAVING));
    if (ingress.isExposedBy(IngressSpec.Exposure.PROVIDER)) {
      LoadBalancer balancer = spec.get(LoadBalancer.KEY).orElseThrow();
      String address =
          balancer.addresses().stream()
              .min(Comparator.comparing(one -> one.contains(":")))
              .orElseThrow();
      values.put(
          "balancer",
          new TreeMap<>(
              Map.of(
                  "address",
                  address,
                  "sources",
                  balancer.sources(),
                  "healthPort",
                  IngressSpec.HEALTH_PORT)));
    }
    return values;
  }

  /** The namespaces of each domain that names some. */
  private static Map<String, List<String>> reserved(IngressSpec.Https https) {
    Map<String, List<String>> namespaces = new TreeMap<>();
    https.rules().forEach((domain, rules) -> namespaces.put(domain, rules.namespaces()));
    namespaces.values().removeIf(List::isEmpty);
    return namespaces;
  }

  private static Map<String, Object> acme(IngressSpec.Https https) {
    String ca = https.ca().map(LocalFile::certificates).orElse("");
    return new TreeMap<>(
        Map.of(
            "email",
            https.email(),
            "server",
            https.server().toString(),
            "ca",
            ca,
            "domains",
            https.domains()));
  }
}
