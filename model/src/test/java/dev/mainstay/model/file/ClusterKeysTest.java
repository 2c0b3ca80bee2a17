package dev.mainstay.model.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.UpstreamSpec;
import dev.mainstay.model.yaml.YamlFile;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Checks every declaration against the reader and the writer, using the key's own example. */
final class ClusterKeysTest {
  private static final String MINIMAL = "{name: a, kubernetes: 1.36.8, masters: {m1: 192.0.2.1}}";

  /** The stored configuration renames these files, and drops the credentials in these examples. */
  private static final Pattern STORED_DIFFERENTLY =
      Pattern.compile(
          "failover\\.fence.*|host\\.(files.*|prepare)|containerd\\.registries\\.NAME\\.(ca|client.*)|network\\.manifests|ssh\\.jump\\..*|upstream\\.mirrors\\..*|addons(\\.NAME\\.(chart|manifests|namespace|values|secretValues|images|wait|timeout|ignoreDrift))?");

  static Stream<DeclaredKey> keys() {
    return DeclaredKey.all().stream().filter(key -> !key.isSection());
  }

  static Stream<DeclaredKey> keysWithExample() {
    return DeclaredKey.all().stream().filter(key -> !key.example().isEmpty());
  }

  static Stream<DeclaredKey> keysWithDefault() {
    return keys().filter(key -> key.key().defaultValue().isPresent());
  }

  static Stream<DeclaredKey> storedKeys() {
    return keys().filter(key -> key.key().stored().isPresent());
  }

  @ParameterizedTest
  @MethodSource("keys")
  void isDocumented(DeclaredKey key) {
    assertThat(key.key().docs().description()).endsWith(".");
    assertThat(key.example()).isNotEmpty();
    assertThat(key.onChange()).endsWith(".");
  }

  @ParameterizedTest
  @MethodSource("keysWithExample")
  void theReaderAcceptsTheExample(DeclaredKey key) {
    assertThat(decode(example(key, _ -> {})).problems()).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("keysWithDefault")
  void theReaderAppliesTheDeclaredDefault(DeclaredKey key) {
    String name = key.key().name();
    ClusterSpec explicit =
        read(example(key, parent -> parent.put(name, key.key().defaultValue().orElseThrow())));
    assertThat(values(read(without(key)))).isEqualTo(values(explicit));
  }

  @ParameterizedTest
  @MethodSource("keys")
  void theReaderValidatesTheValue(DeclaredKey key) {
    String name = key.key().name();
    assertThat(decode(example(key, parent -> parent.put(name, List.of(List.of())))).problems())
        .anySatisfy(problem ->
            assertThat(problem.what())
                .containsPattern("^(\\S+\\.)?" + Pattern.quote(name) + "(\\[0])?: "));
  }

  @ParameterizedTest
  @MethodSource("keys")
  void theValueReachesTheSpec(DeclaredKey key) {
    Optional<ClusterSpec> without = decode(without(key)).spec();
    if (key.key().isRequired()) {
      assertThat(without).isEmpty();
    } else if (!hasOnlyOneValue(key)) {
      assertThat(without.map(ClusterKeysTest::values))
          .isNotEqualTo(Optional.of(values(read(example(key, _ -> {})))));
    }
  }

  @ParameterizedTest
  @MethodSource("storedKeys")
  void aStoredKeySurvivesWritingAndReading(DeclaredKey key) {
    ClusterSpec spec = read(example(key, _ -> {}));
    String stored = ClusterFileText.of(spec);
    assertThat(ClusterFileText.of(read(stored))).isEqualTo(stored);
    if (!hasOnlyOneValue(key)) {
      assertThat(decode(without(key)).spec().map(ClusterFileText::of))
          .isNotEqualTo(Optional.of(stored));
    }
    if (!STORED_DIFFERENTLY.matcher(key.path()).matches()) {
      assertThat(values(read(stored))).isEqualTo(values(spec));
    }
  }

  @Test
  void everyUpstreamHostAndComponentIsDeclared() {
    List<Key<?>> upstream = DeliveryKeys.UPSTREAM.type().keys();
    assertThat(Key.names(upstream.getFirst().type().keys()))
        .isSorted()
        .hasSameElementsAs(UpstreamSpec.COMPONENTS);
    assertThat(Key.names(upstream.getLast().type().keys()))
        .isSorted()
        .hasSameElementsAs(UpstreamSpec.HOSTS);
  }

  @Test
  void aReaderCannotUseAnUndeclaredKey() {
    YamlFile yaml = new YamlFile("cluster.yaml");
    Section top = Section.of(yaml, yaml.parse(MINIMAL).orElseThrow(), ClusterKeys.ALL);
    assertThatThrownBy(() -> top.get("undeclared")).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void theSchemaHasEveryKey() {
    String schema = ClusterSchema.text();
    assertThat(DeclaredKey.all())
        .allSatisfy(key -> assertThat(schema).contains("\"" + key.key().name() + "\": {"));
  }

  private static boolean hasOnlyOneValue(DeclaredKey key) {
    return key.key().type().schema().get("enum") instanceof List<?> values && values.size() == 1;
  }

  /** The spec as text, without the record of which SSH settings the file left unset. */
  private static String values(ClusterSpec spec) {
    return spec.toString().replaceAll("Defaults\\[.*?]", "");
  }

  private static String without(DeclaredKey key) {
    return example(key, parent -> parent.remove(key.key().name()));
  }

  /** A complete file with the key's example, after changing the mapping that contains the key. */
  private static String example(DeclaredKey key, Consumer<Map<String, Object>> change) {
    Load load = new Load(LoadSettings.builder().build());
    Map<String, Object> file = mapping(load.loadFromString(MINIMAL));
    file.putAll(mapping(load.loadFromString(key.example())));
    change.accept(
        parents(file, Type.mapping(ClusterKeys.ALL), key.key())
            .findFirst()
            .orElseThrow(() -> new AssertionError("the example does not set " + key)));
    return new Dump(DumpSettings.builder().build()).dumpToString(file);
  }

  /** The mappings in {@code value} that set {@code wanted}. */
  private static Stream<Map<String, Object>> parents(Object value, Type type, Key<?> wanted) {
    Collection<?> members =
        type.pathToKeys().isEmpty()
            ? List.of(value)
            : value instanceof List<?> items ? items : mapping(value).values();
    return members.stream()
        .filter(Map.class::isInstance)
        .map(ClusterKeysTest::mapping)
        .flatMap(entries ->
            type.keys().stream()
                .flatMap(key ->
                    Stream.ofNullable(entries.get(key.name()))
                        .flatMap(child ->
                            key.equals(wanted)
                                ? Stream.of(entries)
                                : parents(child, key.type(), wanted))));
  }

  @SuppressWarnings("unchecked") // all keys in the examples are strings
  private static Map<String, Object> mapping(Object value) {
    return (Map<String, Object>) value;
  }

  private static ClusterFile.Decoded decode(String text) {
    return ClusterFile.decode(text, Path.of("/files/cluster.yaml"), Path.of("/home/ada"));
  }

  private static ClusterSpec read(String text) {
    ClusterFile.Decoded decoded = decode(text);
    assertThat(decoded.problems()).as(text).isEmpty();
    return decoded.spec().orElseThrow();
  }
}
