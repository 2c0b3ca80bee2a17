package dev.mainstay.cluster.volumes;

import dev.mainstay.cluster.api.Fields;
import dev.mainstay.controller.api.Json;
import dev.mainstay.controller.volumes.Backup;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.controller.volumes.Snapshot;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Builds the PersistentVolumes that Mainstay creates. Pure. */
public final class PersistentVolumes {
  /** A moved or restored volume keeps its last backup here, until its new node has made one. */
  static final String LAST_BACKUP = "mainstay.dev/last-backup";

  private PersistentVolumes() {}

  /** {@code volume} without the fields that the API server sets. */
  static ObjectNode withoutState(JsonNode volume) {
    ObjectNode copy =
        JsonMapper.shared()
            .createObjectNode()
            .put("apiVersion", "v1")
            .put("kind", "PersistentVolume");
    copy.set(
        "metadata",
        ((ObjectNode) volume.path("metadata")).deepCopy().retain("name", "labels", "annotations"));
    copy.set("spec", volume.path("spec").deepCopy());
    copy.withObject("/spec/claimRef").remove("resourceVersion");
    return copy;
  }

  /**
   * The same volume in another place. The kubelet refuses to create its directory, so no pod starts
   * with an empty one.
   */
  public static ObjectNode at(JsonNode volume, String node, String directory) {
    ObjectNode moved = withoutState(volume);
    ObjectNode spec = moved.withObject("/spec");
    if (spec.has("local")) {
      spec.withObject("/local").put("path", directory);
    } else {
      spec.putObject("hostPath").put("path", directory).put("type", "Directory");
    }
    spec.putObject("nodeAffinity")
        .putObject("required")
        .putArray("nodeSelectorTerms")
        .addObject()
        .putArray("matchExpressions")
        .addObject()
        .put("key", LocalVolume.HOSTNAME)
        .put("operator", "In")
        .putArray("values")
        .add(node);
    moved.withObject("/metadata/annotations").put("local.path.provisioner/selected-node", node);
    return moved;
  }

  public static JsonNode withLastBackup(JsonNode volume, Optional<Backup> backup) {
    ObjectNode copy = withoutState(volume);
    backup.ifPresent(
        last -> copy.withObject("/metadata/annotations").put(LAST_BACKUP, Json.write(last)));
    return copy;
  }

  /**
   * A volume without a place, for a claim that has none.
   *
   * @param claim a missing node if it does not exist yet; the volume is then reserved for its name
   * @param backup has the properties of the volume that was backed up
   */
  public static JsonNode forClaim(
      ClaimName name, JsonNode claim, Snapshot backup, String reclaimPolicy) {
    ObjectNode volume = JsonMapper.shared().createObjectNode();
    String lost = Fields.text(claim, "/spec/volumeName");
    volume
        .putObject("metadata")
        .put("name", lost.isEmpty() ? "pvc-" + UUID.randomUUID() : lost)
        .putObject("annotations")
        .put(LocalVolume.PROVISIONED_BY, LocalVolume.PROVISIONER);
    ObjectNode spec =
        volume
            .putObject("spec")
            .put("persistentVolumeReclaimPolicy", reclaimPolicy)
            .put(
                "storageClassName",
                claim.at("/spec/storageClassName").asString(backup.tag(Snapshot.STORAGE_CLASS)));
    spec.putObject("capacity")
        .put(
            "storage",
            claim.at("/spec/resources/requests/storage").asString(backup.tag(Snapshot.CAPACITY)));
    ObjectNode reference =
        spec.putObject("claimRef")
            .put("apiVersion", "v1")
            .put("kind", "PersistentVolumeClaim")
            .put("namespace", name.namespace())
            .put("name", name.name());
    if (claim.isMissingNode()) {
      Stream.of(backup.tag(Snapshot.ACCESS_MODES).split("[+]", -1))
          .forEach(spec.putArray("accessModes")::add);
    } else {
      reference.set("uid", claim.at("/metadata/uid"));
      spec.set("accessModes", claim.at("/spec/accessModes"));
    }
    return volume;
  }

  /** A new claim for the reserved {@code volume}. */
  public static JsonNode claimFor(LocalVolume volume) {
    ObjectNode claim =
        JsonMapper.shared()
            .createObjectNode()
            .put("apiVersion", "v1")
            .put("kind", "PersistentVolumeClaim");
    claim.putObject("metadata").put("name", volume.claimName());
    ObjectNode spec =
        claim
            .putObject("spec")
            .put("volumeName", volume.name())
            .put("storageClassName", volume.storageClass());
    spec.set("accessModes", volume.object().at("/spec/accessModes"));
    spec.withObject("/resources/requests").put("storage", volume.capacity());
    return claim;
  }
}
