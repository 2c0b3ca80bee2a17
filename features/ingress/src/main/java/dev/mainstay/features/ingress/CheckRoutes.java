package dev.mainstay.features.ingress;

import static dev.mainstay.cluster.api.Fields.text;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponse;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.model.IngressSpec;
import dev.mainstay.model.Problem;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Reads the routes of the users, and reports those that compete or have no certificate. */
public record CheckRoutes(KubeClient api, Optional<IngressSpec.Https> https) {
  private static final String GATEWAY_API = "/apis/gateway.networking.k8s.io/v1/";

  /** Throws a {@code Failure} if a query fails. */
  public List<Problem> problems() throws InterruptedException {
    List<ApiResponse> lists =
        api.read(
            Stream.of(
                    "/apis/networking.k8s.io/v1/ingresses",
                    GATEWAY_API + "gateways",
                    GATEWAY_API + "httproutes",
                    GATEWAY_API + "grpcroutes")
                .map(ApiRequest::get)
                .toList());
    List<JsonNode> ingresses =
        items(lists.get(0)).filter(one -> RouteClaim.isServed(one) && !isOfTheAddon(one)).toList();
    List<JsonNode> gateways = items(lists.get(1)).filter(RouteClaim::isOwnGateway).toList();
    List<RouteClaim> claims = new ArrayList<>();
    ingresses.forEach(ingress -> claims.addAll(RouteClaim.ofIngress(ingress)));
    items(lists.get(2))
        .forEach(route -> claims.addAll(RouteClaim.ofRoute("HTTPRoute", route, gateways)));
    items(lists.get(3))
        .forEach(route -> claims.addAll(RouteClaim.ofRoute("GRPCRoute", route, gateways)));

    List<Problem> problems = new ArrayList<>(new RouteHealth(https, claims).problems());
    problems.addAll(missingSecrets(ingresses));
    gateways.stream()
        .filter(gateway -> !isOfTheAddon(gateway))
        .flatMap(CheckRoutes::unresolvedCertificates)
        .forEach(problems::add);
    return problems;
  }

  /** A kind without its CRD has no objects. */
  private Stream<JsonNode> items(ApiResponse list) {
    return list.isNotFound() ? Stream.empty() : api.require(list).path("items").valueStream();
  }

  private static boolean isOfTheAddon(JsonNode object) {
    return Fields.namespace(object).equals("traefik")
        && text(object, "/metadata/annotations/meta.helm.sh~1release-name").equals("ingress");
  }

  private List<Problem> missingSecrets(List<JsonNode> ingresses) throws InterruptedException {
    Set<ApiRequest> existing = new HashSet<>();
    for (ApiResponse response :
        api.read(
            ingresses.stream()
                .flatMap(ingress -> secrets(ingress).flatMap(name -> query(ingress, name).stream()))
                .distinct()
                .toList())) {
      if (!response.isNotFound()) {
        api.require(response);
        existing.add(response.request());
      }
    }
    return ingresses.stream()
        .flatMap(ingress ->
            secrets(ingress)
                .filter(name -> query(ingress, name).filter(existing::contains).isEmpty())
                .map(name ->
                    Problem.warning(
                        IngressError.ROUTE_CERTIFICATE_MISSING,
                        RouteClaim.shown("Ingress", ingress),
                        "its Secret "
                            + name
                            + " does not exist in its namespace, so visitors may get Traefik's"
                            + " self-signed certificate",
                        "An Ingress cannot use a Secret of another namespace. Create the Secret"
                            + " next to the Ingress, or add its hosts to"
                            + " `addons.ingress.https.domains`.")))
        .toList();
  }

  /** The Secrets that {@code ingress} needs. A listed domain has a certificate without one. */
  private Stream<String> secrets(JsonNode ingress) {
    List<String> listed = https.map(IngressSpec.Https::domains).orElse(List.of());
    return ingress
        .at("/spec/tls")
        .valueStream()
        .filter(tls ->
            tls.path("hosts").isEmpty()
                || !tls.path("hosts")
                    .valueStream()
                    .allMatch(host -> listed.contains(host.asString(""))))
        .map(tls -> text(tls, "/secretName"))
        .filter(name -> !name.isEmpty())
        .distinct();
  }

  /** Empty if no Secret can have that name. Only a table is sure to have none of its data. */
  private static Optional<ApiRequest> query(JsonNode ingress, String name) {
    return Optional.of(
            new ApiRequest(
                "GET",
                "/api/v1/namespaces/"
                    + Fields.namespace(ingress)
                    + "/secrets/"
                    + name
                    + "?includeObject=None",
                "Accept: application/json;as=Table;g=meta.k8s.io;v=v1",
                ""))
        .filter(_ -> name.matches("[a-z0-9][a-z0-9.-]*"));
  }

  private static Stream<Problem> unresolvedCertificates(JsonNode gateway) {
    return gateway
        .at("/status/listeners")
        .valueStream()
        .filter(listener ->
            listener
                .path("conditions")
                .valueStream()
                .anyMatch(condition ->
                    text(condition, "/reason").matches("InvalidCertificateRef|RefNotPermitted")))
        .map(listener ->
            Problem.warning(
                IngressError.ROUTE_CERTIFICATE_MISSING,
                RouteClaim.shown("Gateway", gateway),
                "Traefik cannot use the certificate of its listener " + text(listener, "/name"),
                "Create its Secret next to the Gateway. A Secret of another namespace needs a"
                    + " ReferenceGrant there."));
  }
}
