package dev.mainstay.operations.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Duration;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

/** Writes documents as JSON. Golden tests hold their form. */
public final class Json {
  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
          .changeDefaultPropertyInclusion(
              inclusion -> inclusion.withValueInclusion(JsonInclude.Include.NON_NULL))
          .build();

  private Json() {}

  /** An indented document, without a line break at the end. */
  public static String text(Object document) {
    return MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(document);
  }

  /** A document on a single line, for a stream of several. */
  public static String line(Object document) {
    return MAPPER.writeValueAsString(document);
  }

  static double seconds(Duration duration) {
    return duration.toMillis() / 1000.0;
  }
}
