package dev.mainstay.controller.volumes;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** A PersistentVolume of the add-on local-storage: a directory on one node. */
public record LocalVolume(JsonNode object) {
  public static final String PROVISIONED_BY = "pv.kubernetes.io/provisioned-by";
  public static final String PROVISIONER = "rancher.io/local-path";
  public static final String HOSTNAME = "kubernetes.io/hostname";

  private static final Pattern PATH = Pattern.compile("(?!.*/[.]{1,2}(/|$))(/[^/\\p{Cntrl}]+){2,}");

  /** Empty for any other volume. */
  public static Optional<LocalVolume> of(JsonNode object) {
    LocalVolume volume = new LocalVolume(object);
    JsonNode terms = object.at("/spec/nodeAffinity/required/nodeSelectorTerms");
    JsonNode rule = terms.at("/0/matchExpressions/0");
    return Optional.of(volume)
        .filter(_ ->
            volume.annotation(PROVISIONED_BY).equals(PROVISIONER)
                && PATH.matcher(volume.path()).matches()
                && terms.size() == 1
                && rule.path("key").asString("").equals(HOSTNAME)
                && rule.path("operator").asString("").equals("In")
                && rule.path("values").size() == 1);
  }

  public String name() {
    return text("/metadata/name");
  }

  /** The name of its Node. */
  public String node() {
    return text("/spec/nodeAffinity/required/nodeSelectorTerms/0/matchExpressions/0/values/0");
  }

  public String path() {
    return text("/spec/hostPath/path") + text("/spec/local/path");
  }

  public String namespace() {
    return text("/spec/claimRef/namespace");
  }

  public String claimName() {
    return text("/spec/claimRef/name");
  }

  /** {@code NAMESPACE/NAME}. */
  public String claim() {
    return namespace() + "/" + claimName();
  }

  /** Empty if the volume is only reserved for a claim of that name. */
  public String claimUid() {
    return text("/spec/claimRef/uid");
  }

  public String storageClass() {
    return text("/spec/storageClassName");
  }

  public String capacity() {
    return text("/spec/capacity/storage");
  }

  /** Empty if it is not set. */
  public String annotation(String key) {
    return object.at("/metadata/annotations").path(key).asString("");
  }

  /** Whether {@code claim} is bound to this volume, and outlives its pods. */
  public boolean belongsTo(JsonNode claim) {
    return claim.at("/metadata/uid").asString("").equals(claimUid())
        && claim.at("/spec/volumeName").asString("").equals(name())
        && !claim.at("/metadata/ownerReferences").findValuesAsString("kind").contains("Pod");
  }

  /** The names that {@code pod} has for this volume; empty if it does not use it. */
  public List<String> namesIn(JsonNode pod) {
    return pod.at("/spec/volumes")
        .valueStream()
        .filter(_ -> pod.at("/metadata/namespace").asString("").equals(namespace()))
        .filter(volume ->
            volume.at("/persistentVolumeClaim/claimName").asString("").equals(claimName()))
        .map(volume -> volume.path("name").asString(""))
        .toList();
  }

  private String text(String pointer) {
    return object.at(pointer).asString("");
  }
}
