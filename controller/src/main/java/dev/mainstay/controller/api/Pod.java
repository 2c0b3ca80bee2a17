package dev.mainstay.controller.api;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A pod. */
public record Pod(Metadata metadata, Spec spec, PodStatus status) {
  /** Identifies a pod. A later pod with the same name has another UID. */
  public record Ref(String namespace, String name, String uid) {
    public String path() {
      return "/api/v1/namespaces/" + namespace + "/pods/" + name;
    }
  }

  /**
   * The parts of a pod's specification that decide where it can run. {@code nodeName} is empty
   * until it is scheduled.
   */
  public record Spec(
      String nodeName,
      List<Volume> volumes,
      List<Container> containers,
      List<Container> initContainers,
      List<Container> ephemeralContainers,
      List<Toleration> tolerations,
      Map<String, String> nodeSelector,
      Affinity affinity,
      List<Affinity.Term> topologySpreadConstraints,
      Resources resources,
      Map<String, String> overhead,
      List<Object> resourceClaims,
      String schedulerName,
      int priority) {
    /** Whether a container mounts {@code volume} for writing. */
    public boolean writesTo(Volume volume) {
      return Stream.of(containers, initContainers, ephemeralContainers)
          .flatMap(List::stream)
          .flatMap(container -> container.volumeMounts().stream())
          .anyMatch(mount -> mount.name().equals(volume.name()) && !mount.readOnly());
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
      return field("persistentVolumeClaim", "claimName");
    }

    /** A field of its source; empty if the volume has another type. */
    public Optional<String> field(String type, String name) {
      return fields.get(type) instanceof Map<?, ?> source
          ? Optional.ofNullable(source.get(name)).map(String::valueOf)
          : Optional.empty();
    }

    /** Such as {@code emptyDir} or {@code persistentVolumeClaim}. */
    public String type() {
      return fields.keySet().stream().filter(key -> !key.equals("name")).findFirst().orElse("");
    }
  }

  /** A container. Only a sidecar has a restart policy. */
  public record Container(
      String image,
      String imagePullPolicy,
      String restartPolicy,
      Resources resources,
      List<Port> ports,
      List<Mount> volumeMounts) {}

  /** Quantities by the name of their resource. */
  public record Resources(Map<String, String> requests) {}

  /** {@code hostPort} is 0 unless the pod takes a port of its node. */
  public record Port(int hostPort, String protocol, @JsonProperty("hostIP") String hostIp) {}

  /** The use of the volume {@code name}. */
  public record Mount(String name, boolean readOnly) {}

  /** Without {@code tolerationSeconds}, it lasts forever. */
  public record Toleration(
      String key, String operator, String value, String effect, Optional<Long> tolerationSeconds) {

    public boolean tolerates(Node.Taint taint) {
      return (key.isEmpty() || key.equals(taint.key()))
          && (effect.isEmpty() || effect.equals(taint.effect()))
          && (operator.equals("Exists") || value.equals(taint.value()));
    }
  }

  /** {@code NAMESPACE/NAME}. */
  public String qualifiedName() {
    return metadata.qualifiedName();
  }

  /**
   * {@code NAMESPACE/NAME} of its controller, or of itself. The pods of a Deployment keep it
   * through a rolling update.
   */
  public String workload() {
    String hash = "-" + metadata.label("pod-template-hash");
    String name = metadata.controller().map(Metadata.Owner::name).orElse(metadata.name());
    return metadata.namespace()
        + "/"
        + (name.endsWith(hash) ? name.substring(0, name.length() - hash.length()) : name);
  }

  /** Its condition, if the scheduler has found no node for it and is not making room on one. */
  public Optional<Condition> unschedulable() {
    return Condition.find(status.conditions(), "PodScheduled")
        .filter(scheduled -> scheduled.reason().equals("Unschedulable"))
        .filter(_ -> node().isEmpty() && !isTerminating() && status.nominatedNodeName().isEmpty());
  }

  /**
   * Whether it has the annotation with which cluster-autoscaler or Karpenter would keep it running.
   */
  public boolean forbidsEviction() {
    return metadata.annotation("cluster-autoscaler.kubernetes.io/safe-to-evict").equals("false")
        || metadata.annotation("karpenter.sh/do-not-disrupt").equals("true");
  }

  /** Empty if it is not scheduled. */
  public String node() {
    return spec.nodeName();
  }

  public boolean isTerminating() {
    return metadata.isTerminating();
  }

  public boolean isReady() {
    return Condition.isReady(status.conditions());
  }

  /** Whether it is ready, and has not been deleted. */
  public boolean isInService() {
    return isReady() && !isTerminating();
  }

  public boolean hasExited() {
    return List.of("Succeeded", "Failed").contains(status.phase());
  }

  /**
   * Whether it belongs to a DaemonSet or is a static pod. A drain leaves such a pod where it is.
   */
  public boolean isAgent() {
    return metadata.isOwnedBy("DaemonSet", "Node");
  }

  public String path() {
    return ref().path();
  }

  public Ref ref() {
    return new Ref(metadata.namespace(), metadata.name(), metadata.uid());
  }

  /** The API version and the kind of its controller, such as {@code apps/v1 ReplicaSet}. */
  public String controller() {
    return metadata.controller().map(owner -> owner.apiVersion() + " " + owner.kind()).orElse("");
  }
}
