package dev.mainstay.controller.api;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A Node. */
public record Node(Metadata metadata, Spec spec, Status status) {
  public static final String ZONE = "topology.kubernetes.io/zone";

  /** {@code unschedulable} means that the node is cordoned. */
  public record Spec(boolean unschedulable, List<Taint> taints) {
    public Spec {
      taints = requireNonNullElse(taints, List.of());
    }
  }

  /** It has all fields, because a patch replaces the whole list of taints. */
  public record Taint(
      String key, @Nullable String value, String effect, @Nullable String timeAdded) {
    /** As kubectl writes it: {@code KEY=VALUE:EFFECT}. */
    @Override
    public String toString() {
      return key + (value == null || value.isEmpty() ? "" : "=" + value) + ":" + effect;
    }
  }

  /** What the kubelet has reported last. */
  public record Status(List<Condition> conditions, Info nodeInfo) {
    public Status {
      conditions = requireNonNullElse(conditions, List.of());
      nodeInfo = requireNonNullElse(nodeInfo, new Info(""));
    }
  }

  /** The ID changes with each boot. */
  public record Info(@JsonProperty("bootID") String bootId) {}

  public Optional<Condition> ready() {
    return Condition.find(status.conditions(), Condition.READY);
  }

  public boolean isReady() {
    return Condition.isReady(status.conditions());
  }
}
