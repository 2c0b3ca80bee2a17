package dev.mainstay.cluster.hosts.containerd;

import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.pipeline.NodeFiles;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.LocalFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.ComponentSettings.ContainerdSettings;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.RegistrySpec;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/**
 * The files with the certificates, keys and logins for registries. Only root can read the secret
 * ones.
 */
public final class RegistryCredentials {
  /**
   * hosts.toml cannot hold a login for a registry that issues tokens, so containerd imports this
   * file.
   */
  static final String LOGINS = HostPaths.REGISTRY_CREDENTIALS + "/logins.toml";

  private RegistryCredentials() {}

  /**
   * Checks that the files and secrets of all nodes can be read.
   *
   * @throws Failure.InvalidFile if one cannot
   */
  public static void requireAll(ClusterSpec spec, Map<String, String> environment) {
    spec.nodes().stream()
        .map(node -> spec.settingsOf(node).containerd())
        .distinct()
        .flatMap(settings -> sources(settings, environment).values().stream())
        .forEach(source -> Objects.requireNonNull(source.get()));
  }

  /** The same only for certificates, so that it needs no secrets. */
  public static void requireCertificates(ClusterSpec spec) {
    spec.nodes().stream()
        .flatMap(node -> spec.settingsOf(node).containerd().registries().values().stream())
        .flatMap(registry ->
            Stream.concat(
                registry.ca().stream(),
                registry.client().map(RegistrySpec.Client::certificate).stream()))
        .distinct()
        .forEach(LocalFile::certificates);
  }

  /**
   * The desired files. One whose source is unavailable is left out, so that {@code status} needs no
   * secrets.
   */
  static NodeFiles read(ClusterSpec spec, Map<String, String> environment) {
    Map<ContainerdSettings, NodeFiles> bySettings = new HashMap<>();
    for (NodeSpec node : spec.nodes()) {
      bySettings.computeIfAbsent(
          spec.settingsOf(node).containerd(), settings -> read(sources(settings, environment)));
    }
    return (node, host) ->
        Objects.requireNonNull(bySettings.get(spec.settingsOf(node).containerd())).of(node, host);
  }

  private static NodeFiles read(Map<String, Supplier<HostFile>> sources) {
    List<HostFile> available =
        sources.values().stream().flatMap(RegistryCredentials::ifAvailable).toList();
    return (_, host) ->
        Stream.concat(
                available.stream(),
                host.installed().files().keySet().stream()
                    .filter(path ->
                        path.startsWith(HostPaths.REGISTRY_CREDENTIALS + "/")
                            && !sources.containsKey(path))
                    .map(HostFile::absent))
            .toList();
  }

  private static Stream<HostFile> ifAvailable(Supplier<HostFile> source) {
    try {
      return Stream.of(source.get());
    } catch (Failure.InvalidFile unavailable) {
      return Stream.empty();
    }
  }

  static boolean hasLogins(ContainerdSettings settings) {
    return settings.registries().values().stream()
        .anyMatch(registry -> registry.login().isPresent());
  }

  static String ca(String host) {
    return HostPaths.REGISTRY_CREDENTIALS + "/" + host + "-ca.crt";
  }

  static String certificate(String host) {
    return HostPaths.REGISTRY_CREDENTIALS + "/" + host + "-client.crt";
  }

  static String key(String host) {
    return HostPaths.REGISTRY_CREDENTIALS + "/" + host + "-client.key";
  }

  private static Map<String, Supplier<HostFile>> sources(
      ContainerdSettings settings, Map<String, String> environment) {
    Map<String, Supplier<HostFile>> sources = new TreeMap<>();
    settings
        .registries()
        .forEach((host, registry) -> {
          registry
              .ca()
              .ifPresent(file -> sources.put(ca(host), () -> certificates(ca(host), file)));
          registry
              .client()
              .ifPresent(client -> {
                sources.put(
                    certificate(host), () -> certificates(certificate(host), client.certificate()));
                sources.put(
                    key(host),
                    () ->
                        new HostFile(
                            key(host),
                            "600",
                            client.key().reveal(keyOf(host, "clientKey"), environment) + "\n"));
              });
        });
    if (hasLogins(settings)) {
      sources.put(LOGINS, () -> logins(settings, environment));
    }
    return sources;
  }

  private static HostFile certificates(String path, Path file) {
    return new HostFile(path, "644", LocalFile.certificates(file));
  }

  private static HostFile logins(ContainerdSettings settings, Map<String, String> environment) {
    StringBuilder toml = new StringBuilder("version = 3\n");
    settings
        .registries()
        .forEach((host, registry) ->
            registry
                .login()
                .ifPresent(login ->
                    toml.append(
                        "[plugins.'io.containerd.cri.v1.images'.registry.configs.%s.auth]\n  username = %s\n  password = %s\n"
                            .formatted(
                                quoted(host.equals("docker.io") ? "registry-1.docker.io" : host),
                                quoted(login.username()),
                                quoted(
                                    login
                                        .password()
                                        .reveal(keyOf(host, "password"), environment))))));
    return new HostFile(LOGINS, "600", toml.toString());
  }

  /** A JSON string is also a TOML string, except for the character DEL. */
  private static String quoted(String text) {
    return JsonMapper.shared().writeValueAsString(text).replace("\177", "\\u007f");
  }

  private static String keyOf(String host, String name) {
    return "containerd.registries." + host + "." + name;
  }
}
