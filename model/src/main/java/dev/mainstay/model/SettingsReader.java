package dev.mainstay.model;

import static dev.mainstay.model.YamlFile.optional;

import dev.mainstay.model.ComponentSettings.ContainerdSettings;
import dev.mainstay.model.ConfigurationFields.Component;
import dev.mainstay.model.YamlFile.Value;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Reads what a cluster file passes on to Kubernetes' components and to containerd. */
final class SettingsReader {
  static final List<String> CONTAINERD_KEYS = List.of("registryMirrors", "proxy");
  static final List<String> PROXY_KEYS = List.of("url", "except");

  // with another one kube-proxy does not start, on no node
  private static final List<String> KUBE_PROXY_MODES = List.of("", "iptables", "ipvs", "nftables");
  private static final Pattern PROXY =
      Pattern.compile("(https?|socks5h?)://[^\\s\"'\\\\%$/]+(:[0-9]{1,5})?/?");
  private static final Pattern REGISTRY =
      Pattern.compile("_default|[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?(:[0-9]{1,5})?");
  private static final Pattern MIRROR = Pattern.compile("https?://[^\\s\"\\\\]+");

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
      Map<String, Value> entries, Optional<KubernetesVersion> version, Map<String, String> etcd) {
    Map<String, Object> kubelet =
        optional(entries, "kubelet")
            .map(value ->
                new ConfigurationFields(
                        Component.KUBELET, componentYaml, version, managed.kubelet())
                    .read(value))
            .orElse(Map.of());
    ApiServerFlags.Flags apiServer =
        optional(entries, "apiServer")
            .map(value -> new ApiServerFlags(yaml, path, isOnDisk).read(value, managed.apiServer()))
            .orElse(new ApiServerFlags.Flags(Map.of(), Map.of()));
    Map<String, Object> kubeProxy =
        optional(entries, "kubeProxy").map(value -> kubeProxy(value, version)).orElse(Map.of());
    Map<String, List<String>> mirrors = new HashMap<>();
    Optional<ComponentSettings.Proxy> proxy = Optional.empty();
    for (Value value : optional(entries, "containerd").stream().toList()) {
      Map<String, Value> containerd = yaml.entries(value, CONTAINERD_KEYS);
      proxy = optional(containerd, "proxy").flatMap(this::proxy);
      for (Value its : optional(containerd, "registryMirrors").stream().toList()) {
        yaml.entries(its)
            .forEach((registry, urls) -> mirrors.put(registry, mirrors(registry, urls)));
      }
    }
    Map<Controller, Map<String, String>> controllers = new EnumMap<>(Controller.class);
    for (Controller controller : Controller.values()) {
      optional(entries, controller.key())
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
                  mode,
                  "must be iptables, ipvs or nftables, not " + YamlFile.shown(mode.node()),
                  ""));
    }
    return settings;
  }

  private Optional<ComponentSettings.Proxy> proxy(Value value) {
    Map<String, Value> its = yaml.entries(value, PROXY_KEYS);
    Optional<String> url = optional(its, "url").flatMap(yaml::text);
    if (url.isEmpty() || !PROXY.matcher(url.get()).matches()) {
      yaml.error(
          its.getOrDefault("url", value),
          url.map(text -> "\"" + text + "\" is not the URL of a proxy").orElse("has no url"),
          "write url: http://proxy.example.com:3128");
      return Optional.empty();
    }
    List<String> except = new ArrayList<>();
    for (Value list : optional(its, "except").stream().toList()) {
      for (Value item : yaml.items(list)) {
        yaml.text(item)
            .ifPresent(text -> {
              if (!text.matches("[A-Za-z0-9.*:/_-]+")) {
                yaml.error(
                    item,
                    "\"" + text + "\" is not a host, a domain or a network",
                    "for example registry.example.com, .example.com or 192.0.2.0/24");
              }
              except.add(text);
            });
      }
    }
    return Optional.of(new ComponentSettings.Proxy(url.get(), except));
  }

  /** The registry names a folder on the host, and URLs stand in a file there. */
  private List<String> mirrors(String registry, Value urls) {
    if (!REGISTRY.matcher(registry).matches()) {
      yaml.error(
          urls,
          "\"" + registry + "\" is not the host of a registry",
          "write docker.io, registry.example.com:5000, or _default for all others");
    }
    List<String> mirrors = new ArrayList<>();
    for (Value url : yaml.items(urls)) {
      Optional<String> text = yaml.text(url);
      text.filter(MIRROR.asMatchPredicate().negate())
          .ifPresent(wrong ->
              yaml.error(
                  url,
                  "\"" + wrong + "\" is not the URL of a mirror",
                  "write https://mirror.example.com"));
      text.ifPresent(mirrors::add);
    }
    return mirrors;
  }
}
