package dev.mainstay.controller.api;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonCreator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A pod. */
public record Pod(Metadata metadata, Spec spec) {
  /** Identifies a pod. A later pod with the same name has another UID. */
  public record Ref(String namespace, String name, String uid) {}

  /** The parts of a pod's specification that decide whether it can move. */
  public record Spec(
      List<Volume> volumes,
      List<Container> containers,
      List<Container> initContainers,
      List<Toleration> tolerations,
      Map<String, String> nodeSelector,
      List<Object> resourceClaims) {
    public Spec {
      volumes = requireNonNullElse(volumes, List.of());
      containers = requireNonNullElse(containers, List.of());
      initContainers = requireNonNullElse(initContainers, List.of());
      tolerations = requireNonNullElse(tolerations, List.of());
      nodeSelector = requireNonNullElse(nodeSelector, Map.of());
      resourceClaims = requireNonNullElse(resourceClaims, List.of());
    }
  }

  /** It has the field {@code name}, and one field that is named after its type. */
  public record Volume(Map<String, Object> fields) {
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public Volume {}

    public String name() {
      return String.valueOf(fields.get("name"));
    }

    /** The name of its PersistentVolumeClaim. */
    public Optional<String> claim() {
      return fields.get("persistentVolumeClaim") instanceof Map<?, ?> source
          ? Optional.of(String.valueOf(source.get("claimName")))
          : Optional.empty();
    }

    /** Such as {@code emptyDir} or {@code persistentVolumeClaim}. */
    public String type() {
      return fields.keySet().stream().filter(key -> !key.equals("name")).findFirst().orElse("");
    }
  }

  /** A container. */
  public record Container(List<Mount> volumeMounts) {
    public Container {
      volumeMounts = requireNonNullElse(volumeMounts, List.of());
    }
  }

  /** The use of the volume {@code name}. */
  public record Mount(String name, boolean readOnly) {}

  /** Without {@code tolerationSeconds}, it lasts forever. */
  public record Toleration(
      String key, String operator, String value, String effect, @Nullable Long tolerationSeconds) {
    public Toleration {
      key = requireNonNullElse(key, "");
      operator = requireNonNullElse(operator, "");
      value = requireNonNullElse(value, "");
      effect = requireNonNullElse(effect, "");
    }

    public boolean tolerates(Node.Taint taint) {
      return (key.isEmpty() || key.equals(taint.key()))
          && (effect.isEmpty() || effect.equals(taint.effect()))
          && (operator.equals("Exists") || value.equals(requireNonNullElse(taint.value(), "")));
    }
  }

  public Ref ref() {
    return new Ref(metadata.namespace(), metadata.name(), metadata.uid());
  }

  /** The API version and the kind of its controller, such as {@code apps/v1 ReplicaSet}. */
  public String controller() {
    return metadata.ownerReferences().stream()
        .filter(Metadata.Owner::controller)
        .map(owner -> owner.apiVersion() + " " + owner.kind())
        .findFirst()
        .orElse("");
  }
}
