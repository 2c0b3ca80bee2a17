package dev.mainstay.features.addons.helm;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.features.addons.objects.ApiKinds;
import dev.mainstay.features.addons.objects.Drift;
import dev.mainstay.features.addons.objects.ManagedFields;
import dev.mainstay.features.addons.releases.ReleaseName;
import dev.mainstay.model.AddonSpec;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Builds the requests that apply a manifest as Helm would.
 *
 * @param owner the release to record on each object; empty for prerequisites
 */
record Applier(String manager, boolean isServerSide, Optional<ReleaseName> owner) {
  static Applier ofRelease(ReleaseName name, boolean isServerSide) {
    return new Applier("helm", isServerSide, Optional.of(name));
  }

  /** Its field manager marks the CRDs and namespaces that an add-on has applied. */
  static Applier ofPrerequisites(AddonSpec addon) {
    return new Applier("mainstay-addon-" + addon.name(), true, Optional.empty());
  }

  /** A CRD no longer counts once somebody else has replaced its versions. */
  boolean manages(KubeObject live) {
    return ManagedFields.of(live)
        .filter(entry -> ManagedFields.manager(entry).equals(manager))
        .anyMatch(entry -> !live.id().isCrd() || entry.at("/fieldsV1/f:spec").has("f:versions"));
  }

  /** {@code manifest} as it is sent. The path of the request determines its namespace. */
  KubeObject labelled(KubeObject manifest) {
    ObjectNode tree = (ObjectNode) manifest.tree().deepCopy();
    ObjectNode metadata = tree.withObjectProperty("metadata").without("namespace");
    owner.ifPresent(release -> {
      strings(metadata, "labels").put("app.kubernetes.io/managed-by", "Helm");
      strings(metadata, "annotations")
          .put("meta.helm.sh/release-name", release.name())
          .put("meta.helm.sh/release-namespace", release.namespace());
    });
    return manifest.with(tree);
  }

  private static ObjectNode strings(ObjectNode metadata, String name) {
    JsonNode given = metadata.path(name);
    ObjectNode map = metadata.putObject(name);
    given.forEachEntry((key, value) -> map.set(key, value.isNull() ? map.stringNode("") : value));
    return map;
  }

  ApiRequest request(ApiKind kind, KubeObject manifest, Optional<KubeObject> live) {
    JsonNode body = labelled(manifest).tree();
    String path = kind.path(manifest.id());
    ApiRequest request;
    if (isServerSide) {
      request =
          ApiRequest.patch(path, "apply-patch+yaml", body)
              .with("force", "true")
              .with("fieldValidation", "Strict");
    } else if (live.isEmpty()) {
      request = ApiRequest.send("POST", kind.path(manifest.id().namespace()), body);
    } else {
      request =
          ApiRequest.patch(
              path,
              isCustom(manifest) ? "merge-patch+json" : "strategic-merge-patch+json",
              Drift.patch(body, live.get().tree(), !isCustom(manifest)));
    }
    return request.with("fieldManager", manager);
  }

  static boolean isCustom(KubeObject manifest) {
    return ApiKinds.STANDARD.inAnyVersion(manifest).isEmpty();
  }
}
