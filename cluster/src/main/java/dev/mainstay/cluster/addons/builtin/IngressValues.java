package dev.mainstay.cluster.addons.builtin;

import dev.mainstay.cluster.providers.LoadBalancer;
import dev.mainstay.model.BuiltInAddon;
import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.IngressSpec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The values of the ingress that follow from the cluster file, and from the load balancer. */
final class IngressValues {
  private IngressValues() {}

  static Map<String, Object> of(ClusterSpec spec, int replicas) throws IOException {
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
    if (ingress.https().isPresent()) {
      values.put("acme", acme(ingress.https().get()));
    }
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

  private static Map<String, Object> acme(IngressSpec.Https https) throws IOException {
    String ca = https.ca().isPresent() ? certificates(https.ca().get()) : "";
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

  /** Only the certificates reach the cluster, even if the file also has a key. */
  private static String certificates(Path file) throws IOException {
    String pem =
        Pattern.compile("-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----")
            .matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
            .results()
            .map(block -> block.group() + "\n")
            .collect(Collectors.joining());
    if (pem.isEmpty()) {
      throw new Failure.InvalidFile(
          ClusterFileError.REFERENCED_FILE_UNUSABLE,
          "addons.ingress.https.ca: " + file + " has no certificate",
          "Save the CA certificate in the PEM format.");
    }
    return pem;
  }
}
