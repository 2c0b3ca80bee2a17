package dev.mainstay.cluster.nodes.data;

import dev.mainstay.cluster.api.ApiKind;
import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.api.Fields;
import dev.mainstay.controller.volumes.LocalVolume;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Finds the PersistentVolumes that are a directory or a disk of one node. */
public final class LocalVolumes {
  private LocalVolumes() {}

  /**
   * The volumes by the name of their Node. A volume has the name of its claim, if it has one. A CSI
   * volume counts if its affinity has a single value, which can also be a zone.
   */
  public static Map<String, List<String>> byNode(ApiLists api) {
    Map<String, List<String>> byNode = new HashMap<>();
    for (JsonNode volume : api.items(ApiRequest.get(ApiKind.PERSISTENT_VOLUME.path("")))) {
      JsonNode spec = volume.path("spec");
      JsonNode terms = spec.at("/nodeAffinity/required/nodeSelectorTerms");
      boolean isOnHost = spec.has("hostPath") || spec.has("local");
      terms.findValues("values").stream()
          .filter(values -> isOnHost || (terms.size() == 1 && values.size() == 1))
          .flatMap(JsonNode::valueStream)
          .forEach(node ->
              byNode.computeIfAbsent(node.asString(""), _ -> new ArrayList<>()).add(name(volume)));
    }
    return byNode;
  }

  /** The name of each volume that Kubernetes erases after its claim is deleted, by that claim. */
  public static Map<ClaimName, String> erasedWithClaims(ApiLists api) {
    Map<ClaimName, String> volumes = new HashMap<>();
    for (JsonNode volume : api.items(ApiRequest.get(ApiKind.PERSISTENT_VOLUME.path("")))) {
      if (volume.path("spec").has("claimRef")
          && !Fields.text(volume, "/spec/persistentVolumeReclaimPolicy").equals("Retain")) {
        volumes.put(ClaimName.of(new LocalVolume(volume)), Fields.name(volume));
      }
    }
    return volumes;
  }

  private static String name(JsonNode volume) {
    JsonNode claim = volume.at("/spec/claimRef");
    return claim.isEmpty()
        ? Fields.name(volume)
        : claim.path("namespace").asString("") + "/" + claim.path("name").asString("");
  }
}
