package dev.mainstay.model.file;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.ComponentSettings;
import dev.mainstay.model.ComponentSettings.ContainerdSettings;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.RegistrySpec;
import dev.mainstay.model.RuntimeSpec;
import dev.mainstay.model.SecretSource;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the {@code containerd} key of the cluster, of a pool or of a node. */
record ContainerdReader(YamlFile yaml, Fields fields) {
  private static final Pattern PROXY =
      Pattern.compile("(https?|socks5h?)://[^\\s\"'\\\\%$/]+(:[0-9]{1,5})?/?");

  ContainerdSettings read(Section parent) {
    Section entries = parent.section("containerd", ContainerdKeys.SETTINGS);
    return new ContainerdSettings(
        entries.named("registryMirrors", this::mirrors),
        entries.get("proxy").flatMap(value -> proxy(value, entries.section("proxy"))),
        entries.named("registries", this::registry),
        entries.named("runtimes", this::runtime));
  }

  private RegistrySpec registry(String host, Value value) {
    if (!ContainerdKeys.REGISTRY.matcher(host).matches() || host.equals("_default")) {
      yaml.error(
          ClusterFileError.INVALID_ADDRESS,
          value,
          "is not the host of a registry",
          "Use a host without a scheme or a path, such as registry.example.com or"
              + " registry.example.com:5000.");
    }
    Section entries = Section.of(yaml, value, ContainerdKeys.REGISTRY_ACCESS);
    if (entries.has("clientCert") != entries.has("clientKey")) {
      yaml.error(
          ClusterFileError.MISSING_KEY,
          value,
          "needs both clientCert and clientKey, or neither",
          "Set both, for example `clientCert: client.pem, clientKey: {file: client.key}`.");
    }
    boolean isPlainHttp = entries.bool("plainHTTP").orElse(false);
    if (isPlainHttp && (entries.has("ca") || entries.has("clientCert"))) {
      yaml.error(
          ClusterFileError.INVALID_VALUE,
          value,
          "a registry without TLS cannot use certificates",
          "Remove either `plainHTTP` or the certificates.");
    }
    Optional<SecretSource> key = entries.get("clientKey").flatMap(fields::secret);
    return new RegistrySpec(
        entries.get("ca").flatMap(fields::file),
        fields.login(value, entries, "REGISTRY_PASSWORD"),
        entries
            .get("clientCert")
            .flatMap(fields::file)
            .flatMap(certificate -> key.map(its -> new RegistrySpec.Client(certificate, its))),
        isPlainHttp);
  }

  private RuntimeSpec runtime(String name, Value value) {
    if (!NodeName.isValid(name)) {
      NodesReader.notALabel(yaml, value, name);
    } else if (name.equals("runc")) {
      yaml.error(
          ClusterFileError.MANAGED_SETTING,
          value,
          "runc is the default runtime, which Mainstay configures itself",
          "Give the runtime another name.");
    }
    Section entries = Section.of(yaml, value, ContainerdKeys.RUNTIME);
    return new RuntimeSpec(
        entries.text("type").orElse(RuntimeSpec.RUNC_SHIM), entries.text("binary"));
  }

  private Optional<ComponentSettings.Proxy> proxy(Value value, Section its) {
    Optional<String> url = its.get("url").flatMap(yaml::text);
    if (url.isEmpty() || !PROXY.matcher(url.get()).matches()) {
      yaml.error(
          url.isEmpty() ? ClusterFileError.MISSING_KEY : ClusterFileError.INVALID_URL,
          its.get("url").orElse(value),
          // the URL may contain a password
          url.isEmpty() ? "url is missing" : "is not the URL of a proxy",
          "Set url to a value such as http://proxy.example.com:3128.");
      return Optional.empty();
    }
    List<String> except =
        its.items("except").stream().flatMap(item -> exception(item).stream()).toList();
    return Optional.of(new ComponentSettings.Proxy(url.get(), except));
  }

  private Optional<String> exception(Value value) {
    return yaml.text(
        value,
        text -> text.matches("[A-Za-z0-9.*:/_-]+"),
        ClusterFileError.INVALID_ADDRESS,
        text -> "\"" + text + "\" is not a host, a domain or a network",
        "Use a value such as registry.example.com, .example.com or 192.0.2.0/24.");
  }

  /** The registry names a folder on the host, and URLs stand in a file there. */
  private List<String> mirrors(String registry, Value urls) {
    if (!ContainerdKeys.REGISTRY.matcher(registry).matches()) {
      yaml.error(
          ClusterFileError.INVALID_ADDRESS,
          urls,
          "\"" + registry + "\" is not the host of a registry",
          "Use a host such as docker.io or registry.example.com:5000, or _default for all other"
              + " registries.");
    }
    return yaml.items(urls).stream().flatMap(url -> mirror(url).stream()).toList();
  }

  private Optional<String> mirror(Value value) {
    return yaml.text(
        value,
        ContainerdKeys.MIRROR.asMatchPredicate(),
        ClusterFileError.INVALID_URL,
        _ -> "is not the URL of a mirror",
        "Use a URL such as https://mirror.example.com.");
  }
}
