package dev.mainstay.controller.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/** A list of objects, or one part of it. */
public record Page<T>(Position metadata, List<T> items) {
  /** {@code next} is empty on the last page. */
  public record Position(String resourceVersion, @JsonProperty("continue") String next) {}

  /** Throws {@link IllegalArgumentException} if {@code json} is not a list of {@code type}. */
  @SuppressWarnings("unchecked") // The class of the items is the type's parameter.
  public static <T> Page<T> read(byte[] json, Class<T> type) {
    return GoJson.read(json, Page.class, type);
  }
}
