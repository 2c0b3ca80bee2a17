package dev.mainstay.cluster.checks.pods;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponses;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.remote.Excerpt;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * The namespaces in which a network policy may drop a probe on purpose.
 *
 * @param namespaces the empty name stands for the whole cluster, including its hosts
 */
public record Restrictions(Set<String> namespaces) {
  static final ApiRequest STANDARD =
      ApiRequest.listMetadata("/apis/networking.k8s.io/v1/networkpolicies");
  private static final Restrictions UNKNOWN = new Restrictions(Set.of(""));

  static Restrictions of(List<Optional<JsonNode>> lists) {
    return lists.stream().anyMatch(Optional::isEmpty)
        ? UNKNOWN
        : new Restrictions(
            lists.stream()
                .flatMap(Fields::items)
                .map(Fields::namespace)
                .collect(Collectors.toSet()));
  }

  /**
   * Includes the policy kinds of pod networks, such as CiliumNetworkPolicy and GlobalNetworkPolicy.
   */
  public static Restrictions query(KubeClient api) throws InterruptedException {
    List<ApiRequest> lists =
        Fields.items(api.tryGet(ApiRequest.discover("/apis")))
            .flatMap(group ->
                group
                    .at("/versions/0/resources")
                    .valueStream()
                    .map(kind -> Fields.text(kind, "/resource"))
                    .filter(resource -> resource.matches("[a-z]*networkpolicies"))
                    .map(resource ->
                        String.join(
                            "/",
                            "/apis",
                            Fields.name(group),
                            Fields.text(group, "/versions/0/version"),
                            resource)))
            .map(ApiRequest::listMetadata)
            .toList();
    ApiResponses responses = api.tryRead(lists);
    return lists.isEmpty()
        ? UNKNOWN
        : of(lists.stream().map(list -> responses.object(list)).toList());
  }

  public boolean applyTo(String namespace) {
    return namespaces.contains("") || namespaces.contains(namespace);
  }

  /** The clause that explains a probe without a result. */
  String explanation() {
    return namespaces.isEmpty()
        ? ""
        : ", because network policies may block the probes"
            + (namespaces.contains("")
                ? ""
                : " (namespaces: "
                    + Excerpt.of(String.join(", ", new TreeSet<>(namespaces)), 120)
                    + ")");
  }
}
