package dev.mainstay.model;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Maps keys that other installers use to the key of the cluster file with the same purpose. */
final class ForeignKeys {
  /** By Mainstay's key: the others, in lower case and without hyphens and underscores. */
  private static final Map<String, List<String>> OTHERS =
      Map.ofEntries(
          Map.entry(
              "masters",
              List.of(
                  "controlplane",
                  "controlplanes",
                  "controlplanenodes",
                  "kubecontrolplane",
                  "controllers",
                  "servers",
                  "hosts",
                  "nodes")),
          Map.entry("workers", List.of("agents", "staticworkers", "workernodes", "kubenode")),
          Map.entry(
              "kubernetes", List.of("version", "versions", "kubernetesversion", "kubeversion")),
          Map.entry("name", List.of("clustername")),
          Map.entry("network", List.of("networking", "clusternetwork", "cni")),
          Map.entry("pods", List.of("podsubnet", "podcidr", "clustercidr")),
          Map.entry("services", List.of("servicesubnet", "servicecidr")),
          Map.entry("plugin", List.of("cni", "provider")),
          Map.entry("address", List.of("ip", "host", "hostname", "ipaddress", "privateaddress")),
          Map.entry("user", List.of("username", "sshuser", "sshusername")),
          Map.entry("key", List.of("keypath", "keyfile", "identityfile", "privatekey")),
          Map.entry("jump", List.of("bastion", "proxyjump", "jumphost")));

  private ForeignKeys() {}

  /** The one of {@code known} that other installers call {@code key}. */
  static Optional<String> equivalent(String key, List<String> known) {
    String plain = key.toLowerCase(Locale.ROOT).replaceAll("[-_]", "");
    return known.stream()
        .filter(ours -> OTHERS.getOrDefault(ours, List.of()).contains(plain))
        .findFirst();
  }
}
