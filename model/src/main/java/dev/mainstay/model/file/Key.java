package dev.mainstay.model.file;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The declaration of one key of the cluster file.
 *
 * <p>A {@link Section} accepts only declared keys. {@link ClusterFileText}, {@link ClusterSchema}
 * and the reference page are generated from the declarations.
 *
 * @param <S> what the writer takes the value from: the cluster, or a part of it such as a node
 * @param foreignNames what other installers call this key, in lower case and without hyphens or
 *     underscores
 * @param stored returns the value for the stored configuration; empty for a key that is not stored
 * @param reader returns the value of a {@link FeatureKey}; empty for its default and for other keys
 */
record Key<S>(
    String name,
    Type type,
    boolean isRequired,
    Optional<Object> defaultValue,
    Docs docs,
    List<String> foreignNames,
    Optional<Function<S, ?>> stored,
    BiFunction<Section, Fields, Optional<?>> reader) {

  /**
   * The text of the reference page, in Markdown. An empty example or {@code onChange} is inherited
   * from the enclosing key.
   *
   * @param defaultRule describes a default that is not one fixed value
   * @param example a YAML document, starting at the top level of the file, that sets the key
   * @param onChange what a change of the key does to a running cluster
   */
  record Docs(String description, String defaultRule, String example, String onChange) {}

  /** Starts the declaration of a key. */
  static Builder key(String name, Type type, String description) {
    return new Builder(name, type, description);
  }

  /** Starts the declaration of a key that groups other keys; {@link Builder#containing} ends it. */
  static Builder section(String name, String description) {
    return new Builder(name, Type.mapping(List.of()), description);
  }

  static List<String> names(List<? extends Key<?>> keys) {
    return keys.stream().map(key -> key.name()).toList();
  }

  /** The stored values of {@code keys} in the order of their declaration. */
  static <S> Map<String, Object> write(List<Key<S>> keys, S source) {
    Map<String, Object> entries = new LinkedHashMap<>();
    for (Key<S> key : keys) {
      key.stored
          .flatMap(stored -> key.toWrite(stored.apply(source)))
          .ifPresent(value -> entries.put(key.name, value));
    }
    return entries;
  }

  /** The stored values of each of the named {@code entries}, in the order of their names. */
  static <S> Map<String, Object> writeEach(List<Key<S>> keys, Map<String, S> entries) {
    Map<String, Object> written = new TreeMap<>();
    entries.forEach((name, entry) -> written.put(name, write(keys, entry)));
    return written;
  }

  private Optional<?> toWrite(Object value) {
    boolean isOmitted =
        (value instanceof Map<?, ?> map && map.isEmpty())
            || (value instanceof List<?> list && list.isEmpty())
            || defaultValue.equals(Optional.of(value));
    return value instanceof Optional<?> explicit
        ? explicit
        : isOmitted ? Optional.empty() : Optional.of(value);
  }

  /** Mutable: a declaration in progress. The last call specifies how the key is stored. */
  static final class Builder {
    private final String name;
    private final String description;
    private Type type;
    private boolean isRequired;
    private Optional<Object> defaultValue = Optional.empty();
    private String defaultRule = "";
    private String example = "";
    private String onChange = "";
    private List<String> foreignNames = List.of();
    private BiFunction<Section, Fields, Optional<?>> reader = (_, _) -> Optional.empty();

    private Builder(String name, Type type, String description) {
      this.name = name;
      this.type = type;
      this.description = description;
    }

    Builder required() {
      isRequired = true;
      return this;
    }

    /** The default as it would be written in the file: a string, a number or a boolean. */
    Builder byDefault(Object value) {
      defaultValue = Optional.of(value);
      return this;
    }

    /** Describes a default that depends on other things, or the exceptions to a fixed one. */
    Builder defaultRule(String text) {
      defaultRule = text;
      return this;
    }

    Builder example(String yaml) {
      example = yaml.strip();
      return this;
    }

    Builder onChange(String text) {
      onChange = text;
      return this;
    }

    /** Names for which the reader suggests this key. */
    Builder elsewhereCalled(String... names) {
      foreignNames = List.of(names);
      return this;
    }

    /**
     * Ends the declaration of a key that is part of the stored configuration.
     *
     * @param value returns a plain YAML value, which is omitted if it is the default or an empty
     *     collection; or an {@code Optional}, which is written whenever it is present. It must not
     *     contain a secret.
     */
    <S> Key<S> storedAs(Function<S, ?> value) {
      return build(Optional.of(value));
    }

    /**
     * Ends the declaration of a feature's top-level key, as in {@code readAs("", Section::text,
     * text -> text)}. Once {@link ClusterKeys} lists the key, it is validated, documented and
     * stored, and {@code ClusterSpec.get} returns its value.
     *
     * @param absent the value if the file omits the key; it is not stored
     * @param read gets the top level and the key's name, and reports an invalid value
     * @param stored converts the value to plain YAML, which must not contain a secret
     */
    <T> FeatureKey<T> readAs(
        T absent, BiFunction<Section, String, Optional<T>> read, Function<T, ?> stored) {
      return readWithFiles(absent, (top, _) -> read.apply(top, name), stored);
    }

    /** The same for a key that refers to files or secrets. */
    <T> FeatureKey<T> readWithFiles(
        T absent, BiFunction<Section, Fields, Optional<T>> read, Function<T, ?> stored) {
      reader = (top, fields) -> read.apply(top, fields).filter(value -> !value.equals(absent));
      return new FeatureKey<>(this, absent, stored);
    }

    /** Ends the declaration of a secret, or of a key that only concerns the control machine. */
    <S> Key<S> notStored() {
      return build(Optional.empty());
    }

    /** Ends the declaration of a section. */
    <S> Key<S> containing(List<Key<S>> keys) {
      type = Type.mapping(keys);
      return storedAs(source -> write(keys, source));
    }

    /** Ends the declaration of a section that exists only if {@code part} is present. */
    <S, P> Key<S> containing(Function<S, Optional<P>> part, List<Key<P>> keys) {
      type = Type.mapping(keys);
      return storedAs(source -> part.apply(source).map(present -> write(keys, present)));
    }

    private <S> Key<S> build(Optional<Function<S, ?>> stored) {
      return new Key<>(
          name,
          type,
          isRequired,
          defaultValue,
          new Docs(description, defaultRule, example, onChange),
          foreignNames,
          stored,
          reader);
    }
  }
}
