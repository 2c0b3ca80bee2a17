package dev.mainstay.controller.api;

import static java.util.Objects.requireNonNullElse;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** A condition of a Node or a pod. */
public record Condition(String type, String status, String reason, String lastTransitionTime) {
  public Condition {
    reason = requireNonNullElse(reason, "");
    lastTransitionTime = requireNonNullElse(lastTransitionTime, "");
  }

  public static Condition of(String type, String status, String reason, Instant now) {
    return new Condition(type, status, reason, now.truncatedTo(ChronoUnit.SECONDS).toString());
  }
}
