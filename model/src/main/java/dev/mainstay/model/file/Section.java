package dev.mainstay.model.file;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.GoDuration;
import dev.mainstay.model.Worded;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.snakeyaml.engine.v2.nodes.MappingNode;

/**
 * The entries of one mapping in a cluster file, together with the keys that are declared for it.
 * Asking for an undeclared key is a bug and throws {@link IllegalArgumentException}.
 */
record Section(YamlFile yaml, List<? extends Key<?>> keys, Map<String, Value> entries) {

  /** Reads {@code mapping}, and reports each entry that is not one of {@code keys}. */
  static Section of(YamlFile yaml, Value mapping, List<? extends Key<?>> keys) {
    List<String> names = Key.names(keys);
    return new Section(
        yaml,
        keys,
        yaml.entries(mapping, names, YamlFile.listOf(names), name -> equivalent(name, keys)));
  }

  /** A mapping that sets none of {@code keys}. */
  static Section empty(YamlFile yaml, List<? extends Key<?>> keys) {
    return new Section(yaml, keys, Map.of());
  }

  /** A mapping, or any other value as the short form of one that sets only {@code name}. */
  static Section shorthand(YamlFile yaml, String name, Value value, List<? extends Key<?>> keys) {
    return value.node() instanceof MappingNode
        ? of(yaml, value, keys)
        : new Section(yaml, keys, Map.of(name, value));
  }

  static Optional<String> equivalent(String foreign, List<? extends Key<?>> keys) {
    String plain = foreign.toLowerCase(Locale.ROOT).replaceAll("[-_]", "");
    return keys.stream()
        .filter(key -> key.foreignNames().contains(plain))
        .findFirst()
        .map(key -> key.name());
  }

  Key<?> key(String name) {
    for (Key<?> key : keys) {
      if (key.name().equals(name)) {
        return key;
      }
    }
    throw new IllegalArgumentException(
        name + " is not one of the declared keys " + Key.names(keys));
  }

  /** This section with another value for the key {@code name}. */
  Section with(String name, Value value) {
    Map<String, Value> changed = new LinkedHashMap<>(entries);
    changed.put(key(name).name(), value);
    return new Section(yaml, keys, changed);
  }

  /** The same entries, for a reader that asks for {@code others}. */
  Section declaring(List<? extends Key<?>> others) {
    return new Section(yaml, others, all());
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  boolean has(String name) {
    return get(name).isPresent();
  }

  /** The unchecked value, for a reader that has its own rules and messages. */
  Optional<Value> get(String name) {
    return Optional.ofNullable(entries.get(key(name).name()));
  }

  /** The entries with a declared key, in file order. */
  Map<String, Value> all() {
    Map<String, Value> declared = new LinkedHashMap<>(entries);
    declared.keySet().retainAll(Key.names(keys));
    return declared;
  }

  /** The nested section; empty if the file omits it. Each call reports its problems again. */
  Section section(String name) {
    return section(name, key(name).type().keys());
  }

  /** The same for a key whose type does not list its {@code nested} keys. */
  Section section(String name, List<? extends Key<?>> nested) {
    return get(name).map(value -> of(yaml, value, nested)).orElseGet(() -> empty(yaml, nested));
  }

  /** Reads each entry of a mapping whose keys the user chooses; empty if the file omits it. */
  <V> Map<String, V> named(String name, BiFunction<String, Value, V> reader) {
    Map<String, V> values = new LinkedHashMap<>();
    get(name)
        .map(yaml::entries)
        .orElse(Map.of())
        .forEach((key, value) -> values.put(key, reader.apply(key, value)));
    return values;
  }

  /** The string; empty if it is not set, or after reporting that the declared type rejects it. */
  Optional<String> text(String name) {
    Type type = key(name).type();
    Optional<String> text = get(name).flatMap(yaml::text);
    if (text.isPresent() && !type.accepts(text.get())) {
      boolean isDuration = type.equals(Type.DURATION);
      error(
          ClusterFileError.INVALID_VALUE,
          name,
          "must be " + (isDuration ? "a duration" : type.words()) + ", not \"" + text.get() + "\"",
          isDuration ? "Write a number and a unit, such as 30s, 15m, 1h30m or 7d." : "");
      return Optional.empty();
    }
    return text;
  }

  /** The one of {@code constants} that a key with a choice of words names. */
  <E extends Worded> Optional<E> choice(String name, E[] constants) {
    return text(name).flatMap(word -> Worded.find(constants, word));
  }

  /** The strings of a list; empty if it is not set. */
  List<String> texts(String name) {
    return items(name).stream().flatMap(item -> yaml.text(item).stream()).toList();
  }

  /** The boolean; empty if it is not set, or after reporting that it is something else. */
  Optional<Boolean> bool(String name) {
    Optional<String> text = get(name).flatMap(yaml::text);
    if (text.isPresent() && !text.get().matches("(?i)true|false")) {
      error(
          ClusterFileError.INVALID_VALUE,
          name,
          "must be true or false, not \"" + text.get() + "\"",
          "");
      return Optional.empty();
    }
    return text.map(Boolean::parseBoolean);
  }

  /** The integer; empty if it is not set, or after reporting that it is out of range. */
  Optional<Integer> number(String name) {
    return number(name, key(name).type().minimum());
  }

  /** The same, where other settings require a higher minimum than the declared one. */
  Optional<Integer> number(String name, int minimum) {
    return get(name).flatMap(value -> yaml.number(value, minimum, key(name).type().maximum()));
  }

  /** Reports an error at the key {@code name}, which the file must set. */
  void error(ClusterFileError code, String name, String what, String advice) {
    yaml.error(code, get(name).orElseThrow(), what, advice);
  }

  /** The same for a warning. */
  void warning(ClusterFileError code, String name, String what, String advice) {
    yaml.warning(code, get(name).orElseThrow(), what, advice);
  }

  /** Reads every {@link FeatureKey}. Returns the values that are not defaults, by key. */
  Map<String, Object> features(Fields fields) {
    Map<String, Object> values = new LinkedHashMap<>();
    keys.forEach(
        key -> key.reader().apply(this, fields).ifPresent(value -> values.put(key.name(), value)));
    return values;
  }

  /** The value of a key; otherwise empty, with a problem at the {@code mapping} of this section. */
  Optional<Value> required(Value mapping, String name, String example) {
    if (!has(name)) {
      yaml.error(
          ClusterFileError.MISSING_KEY,
          mapping,
          name + " is missing",
          "Add the key, for example `" + name + ": " + example + "`.");
    }
    return get(name);
  }

  /** The items of a list; none if the key is missing. */
  List<Value> items(String name) {
    return get(name).map(yaml::items).orElse(List.of());
  }

  /** A duration if it is valid; otherwise empty, with a problem about its text. */
  Optional<Duration> duration(
      String name, Predicate<Duration> isValid, UnaryOperator<String> what, String advice) {
    Optional<String> text = text(name);
    Optional<Duration> valid = text.flatMap(GoDuration::parse).filter(isValid);
    if (text.isPresent() && valid.isEmpty()) {
      error(ClusterFileError.INVALID_DURATION, name, what.apply(text.get()), advice);
    }
    return valid;
  }
}
