package dev.mainstay.model;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Settings that the cluster file passes through to components, as plain YAML values (String,
 * Boolean, Integer, Long, Double, List, Map).
 *
 * @param kubelet merged into the KubeletConfiguration
 * @param apiServer flags of kube-apiserver, without the leading dashes
 * @param apiServerFiles the content of each file that those flags refer to, by flag
 * @param kubeProxy merged into the KubeProxyConfiguration
 * @param containerd registry mirrors and the proxy
 * @param etcd flags of etcd, without the leading dashes
 * @param controllers flags without the leading dashes, for each controller that has any
 * @param apiServerVolumes the additional volumes of kube-apiserver, in file order
 * @param staticPods the additions to the static pods, by component
 */
public record ComponentSettings(
    Map<String, Object> kubelet,
    Map<String, String> apiServer,
    Map<String, String> apiServerFiles,
    Map<String, Object> kubeProxy,
    ContainerdSettings containerd,
    Map<String, String> etcd,
    Map<Controller, Map<String, String>> controllers,
    List<HostVolume> apiServerVolumes,
    Map<String, PodSettings> staticPods) {
  public static final ComponentSettings NONE =
      new ComponentSettings(Map.of(), Map.of(), ContainerdSettings.NONE);

  public ComponentSettings {
    kubelet = Map.copyOf(kubelet);
    apiServer = Map.copyOf(apiServer);
    apiServerFiles = Map.copyOf(apiServerFiles);
    kubeProxy = Map.copyOf(kubeProxy);
    etcd = Map.copyOf(etcd);
    staticPods = Overrides.sorted(staticPods);
    apiServerVolumes = List.copyOf(apiServerVolumes);
    controllers =
        controllers.entrySet().stream()
            .filter(its -> !its.getValue().isEmpty())
            .collect(
                Collectors.toUnmodifiableMap(Map.Entry::getKey, its -> Map.copyOf(its.getValue())));
  }

  /** Settings whose flags name no files. */
  public ComponentSettings(
      Map<String, Object> kubelet, Map<String, String> apiServer, ContainerdSettings containerd) {
    this(
        kubelet,
        apiServer,
        Map.of(),
        Map.of(),
        containerd,
        Map.of(),
        Map.of(),
        List.of(),
        Map.of());
  }

  /** These settings, with the flags, files and fields of {@code defaults} that they do not set. */
  ComponentSettings withDefaults(ComponentSettings defaults) {
    Map<String, String> files = new HashMap<>(defaults.apiServerFiles);
    files.keySet().removeAll(apiServer.keySet());
    Map<Controller, Map<String, String>> flags = new EnumMap<>(Controller.class);
    for (Controller controller : Controller.values()) {
      flags.put(controller, Overrides.merge(defaults.of(controller), of(controller)));
    }
    return new ComponentSettings(
        Overrides.merge(defaults.kubelet, kubelet),
        Overrides.merge(defaults.apiServer, apiServer),
        Overrides.merge(files, apiServerFiles),
        Overrides.merge(defaults.kubeProxy, kubeProxy),
        containerd,
        Overrides.merge(defaults.etcd, etcd),
        flags,
        apiServerVolumes,
        staticPods);
  }

  /** These settings with other fields of the KubeletConfiguration. */
  public ComponentSettings withKubelet(Map<String, Object> fields) {
    return new ComponentSettings(
        fields,
        apiServer,
        apiServerFiles,
        kubeProxy,
        containerd,
        etcd,
        controllers,
        apiServerVolumes,
        staticPods);
  }

  /** The flags of {@code controller}; empty where it has none. */
  public Map<String, String> of(Controller controller) {
    return controllers.getOrDefault(controller, Map.of());
  }

  /**
   * The flags of the static pod {@code component}; none of what is no part of the control plane.
   */
  public Map<String, String> flagsOf(String component) {
    return switch (component) {
      case "etcd" -> etcd;
      case "kube-apiserver" -> apiServer;
      default ->
          Stream.of(Controller.values())
              .filter(controller -> controller.component().equals(component))
              .findAny()
              .map(this::of)
              .orElse(Map.of());
    };
  }

  /**
   * The containerd settings of the cluster file.
   *
   * @param proxy the proxy for registries; empty if containerd connects directly
   * @param registries by host
   * @param runtimes by name
   */
  public record ContainerdSettings(
      Map<String, List<String>> registryMirrors,
      Optional<Proxy> proxy,
      Map<String, RegistrySpec> registries,
      Map<String, RuntimeSpec> runtimes) {
    public static final ContainerdSettings NONE =
        new ContainerdSettings(Map.of(), Optional.empty(), Map.of(), Map.of());

    public ContainerdSettings {
      registryMirrors = Map.copyOf(registryMirrors);
      registries = Overrides.sorted(registries);
      runtimes = Overrides.sorted(runtimes);
    }

    /**
     * The registries that need a hosts.toml: those with mirrors, with certificates, or without TLS.
     */
    public Set<String> registriesWithHostsFile() {
      Set<String> hosts = new TreeSet<>(registryMirrors.keySet());
      registries.forEach((host, registry) -> {
        if (registry.isPlainHttp() || registry.ca().isPresent() || registry.client().isPresent()) {
          hosts.add(host);
        }
      });
      return hosts;
    }

    ContainerdSettings overriddenBy(ContainerdSettings later) {
      return new ContainerdSettings(
          Overrides.merge(registryMirrors, later.registryMirrors),
          later.proxy.or(() -> proxy),
          Overrides.merge(registries, later.registries),
          Overrides.merge(runtimes, later.runtimes));
    }
  }

  /**
   * An HTTP or SOCKS proxy.
   *
   * @param url such as {@code http://proxy.example.com:3128}
   * @param except hosts, domains and networks that bypass the proxy
   */
  public record Proxy(String url, List<String> except) {
    public Proxy {
      except = List.copyOf(except);
    }
  }
}
