package dev.mainstay.model.file;

import dev.mainstay.model.AddonSource;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.ChartValues;
import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.ImageSource;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.SecretSource;
import dev.mainstay.model.UpstreamSpec;
import dev.mainstay.model.yaml.KubernetesYaml;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/** Reads {@code addons}. */
record AddonsReader(YamlFile yaml, Fields fields, List<NodeSpec> nodes, NetworkSpec network) {
  /** Helm's limit for the name of a release. */
  private static final int MAX_NAME_LENGTH = 53;

  private static final Duration MAX_TIMEOUT = Duration.ofHours(24);
  private static final Pattern IMAGE =
      Pattern.compile(
          "([\\w.-]+(:\\d+)?/)?[a-z0-9][a-z0-9._/-]*(?=[:@])(:\\w[\\w.-]{0,127})?(@sha256:[0-9a-f]{64})?");

  /** The add-ons of the file whose top level is {@code top}, in file order. */
  List<AddonSpec> read(Section top) {
    List<AddonSpec> addons = new ArrayList<>();
    top.get("addons")
        .filter(value -> !isNull(value))
        .map(yaml::entries)
        .orElse(Map.of())
        .forEach((name, value) -> addon(name, value).ifPresent(addons::add));
    return addons;
  }

  private static boolean isNull(Value value) {
    return value.node().getTag().equals(Tag.NULL);
  }

  private Optional<AddonSpec> addon(String name, Value value) {
    if (!isNull(value) && !(value.node() instanceof MappingNode)) {
      yaml.error(
          ClusterFileError.WRONG_VALUE_TYPE,
          value,
          "must be a mapping (key: value)",
          "To install a built-in add-on, write `"
              + name
              + ": {}`. To leave an add-on out, delete its entry.");
      return Optional.empty();
    }
    Section entries =
        isNull(value)
            ? Section.empty(yaml, AddonKeys.ADDON)
            : Section.of(yaml, value, AddonKeys.ADDON);
    checkName(name, value, entries);
    Optional<AddonSource> source =
        new AddonSourceReader(yaml, fields, nodes, network).read(name, value, entries);
    String namespace = entries.text("namespace").orElse(AddonSpec.DEFAULT_NAMESPACE);
    ChartValues values = values(entries);
    List<ImageSource> images =
        entries.items("images").stream().flatMap(item -> image(item).stream()).toList();
    boolean isAwaited = entries.bool("wait").orElse(true);
    Duration timeout = timeout(entries);
    boolean ignoreDrift = entries.bool("ignoreDrift").orElse(false);
    Map<String, List<String>> ignoreFields = entries.named("ignoreFields", this::ignoredPaths);
    boolean serverSideApply = entries.bool("serverSideApply").orElse(true);
    return source.map(from ->
        new AddonSpec(
            name,
            from instanceof AddonSource.BuiltIn builtIn ? builtIn.addon().namespace() : namespace,
            from,
            values,
            images,
            isAwaited,
            timeout,
            ignoreDrift,
            ignoreFields,
            serverSideApply));
  }

  private void checkName(String name, Value value, Section entries) {
    if (!NodeName.isValid(name) || name.length() > MAX_NAME_LENGTH) {
      yaml.error(
          ClusterFileError.INVALID_NAME,
          value,
          "\"" + name + "\" is not a valid name for an add-on",
          "Use at most " + MAX_NAME_LENGTH + " lower-case letters, digits and hyphens.");
    } else if (nodes.stream().anyMatch(node -> node.name().value().equals(name))) {
      yaml.error(
          ClusterFileError.INVALID_NAME,
          value,
          "a node has the same name",
          "Give the add-on another name, because `--remove` accepts the names of both nodes and"
              + " add-ons.");
    } else if (name.equals(AddonSpec.CILIUM)
        && network.plugin() == NetworkSpec.Plugin.CILIUM
        && (entries.has("chart") || entries.has("manifests"))) {
      yaml.error(
          ClusterFileError.INVALID_NAME,
          value,
          "`network.plugin: cilium` already installs an add-on with this name",
          "To change Cilium's settings, keep only `values` here. To install your own chart instead,"
              + " set `network.plugin` to `none`.");
    }
  }

  private ChartValues values(Section entries) {
    List<Value> layers =
        entries.get("values").filter(it -> !isNull(it)).map(fields::oneOrMore).orElse(List.of());
    Optional<String> inline = layers.isEmpty() ? Optional.empty() : inlineValues(layers.getLast());
    List<Path> files =
        layers.stream()
            .limit(layers.size() - inline.stream().count())
            .flatMap(layer -> fields.file(layer).stream())
            .toList();
    Map<String, SecretSource> secrets = new HashMap<>();
    Map<String, Value> paths = entries.get("secretValues").map(yaml::entries).orElse(Map.of());
    paths.forEach((path, secret) -> {
      if (path.startsWith("[")
          || ChartValues.parts(path).stream()
              .anyMatch(part ->
                  part.isEmpty() || (part.startsWith("[") && ChartValues.index(part).isEmpty()))
          || paths.keySet().stream()
              .anyMatch(other -> other.startsWith(path + ".") || other.startsWith(path + "["))) {
        yaml.error(
            ClusterFileError.INVALID_VALUE,
            secret,
            "is not the path of a single value",
            "Use a path such as auth.password or env[0].value. One path must not contain another.");
      }
      fields.secret(secret).ifPresent(source -> secrets.put(path, source));
    });
    return new ChartValues(files, inline.orElse(""), secrets);
  }

  /** The YAML of a mapping or of a block of text. Empty for a path. */
  private static Optional<String> inlineValues(Value value) {
    return switch (value.node()) {
      case MappingNode mapping -> Optional.of(KubernetesYaml.verbatim(mapping));
      case ScalarNode text when text.getValue().matches("(?s)\\{.*}|.*(\\n|: ).*") ->
          Optional.of(text.getValue());
      default -> Optional.empty();
    };
  }

  private List<String> ignoredPaths(String object, Value list) {
    List<String> paths =
        yaml.items(list).stream().flatMap(item -> yaml.text(item).stream()).toList();
    if (!object.matches("[A-Z]\\w*(/[^/\\s]+)?")
        || !paths.stream().allMatch(path -> path.matches("(?!metadata$)\\w[^*\\s]*"))) {
      yaml.error(
          ClusterFileError.INVALID_VALUE,
          list,
          "does not name an object and its fields",
          "Write the kind and the paths as a plan shows them, for example `Deployment/web:"
              + " [spec.replicas]`.");
    }
    return paths;
  }

  private Optional<ImageSource> image(Value value) {
    if (value.node() instanceof MappingNode) {
      Section entries = Section.of(yaml, value, AddonKeys.PRIVATE_IMAGE);
      Optional<UpstreamSpec.Login> login = fields.login(value, entries, "REGISTRY_PASSWORD");
      return entries
          .required(value, "image", "registry.example.com/web:1.2")
          .flatMap(this::reference)
          .map(reference -> new ImageSource.Reference(reference, login));
    }
    return yaml.text(value)
        .flatMap(text ->
            text.matches(".*\\.(tar|tar\\.gz|tgz)")
                ? fields.file(value).map(ImageSource.Archive::new)
                : reference(value)
                    .map(reference -> new ImageSource.Reference(reference, Optional.empty())));
  }

  private Optional<String> reference(Value value) {
    return yaml.text(
        value,
        IMAGE.asMatchPredicate(),
        ClusterFileError.INVALID_VALUE,
        _ -> "is not an image reference with a tag or a digest",
        "Use a reference such as nginx:1.29. The name of an image archive must end in .tar,"
            + " .tar.gz or .tgz.");
  }

  private Duration timeout(Section entries) {
    return entries
        .duration(
            "timeout",
            time -> time.isPositive() && time.compareTo(MAX_TIMEOUT) <= 0,
            _ -> "must be between 1s and 24h",
            "Use a value such as 90s or 15m.")
        .orElse(AddonSpec.DEFAULT_TIMEOUT);
  }
}
