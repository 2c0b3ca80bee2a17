package dev.mainstay.controller.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import static java.util.Objects.requireNonNullElse;
/** A list of objects, or one part of it. */
public record Page<T>(Position metadata, List<T> items) {
  /** {@code next} is empty on the last page. */
  public record Position(String resourceVersion, @JsonProperty("continue") String next) {
    public Position {
      next = requireNonNullElse(next, "");
    }
  }

  public Page {
    items = requireNonNullElse(items, List.of());
  }
}
