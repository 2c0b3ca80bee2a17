package dev.mainstay.features.ingress;

import static dev.mainstay.cluster.api.Fields.text;

import dev.mainstay.cluster.api.Fields;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The requests that one rule of an Ingress, an HTTPRoute or a GRPCRoute gets from Traefik.
 *
 * @param route its kind, namespace and name, for messages
 * @param host a name or a wildcard; empty for all hosts
 * @param path without a final slash; empty if more than the path decides
 * @param isSecure whether the requests arrive with HTTPS
 */
record RouteClaim(
    String route, String namespace, String host, Optional<String> path, boolean isSecure) {
  private static final String CLASS = "traefik";
  private static final String INGRESS = "Ingress";

  /** The wildcard of an Ingress matches one label, and that of the Gateway API matches several. */
  boolean matches(String domain) {
    return (route.startsWith(INGRESS) && host.startsWith("*."))
        ? host.substring(1).equals(domain.replaceFirst("^[^.]*", ""))
        : covers(host, domain);
  }

  private static boolean covers(String pattern, String host) {
    return pattern.isEmpty()
        || pattern.equals(host)
        || (pattern.startsWith("*.") && host.endsWith(pattern.substring(1)));
  }

  static String shown(String kind, JsonNode object) {
    return kind + " " + Fields.qualifiedName(object);
  }

  /** Traefik also serves an Ingress without a class. */
  static boolean isServed(JsonNode ingress) {
    String legacy = text(ingress, "/metadata/annotations/kubernetes.io~1ingress.class");
    return List.of("", CLASS).contains(ingress.at("/spec/ingressClassName").asString(legacy));
  }

  static boolean isOwnGateway(JsonNode gateway) {
    return text(gateway, "/spec/gatewayClassName").equals(CLASS);
  }

  static List<RouteClaim> ofIngress(JsonNode ingress) {
    String namespace = Fields.namespace(ingress);
    List<RouteClaim> claims = new ArrayList<>();
    String entryPoints =
        text(ingress, "/metadata/annotations/traefik.ingress.kubernetes.io~1router.entrypoints");
    for (boolean isSecure : List.of(false, true)) {
      if (!entryPoints.isEmpty()
          && !List.of(entryPoints.split("\\s*,\\s*", -1))
              .contains(isSecure ? "websecure" : "web")) {
        continue;
      }
      String route = shown(INGRESS, ingress);
      if (ingress.at("/spec/rules").isEmpty()) {
        claims.add(new RouteClaim(route, namespace, "", Optional.empty(), isSecure));
      }
      for (JsonNode rule : ingress.at("/spec/rules")) {
        for (JsonNode path : rule.at("/http/paths")) {
          claims.add(
              new RouteClaim(
                  route,
                  namespace,
                  text(rule, "/host"),
                  Optional.of(trimmed(text(path, "/path"))),
                  isSecure));
        }
      }
    }
    return claims;
  }

  /** The claims of an HTTPRoute or a GRPCRoute on those of {@code gateways} that it attaches to. */
  static List<RouteClaim> ofRoute(String kind, JsonNode route, List<JsonNode> gateways) {
    String namespace = Fields.namespace(route);
    List<RouteClaim> claims = new ArrayList<>();
    for (JsonNode parent : route.at("/spec/parentRefs")) {
      for (JsonNode gateway : gateways) {
        for (JsonNode listener : gateway.at("/spec/listeners")) {
          if (refersTo(parent, namespace, gateway, listener)
              && allows(gateway, listener, namespace)) {
            boolean isSecure = text(listener, "/protocol").equals("HTTPS");
            hosts(route, text(listener, "/hostname"))
                .forEach(host ->
                    paths(route)
                        .forEach(path ->
                            claims.add(
                                new RouteClaim(
                                    shown(kind, route), namespace, host, path, isSecure))));
          }
        }
      }
    }
    return claims;
  }

  private static boolean refersTo(
      JsonNode parent, String namespace, JsonNode gateway, JsonNode listener) {
    return parent.path("kind").asString("Gateway").equals("Gateway")
        && text(parent, "/name").equals(Fields.name(gateway))
        && parent.path("namespace").asString(namespace).equals(Fields.namespace(gateway))
        && List.of("", text(listener, "/name")).contains(text(parent, "/sectionName"))
        && List.of("", text(listener, "/port")).contains(text(parent, "/port"));
  }

  /** A selector of other labels than the name is assumed to match. */
  private static boolean allows(JsonNode gateway, JsonNode listener, String namespace) {
    JsonNode allowed = listener.at("/allowedRoutes/namespaces");
    return allowed.path("from").asString("Same").equals("Same")
        ? namespace.equals(Fields.namespace(gateway))
        : allowed
            .at("/selector/matchExpressions")
            .valueStream()
            .filter(term ->
                text(term, "/key").equals("kubernetes.io/metadata.name")
                    && text(term, "/operator").equals("In"))
            .allMatch(term ->
                term.path("values")
                    .valueStream()
                    .anyMatch(name -> name.asString("").equals(namespace)));
  }

  /** The hosts that both the route and its listener match. */
  private static Stream<String> hosts(JsonNode route, String listener) {
    JsonNode names = route.at("/spec/hostnames");
    return names.isEmpty()
        ? Stream.of(listener)
        : names
            .valueStream()
            .map(name -> name.asString(""))
            .filter(name -> covers(listener, name) || covers(name, listener))
            .map(name -> covers(listener, name) ? name : listener);
  }

  private static Stream<Optional<String>> paths(JsonNode route) {
    return route
        .at("/spec/rules")
        .valueStream()
        .flatMap(rule ->
            rule.path("matches").isEmpty()
                ? Stream.of(rule.path("matches"))
                : rule.path("matches").valueStream())
        .map(match ->
            Optional.of(trimmed(text(match, "/path/value")))
                .filter(_ -> match.size() == 1 && match.has("path")));
  }

  private static String trimmed(String path) {
    return path.replaceFirst("/$", "");
  }
}
