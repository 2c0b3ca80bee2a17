package dev.mainstay.controller.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A Node. */
public record Node(Metadata metadata, Spec spec, Status status) {
  public static final String ZONE = "topology.kubernetes.io/zone";
  public static final String OUT_OF_SERVICE = "node.kubernetes.io/out-of-service";

  /** {@code unschedulable} means that the node is cordoned. */
  public record Spec(boolean unschedulable, List<Taint> taints) {}

  /** It has all fields, because a patch replaces the whole list of taints. */
  public record Taint(
      String key,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) String value,
      String effect,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) String timeAdded) {
    /** As kubectl writes it: {@code KEY=VALUE:EFFECT}. */
    @Override
    public String toString() {
      return key + (value.isEmpty() ? "" : "=" + value) + ":" + effect;
    }
  }

  /** What the kubelet has reported last. */
  public record Status(
      List<Condition> conditions, Info nodeInfo, Map<String, String> allocatable) {}

  /** The ID changes with each boot. */
  public record Info(@JsonProperty("bootID") String bootId) {}

  public String name() {
    return metadata.name();
  }

  public Optional<Condition> ready() {
    return Condition.find(status.conditions(), Condition.READY);
  }

  public boolean isReady() {
    return Condition.isReady(status.conditions());
  }

  /** Whether it is Ready, and has not been deleted. */
  public boolean isInService() {
    return isReady() && !metadata.isTerminating();
  }

  public boolean hasTaint(String key) {
    return spec.taints().stream().anyMatch(taint -> taint.key().equals(key));
  }

  /** Whether its machine is confirmed to be off. */
  public boolean isFenced() {
    return hasTaint(OUT_OF_SERVICE) && !isInService();
  }
}
