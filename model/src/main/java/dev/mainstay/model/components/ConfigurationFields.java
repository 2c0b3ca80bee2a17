package dev.mainstay.model.components;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.ResourceText;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * Reads and validates the fields of a component's configuration. The component itself ignores
 * unknown fields, and fails to start if a value has the wrong type. The type of a field determines
 * how its value is read: {@code cpu: 1} is a string, and {@code failSwapOn: no} is false.
 *
 * <p>kubelet-fields.txt and kube-proxy-fields.txt list one field per line: its path, its type, and
 * the Kubernetes minor version that added it, if that is newer than the oldest supported one.
 * {@code dev/component-fields.go} generates these files.
 */
public final class ConfigurationFields {
  /**
   * A component that has a configuration file.
   *
   * @param reference the page of the Kubernetes reference that lists its fields
   */
  public record Component(String program, String reference) {
    public static final Component KUBELET = new Component("kubelet", "kubelet-config.v1beta1");
    public static final Component KUBE_PROXY =
        new Component("kube-proxy", "kube-proxy-config.v1alpha1");

    private String file() {
      return program + "-fields.txt";
    }
  }

  private static final Pattern DURATION =
      Pattern.compile("[-+]?(0|(([0-9]+(\\.[0-9]*)?|\\.[0-9]+)(ns|us|µs|μs|ms|s|m|h))+)");
  private static final Pattern QUANTITY =
      Pattern.compile(
          "[-+]?([0-9]+(\\.[0-9]*)?|\\.[0-9]+)([eE][-+]?[0-9]{1,2}|[KMGTPE]i|[numkMGTPE])?");
  private static final Pattern TIME =
      Pattern.compile(
          "[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\\.[0-9]+)?(Z|[-+][0-9]{2}:[0-9]{2})");
  private static final Pattern UNSET = Pattern.compile("~|null|Null|NULL");
  private static final Pattern TRUE = Pattern.compile("(?i)true|yes|on|y");
  private static final Pattern FALSE = Pattern.compile("(?i)false|no|off|n");
  private static final Pattern DECIMAL =
      Pattern.compile("[-+]?([0-9]+(\\.[0-9]*)?|\\.[0-9]+)(e[-+]?[0-9]{1,2})?");
  private static final BigInteger INT32 = BigInteger.valueOf(Integer.MAX_VALUE);
  private static final BigInteger UINT32 = BigInteger.valueOf(0xffff_ffffL);
  private static final BigInteger INT64 = BigInteger.valueOf(Long.MAX_VALUE);

  /** One field. {@code since} is the Kubernetes minor version that added it, or 0. */
  private record Field(String type, int since) {}

  private final Component component;
  private final YamlFile yaml;
  private final Optional<KubernetesVersion> version;
  private final Map<String, Field> fields;
  private final ManagedSettings.Values managed;

  /**
   * Reads nothing yet.
   *
   * @param yaml gets the problems
   * @param version the cluster's; where it is unknown, the fields of all versions are known
   */
  public ConfigurationFields(
      Component component,
      YamlFile yaml,
      Optional<KubernetesVersion> version,
      ManagedSettings.Values managed) {
    this.managed = managed;
    this.component = component;
    this.fields = fields(component.file());
    this.yaml = yaml;
    this.version = version;
  }

  private static Map<String, Field> fields(String file) {
    Map<String, Field> fields = new TreeMap<>();
    ResourceText.of(ConfigurationFields.class, file)
        .lines()
        .map(line -> line.split(" ", -1))
        .forEach(words ->
            fields.put(
                words[0], new Field(words[1], words.length > 2 ? Integer.parseInt(words[2]) : 0)));
    return fields;
  }

  /**
   * The settings as plain values of the types that the component wants; a problem for each that it
   * would not take, which is not among them.
   */
  public Map<String, Object> read(Value settings) {
    yaml.entry(settings, "containerRuntimeEndpoint")
        .filter(entry -> !isUnset(entry) && !isContainerd(YamlFile.firstScalar(entry).orElse("")))
        .ifPresent(entry ->
            yaml.error(
                ClusterFileError.MANAGED_SETTING,
                entry,
                "Mainstay supports only the containerd that it installs",
                "Remove the field. To run pods with another OCI runtime, use"
                    + " `containerd.runtimes`."));
    return object(settings, "");
  }

  /** Whether a kubelet with this runtime endpoint, which may be empty, uses containerd's socket. */
  public static boolean isContainerd(String endpoint) {
    return endpoint.matches("|(unix://)?(/var)?/run/containerd/containerd\\.sock");
  }

  private Map<String, Object> object(Value value, String path) {
    String prefix = path.isEmpty() ? "" : path + ".";
    List<String> known =
        fields.keySet().stream()
            .filter(field -> field.startsWith(prefix))
            .map(field -> field.substring(prefix.length()))
            .filter(name -> name.matches("\\w+"))
            .toList();
    Map<String, Object> settings = new HashMap<>();
    Map<String, Value> entries =
        path.isEmpty()
            ? yaml.entries(
                value,
                known,
                "for all fields, see kubernetes.io/docs/reference/config-api/"
                    + component.reference(),
                _ -> Optional.empty())
            : yaml.entries(value, known);
    entries.forEach((key, entry) -> {
      Field field = fields.get(prefix + key);
      boolean isManaged = path.isEmpty() && managed.handle(key, entry, yaml);
      if (!isManaged && field != null && isThere(field, entry) && !isUnset(entry)) {
        value(entry, prefix + key, field.type()).ifPresent(its -> settings.put(key, its));
      }
    });
    return settings;
  }

  private boolean isThere(Field field, Value entry) {
    if (version.isEmpty() || version.get().minor() >= field.since()) {
      return true;
    }
    yaml.error(
        ClusterFileError.FIELD_NEEDS_NEWER_KUBERNETES,
        entry,
        "this %s field requires Kubernetes 1.%s or later, but the cluster file specifies %s"
            .formatted(component.program(), field.since(), version.get()),
        "Remove the field.");
    return false;
  }

  /** Whether Kubernetes reads {@code value} as none, and takes its default. */
  private static boolean isUnset(Value value) {
    return value.node() instanceof ScalarNode scalar
        && scalar.isPlain()
        && UNSET.matcher(scalar.getValue()).matches();
  }

  private Optional<Object> value(Value value, String path, String type) {
    return switch (type) {
      case "object" -> Optional.of(object(value, path));
      case "map" -> Optional.of(map(value, path + ".*"));
      case "list" -> Optional.of(list(value, path + "[]"));
      default -> scalar(value, type);
    };
  }

  private Map<String, Object> map(Value value, String path) {
    Map<String, Object> map = new HashMap<>();
    yaml.entries(value)
        .forEach(
            (key, entry) -> value(entry, path, type(path)).ifPresent(its -> map.put(key, its)));
    return map;
  }

  private List<Object> list(Value value, String path) {
    List<Object> list = new ArrayList<>();
    for (Value item : yaml.items(value)) {
      value(item, path, type(path)).ifPresent(list::add);
    }
    return list;
  }

  private String type(String path) {
    Field field = fields.get(path);
    if (field == null) {
      throw new IllegalStateException(component.file() + " lacks " + path);
    }
    return field.type();
  }

  private Optional<Object> scalar(Value value, String type) {
    if (!(value.node() instanceof ScalarNode scalar) || isUnset(value)) {
      return wrong(value, type);
    }
    boolean isNothing = scalar.getTag().equals(Tag.NULL);
    String text = isNothing ? "" : scalar.getValue();
    Optional<Object> read =
        switch (type) {
          case "string" -> isNothing ? Optional.of(text) : yaml.text(value).map(Object.class::cast);
          case "time" -> matching(text, TIME);
          case "bool" ->
              TRUE.matcher(text).matches()
                  ? Optional.of(true)
                  : Optional.<Object>of(false).filter(no -> FALSE.matcher(text).matches());
          case "int32" -> whole(text, INT32.negate().subtract(BigInteger.ONE), INT32);
          case "uint32" -> whole(text, BigInteger.ZERO, UINT32);
          case "int64" -> whole(text);
          case "float32", "float64" ->
              whole(text)
                  .or(() ->
                      Optional.<Object>of(text)
                          .filter(its -> DECIMAL.matcher(text.toLowerCase(Locale.ROOT)).matches())
                          .map(number -> Double.valueOf(text)));
          case "duration" -> matching(text, DURATION);
          // nanoseconds, or a duration
          case "timeormetaduration" -> whole(text).or(() -> matching(text, DURATION));
          case "quantity", "quantityvalue" ->
              (scalar.isPlain() ? whole(text) : Optional.<Object>empty())
                  .or(() -> matching(text, QUANTITY));
          default -> throw new IllegalStateException(component.file() + " has a type " + type);
        };
    return read.isPresent() ? read : wrong(value, type);
  }

  private static Optional<Object> matching(String text, Pattern form) {
    return form.matcher(text).matches() ? Optional.of(text) : Optional.empty();
  }

  private Optional<Object> wrong(Value value, String type) {
    yaml.error(
        ClusterFileError.WRONG_VALUE_TYPE,
        value,
        "must be %s, not %s"
            .formatted(
                switch (type) {
                  case "string" -> "text";
                  case "time" -> "a time (2026-01-31T12:00:00Z)";
                  case "bool" -> "true or false";
                  case "int32", "int64", "uint32" -> "a whole number";
                  case "float32", "float64" -> "a number";
                  case "quantity", "quantityvalue" -> "a quantity (500m, 1Gi)";
                  default -> "a duration (30s, 5m, 1h30m)";
                },
                YamlFile.shown(value.node())),
        "");
    return Optional.empty();
  }

  private static Optional<Object> whole(String text) {
    return whole(text, INT64.negate().subtract(BigInteger.ONE), INT64);
  }

  /** A whole number as YAML 1.1 writes it, which Kubernetes reads: 200, 0xc8, 0310, 1_000, 2e2. */
  private static Optional<Object> whole(String text, BigInteger from, BigInteger to) {
    String plain = text.replace("_", "").toLowerCase(Locale.ROOT);
    String sign = plain.startsWith("-") ? "-" : "";
    String digits = plain.replaceFirst("^[-+]", "");
    BigInteger number;
    if (digits.matches("0x[0-9a-f]+")) {
      number = new BigInteger(sign + digits.substring(2), 16);
    } else if (digits.matches("0b[01]+")) {
      number = new BigInteger(sign + digits.substring(2), 2);
    } else if (digits.matches("0o?[0-7]+")) {
      number = new BigInteger(sign + digits.replace("o", ""), 8);
    } else if (DECIMAL.matcher(plain).matches()) {
      BigDecimal decimal = new BigDecimal(plain);
      if (decimal.stripTrailingZeros().scale() > 0) {
        return Optional.empty();
      }
      number = decimal.toBigInteger();
    } else {
      return Optional.empty();
    }
    if (number.compareTo(from) < 0 || number.compareTo(to) > 0) {
      return Optional.empty();
    }
    return Optional.of(number.bitLength() < 32 ? (Object) number.intValue() : number.longValue());
  }
}
