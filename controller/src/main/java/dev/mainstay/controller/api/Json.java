package dev.mainstay.controller.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonInclude;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Reads and writes the controller's JSON. Unknown fields are ignored. */
public final class Json {
  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .changeDefaultPropertyInclusion(inclusion ->
              inclusion
                  .withValueInclusion(JsonInclude.Include.NON_NULL)
                  .withContentInclusion(JsonInclude.Include.ALWAYS))
          .build();

  private Json() {}

  /** Throws {@link IllegalArgumentException} if {@code json} is not a {@code type}. */
  public static <T> T read(byte[] json, Class<T> type) {
    return read(MAPPER, json, type);
  }

  public static <T> T read(String json, Class<T> type) {
    return read(json.getBytes(UTF_8), type);
  }

  static <T> T read(JsonMapper mapper, byte[] json, Class<T> type, Class<?>... parameters) {
    try {
      T value =
          mapper.readValue(
              json,
              parameters.length == 0
                  ? mapper.constructType(type)
                  : mapper.getTypeFactory().constructParametricType(type, parameters));
      if (value == null) {
        throw new IllegalArgumentException("the JSON is null");
      }
      return value;
    } catch (JacksonException invalid) {
      throw new IllegalArgumentException(
          "cannot read JSON as " + type.getSimpleName() + ": " + invalid.getOriginalMessage(),
          invalid);
    }
  }

  public static String write(Object value) {
    return MAPPER.writeValueAsString(value);
  }
}
