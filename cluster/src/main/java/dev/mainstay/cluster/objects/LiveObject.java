package dev.mainstay.cluster.objects;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.ApiResponse;
import dev.mainstay.cluster.api.ApiResponses;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.Manifests;
import dev.mainstay.cluster.api.ObjectId;
import dev.mainstay.cluster.pipeline.ObjectGroup;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * Addresses and finds the objects of an {@link ObjectGroup}, whose kinds all have a regular plural.
 */
public final class LiveObject {
  private LiveObject() {}

  static ApiKind kind(KubeObject object) {
    ObjectId id = object.id();
    return new ApiKind(
        object.apiVersion(),
        id.kind(),
        id.kind().toLowerCase(Locale.ROOT) + "s",
        !id.namespace().isEmpty());
  }

  static String path(KubeObject object) {
    return kind(object).path(object.id());
  }

  public static ApiRequest read(KubeObject object) {
    return ApiRequest.get(path(object));
  }

  /** The objects in a YAML resource, without the placeholders that {@code @} encloses. */
  public static List<KubeObject> declaredIn(String yaml) {
    return List.copyOf(Manifests.parse(yaml.replaceAll("@[A-Z_0-9]+@", ""), ""));
  }

  /** The Deployment or DaemonSet among {@code objects}. */
  public static Optional<KubeObject> workloadOf(List<KubeObject> objects) {
    return objects.stream().filter(object -> object.id().group().equals("apps")).findFirst();
  }

  /**
   * {@code objects} without the ServiceAccount, roles and ConfigMaps that their workload no longer
   * uses, because the user has given it others. Empty if the workload is unknown.
   */
  public static List<KubeObject> inUse(List<KubeObject> objects, ApiResponses live) {
    ApiResponse workload = live.to(read(workloadOf(objects).orElseThrow()));
    if (!workload.isSuccess()) {
      return workload.isNotFound() ? objects : List.of();
    }
    JsonNode pod = workload.body().at("/spec/template/spec");
    boolean usesAccount =
        objects.stream()
            .map(KubeObject::id)
            .anyMatch(id ->
                id.kind().equals("ServiceAccount")
                    && id.name().equals(pod.path("serviceAccountName").asString("")));
    return objects.stream()
        .filter(object ->
            switch (object.id().kind()) {
              case "ConfigMap" ->
                  pod.path("volumes")
                      .valueStream()
                      .anyMatch(volume ->
                          Fields.text(volume, "/configMap/name").equals(object.id().name()));
              case "ServiceAccount", "ClusterRole", "ClusterRoleBinding" -> usesAccount;
              default -> true;
            })
        .toList();
  }
}
