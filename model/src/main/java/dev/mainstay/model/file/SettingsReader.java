package dev.mainstay.model.file;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.ComponentSettings;
import dev.mainstay.model.ComponentSettings.ContainerdSettings;
import dev.mainstay.model.Controller;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.components.ApiServerFlags;
import dev.mainstay.model.components.ConfigurationFields;
import dev.mainstay.model.components.ConfigurationFields.Component;
import dev.mainstay.model.components.ControllerFlags;
import dev.mainstay.model.components.ManagedSettings;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Reads the settings that a cluster file passes to Kubernetes components and to containerd. */
final class SettingsReader {

  // with another one kube-proxy does not start, on no node
  private static final List<String> KUBE_PROXY_MODES = List.of("", "iptables", "ipvs", "nftables");
  private static final Pattern PROXY =
      Pattern.compile("(https?|socks5h?)://[^\\s\"'\\\\%$/]+(:[0-9]{1,5})?/?");
  private final YamlFile yaml;
  private final YamlFile componentYaml;
  private final Function<String, Path> path;
  private final boolean isOnDisk;
  private final ManagedSettings managed;

  /**
   * Reads nothing yet.
   *
   * @param componentYaml where the problems of kubelet's and kube-proxy's settings go
   * @param path what a path in the file leads to
   * @param isOnDisk whether files that it names are looked at
   */
  SettingsReader(
      YamlFile yaml,
      YamlFile componentYaml,
      Function<String, Path> path,
      boolean isOnDisk,
      ManagedSettings managed) {
    this.managed = managed;
    this.yaml = yaml;
    this.componentYaml = componentYaml;
    this.path = path;
    this.isOnDisk = isOnDisk;
  }

  /** The settings of the file whose top level has {@code entries}, with {@code etcd}'s flags. */
  ComponentSettings read(
      Section entries, Optional<KubernetesVersion> version, Map<String, String> etcd) {
    Map<String, Object> kubelet =
        entries
            .get("kubelet")
            .map(value ->
                new ConfigurationFields(
                        Component.KUBELET, componentYaml, version, managed.kubelet())
                    .read(value))
            .orElse(Map.of());
    ApiServerFlags.Flags apiServer =
        entries
            .get("apiServer")
            .map(value -> new ApiServerFlags(yaml, path, isOnDisk).read(value, managed.apiServer()))
            .orElse(new ApiServerFlags.Flags(Map.of(), Map.of()));
    Map<String, Object> kubeProxy =
        entries
            .get("kubeProxy")
            .filter(value -> !NetworkReader.isWord(value))
            .map(value -> kubeProxy(value, version))
            .orElse(Map.of());
    Map<String, List<String>> mirrors = new HashMap<>();
    Section containerd = entries.section("containerd");
    Optional<ComponentSettings.Proxy> proxy =
        containerd.get("proxy").flatMap(value -> proxy(value, containerd.section("proxy")));
    for (Value its : containerd.get("registryMirrors").stream().toList()) {
      yaml.entries(its).forEach((registry, urls) -> mirrors.put(registry, mirrors(registry, urls)));
    }
    Map<Controller, Map<String, String>> controllers = new EnumMap<>(Controller.class);
    for (Controller controller : Controller.values()) {
      entries
          .get(controller.key())
          .ifPresent(value ->
              controllers.put(
                  controller, ControllerFlags.read(yaml, value, managed.of(controller))));
    }
    return new ComponentSettings(
        kubelet,
        apiServer.flags(),
        apiServer.files(),
        kubeProxy,
        new ContainerdSettings(mirrors, proxy),
        etcd,
        controllers);
  }

  private Map<String, Object> kubeProxy(Value value, Optional<KubernetesVersion> version) {
    Map<String, Object> settings =
        new ConfigurationFields(Component.KUBE_PROXY, componentYaml, version, managed.kubeProxy())
            .read(value);
    if (!KUBE_PROXY_MODES.contains(settings.getOrDefault("mode", ""))) {
      componentYaml
          .entry(value, "mode")
          .ifPresent(mode ->
              componentYaml.error(
                  ClusterFileError.INVALID_VALUE,
                  mode,
                  "must be iptables, ipvs or nftables, not " + YamlFile.shown(mode.node()),
                  ""));
    }
    return settings;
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
    List<String> except = new ArrayList<>();
    for (Value list : its.get("except").stream().toList()) {
      for (Value item : yaml.items(list)) {
        yaml.text(item)
            .ifPresent(text -> {
              if (!text.matches("[A-Za-z0-9.*:/_-]+")) {
                yaml.error(
                    ClusterFileError.INVALID_ADDRESS,
                    item,
                    "\"" + text + "\" is not a host, a domain or a network",
                    "Use a value such as registry.example.com, .example.com or 192.0.2.0/24.");
              }
              except.add(text);
            });
      }
    }
    return Optional.of(new ComponentSettings.Proxy(url.get(), except));
  }

  /** The registry names a folder on the host, and URLs stand in a file there. */
  private List<String> mirrors(String registry, Value urls) {
    if (!ComponentKeys.REGISTRY.matcher(registry).matches()) {
      yaml.error(
          ClusterFileError.INVALID_ADDRESS,
          urls,
          "\"" + registry + "\" is not the host of a registry",
          "Use a host such as docker.io or registry.example.com:5000, or _default for all other"
              + " registries.");
    }
    List<String> mirrors = new ArrayList<>();
    for (Value url : yaml.items(urls)) {
      Optional<String> text = yaml.text(url);
      text.filter(ComponentKeys.MIRROR.asMatchPredicate().negate())
          .ifPresent(_ ->
              yaml.error(
                  ClusterFileError.INVALID_URL,
                  url,
                  "is not the URL of a mirror",
                  "Use a URL such as https://mirror.example.com."));
      text.ifPresent(mirrors::add);
    }
    return mirrors;
  }
}
