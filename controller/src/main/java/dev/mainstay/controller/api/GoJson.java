package dev.mainstay.controller.api;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/**
 * Binds JSON to records as Go does: an omitted field has the empty value of its type, and unknown
 * fields are skipped.
 */
public final class GoJson {
  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .changeDefaultNullHandling(_ -> JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY))
          .addModule(new SimpleModule().setDeserializerModifier(new EmptyRecords()))
          .build();

  private GoJson() {}

  /**
   * A blank text is an empty object. Throws {@code JacksonException} if the text is truncated or
   * does not fit.
   */
  public static <T> T read(String text, Class<T> type) {
    return MAPPER.readValue(text.isBlank() ? "{}" : text, type);
  }

  /** Throws {@link IllegalArgumentException} if {@code json} is not a {@code type}. */
  public static <T> T read(byte[] json, Class<T> type, Class<?>... parameters) {
    return Json.read(MAPPER, json, type, parameters);
  }

  public static <T> T read(JsonNode tree, Class<T> type) {
    return MAPPER.treeToValue(tree, type);
  }

  /** The items of a list. */
  public static <T> List<T> items(JsonNode list, Class<T> type) {
    return each(list.path("items").values(), type);
  }

  public static <T> List<T> each(Collection<JsonNode> trees, Class<T> type) {
    return trees.stream().map(tree -> read(tree, type)).toList();
  }

  /** Like {@link #read(String, Class)}, but empty instead of an exception. */
  public static <T> Optional<T> tryRead(String text, Class<T> type) {
    try {
      return Optional.ofNullable(read(text, type));
    } catch (JacksonException truncated) {
      return Optional.empty();
    }
  }

  /** Jackson has empty values for strings, numbers and collections, but not for records. */
  private static final class EmptyRecords extends ValueDeserializerModifier {
    @Override
    public ValueDeserializer<?> modifyDeserializer(
        DeserializationConfig config,
        BeanDescription.Supplier bean,
        ValueDeserializer<?> standard) {
      return bean.getBeanClass().isRecord() ? new OrEmpty(standard, bean.getType()) : standard;
    }
  }

  private static final class OrEmpty extends DelegatingDeserializer {
    private final JavaType type;
    private volatile @Nullable Object empty;

    OrEmpty(ValueDeserializer<?> standard, JavaType type) {
      super(standard);
      this.type = type;
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> standard) {
      return new OrEmpty(standard, type);
    }

    @Override
    public Object getEmptyValue(DeserializationContext context) {
      Object known = empty;
      if (known == null) {
        known = context.readTreeAsValue(context.getNodeFactory().objectNode(), type);
        empty = known;
      }
      return known;
    }
  }
}
