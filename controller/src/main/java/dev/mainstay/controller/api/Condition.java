package dev.mainstay.controller.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/** A condition of a Node, a pod or another object. A missing text is empty. */
public record Condition(
    String type,
    String status,
    String reason,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) String message,
    String lastTransitionTime,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) String lastHeartbeatTime) {
  public static final String READY = "Ready";

  public static Condition of(String type, String status, String reason, Instant now) {
    return new Condition(
        type, status, reason, "", now.truncatedTo(ChronoUnit.SECONDS).toString(), "");
  }

  public static Optional<Condition> find(List<Condition> conditions, String type) {
    return conditions.stream().filter(one -> one.type().equals(type)).findFirst();
  }

  /** Whether the object that has {@code conditions} is ready. */
  public static boolean isReady(List<Condition> conditions) {
    return find(conditions, READY).filter(ready -> ready.status().equals("True")).isPresent();
  }
}
