package dev.mainstay.features.volumes;

import dev.mainstay.cluster.api.Fields;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.controller.api.Json;
import dev.mainstay.controller.volumes.Backup;
import dev.mainstay.controller.volumes.LocalVolume;
import dev.mainstay.controller.volumes.Snapshot;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Builds the PersistentVolumes that Mainstay creates. Pure. */
public final class PersistentVolumes {
  /** A moved or restored volume keeps its last backup here, until its new node has made one. */
  static final String LAST_BACKUP = "mainstay.dev/last-backup";

  private static final String POLICY = "persistentVolumeReclaimPolicy";

  /** What a backup or a directory remembers of its volume. {@code reclaimPolicy} may be empty. */
  public record Properties(
      String storageClass, String capacity, List<String> accessModes, String reclaimPolicy) {
    public static Properties of(Snapshot snapshot) {
      return new Properties(
          snapshot.tag(Snapshot.STORAGE_CLASS),
          snapshot.tag(Snapshot.CAPACITY),
          List.of(snapshot.tag(Snapshot.ACCESS_MODES).split("[+]", -1)),
          snapshot.reclaimPolicy().orElse(""));
    }
  }

  private PersistentVolumes() {}

  public static String reclaimPolicy(LocalVolume volume) {
    return volume.object().path("spec").path(POLICY).asString("Retain");
  }

  public static ObjectNode withReclaimPolicy(JsonNode volume, String policy) {
    ObjectNode copy = (ObjectNode) volume.deepCopy();
    copy.withObject("/spec").put(POLICY, policy);
    return copy;
  }

  /** Empty for a volume that does not exist in the API. */
  public static Optional<Instant> created(LocalVolume volume) {
    return Optional.of(Fields.text(volume.object(), "/metadata/creationTimestamp"))
        .filter(text -> !text.isEmpty())
        .map(Instant::parse);
  }

  /** Whether the kubelet would create a missing directory, and start a pod without its data. */
  public static boolean startsEmpty(LocalVolume volume) {
    return volume.object().path("spec").has("hostPath")
        && !Fields.text(volume.object(), "/spec/hostPath/type").equals("Directory");
  }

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
   * A volume without a place, for a claim that has none. If the claim does not exist yet, the
   * volume is reserved for its name.
   */
  public static JsonNode forClaim(ClaimName name, ClusterVolumes all, Properties earlier) {
    JsonNode claim = all.claim(name);
    String storageClass = claim.at("/spec/storageClassName").asString(earlier.storageClass());
    String reclaimPolicy =
        earlier.reclaimPolicy().isEmpty()
            ? all.storageClass(storageClass).path("reclaimPolicy").asString("Retain")
            : earlier.reclaimPolicy();
    ObjectNode volume = JsonMapper.shared().createObjectNode();
    String lost = Fields.text(claim, "/spec/volumeName");
    volume
        .putObject("metadata")
        .put("name", lost.isEmpty() ? "pvc-" + UUID.randomUUID() : lost)
        .putObject("annotations")
        .put(LocalVolume.PROVISIONED_BY, LocalVolume.PROVISIONER);
    ObjectNode spec =
        volume.putObject("spec").put(POLICY, reclaimPolicy).put("storageClassName", storageClass);
    spec.putObject("capacity")
        .put("storage", claim.at("/spec/resources/requests/storage").asString(earlier.capacity()));
    ObjectNode reference =
        spec.putObject("claimRef")
            .put("apiVersion", "v1")
            .put("kind", "PersistentVolumeClaim")
            .put("namespace", name.namespace())
            .put("name", name.name());
    if (claim.isMissingNode()) {
      earlier.accessModes().forEach(spec.putArray("accessModes")::add);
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
