package dev.mainstay.model.file;

import dev.mainstay.model.NodeName;
import dev.mainstay.model.Worded;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The values that a key accepts.
 *
 * @param words the type as messages and the reference page name it
 * @param schema the type as a JSON Schema
 * @param keys the declared keys inside such a value
 * @param pathToKeys the part of a path between the key's name and the names of its nested {@code
 *     keys}: {@code .NAME} for named entries, {@code []} for a list, or nothing
 */
record Type(String words, Map<String, Object> schema, List<Key<?>> keys, String pathToKeys) {
  static final Type STRING = json("string", "string");
  static final Type BOOLEAN = json("boolean", "boolean");
  static final Type PATH = json("path", "string");
  static final Type DNS_LABEL = matching("DNS label", "^" + NodeName.LABEL + "$");
  static final Type DURATION =
      matching("duration", "^(?=.)([0-9]+d)?([0-9]+h)?([0-9]+m)?([0-9]+s)?$");
  static final Type HTTP_URL = matching("HTTP or HTTPS URL", "^https?://");
  static final Type PORT = integer(1, 65_535);
  static final Type SCALAR = json("string, number or boolean", "string", "number", "boolean");
  static final Type HOST =
      json("IP address, DNS name or ssh_config alias", "string")
          .with(
              "anyOf",
              List.of(
                  Map.of("format", "ipv4"),
                  Map.of("format", "ipv6"),
                  Map.of("pattern", "^[A-Za-z0-9_][A-Za-z0-9._+-]*$")));

  /** Any value of the given JSON types. */
  static Type json(String words, String... types) {
    return new Type(
        words, Map.of("type", types.length == 1 ? types[0] : List.of(types)), List.of(), "");
  }

  /** A string in which {@code pattern} is found. */
  static Type matching(String words, String pattern) {
    return json(words, "string").with("pattern", pattern);
  }

  static Type integer(int minimum, int maximum) {
    return json("integer from " + minimum + " to " + maximum, "integer")
        .with("minimum", minimum)
        .with("maximum", maximum);
  }

  /** One of a fixed set of strings. */
  static Type choice(List<String> values) {
    String others = String.join(", ", values.subList(0, values.size() - 1));
    return new Type(
        others.isEmpty() ? values.getLast() : others + " or " + values.getLast(),
        Map.of("enum", values),
        List.of(),
        "");
  }

  static Type choice(Worded... values) {
    return choice(Stream.of(values).map(Worded::word).toList());
  }

  static Type listOf(String words, Type item) {
    return new Type(words, json(words, "array").with("items", item.schema).schema, item.keys, "[]");
  }

  /** A mapping whose keys the user chooses. */
  static Type mapOf(String words, Type value) {
    return new Type(
        words,
        json(words, "object").with("additionalProperties", value.schema).schema,
        value.keys,
        ".NAME");
  }

  /** The same, if those keys must be of the type {@code name}. */
  static Type mapOf(String words, Type name, Type value) {
    return mapOf(words, value).with("propertyNames", name.schema);
  }

  /** A mapping that may have only the declared {@code keys}. */
  static Type mapping(List<? extends Key<?>> keys) {
    Map<String, Object> properties = new LinkedHashMap<>();
    for (Key<?> key : keys) {
      Type described =
          key.type().with("description", key.docs().description().lines().findFirst().orElse(""));
      properties.put(
          key.name(),
          key.defaultValue()
              .map(value -> described.with("default", value))
              .orElse(described)
              .schema);
    }
    Type type =
        new Type("mapping", Map.of("type", "object"), List.copyOf(keys), "")
            .with("additionalProperties", false);
    List<String> required = Key.names(keys.stream().filter(key -> key.isRequired()).toList());
    return (required.isEmpty() ? type : type.with("required", required))
        .with("properties", properties);
  }

  /** A value in a short or a long form. Only the long form may contain declared keys. */
  static Type either(Type shortForm, Type longForm) {
    return new Type(
        shortForm.words + ", or " + longForm.words,
        Map.of("anyOf", List.of(shortForm.schema, longForm.schema)),
        longForm.keys,
        longForm.pathToKeys);
  }

  /**
   * This type for a second key, whose nested keys the reference page describes at the first one.
   */
  Type describedElsewhere() {
    return new Type(words, schema, List.of(), "");
  }

  /** This type with one more JSON Schema keyword. */
  Type with(String keyword, Object value) {
    Map<String, Object> extended = new LinkedHashMap<>(schema);
    extended.put(keyword, value);
    return new Type(words, extended, keys, pathToKeys);
  }

  /** Whether {@code text} is one of the choices and has the pattern, if the type has any. */
  boolean accepts(String text) {
    return !(schema.get("enum") instanceof List<?> choices && !choices.contains(text))
        && !(schema.get("pattern") instanceof String pattern
            && !Pattern.compile(pattern).matcher(text).find());
  }

  int minimum() {
    return schema.get("minimum") instanceof Integer minimum ? minimum : 0;
  }

  int maximum() {
    return schema.get("maximum") instanceof Integer maximum ? maximum : Integer.MAX_VALUE;
  }

  /** This type, or a list of it. */
  Type orList() {
    return new Type(
        words + ", or a list of them", either(this, listOf(words, this)).schema, keys, pathToKeys);
  }
}
