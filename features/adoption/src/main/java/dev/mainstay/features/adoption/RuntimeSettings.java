package dev.mainstay.features.adoption;

import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.RuntimeSpec;
import java.net.URL;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The owner's containerd settings on one node: the differences between {@code containerd config
 * dump} and {@code containerd config default}. Both print one setting per line, so they are
 * compared as text.
 *
 * @param mirrors by registry, for the cluster file
 * @param dropIn the file that keeps all other settings in effect. It may contain passwords
 */
record RuntimeSettings(Map<String, List<String>> mirrors, Optional<HostFile> dropIn) {
  private static final String DROP_IN = HostPaths.CONTAINERD_DROP_INS + "/00-adopted.toml";
  private static final Pattern MIRROR =
      Pattern.compile(".*\\.registry\\.mirrors\\.(.+)\\.endpoint");
  private static final Pattern URL = Pattern.compile("https?://[^\"']+");

  /** Mainstay's configuration has its own values for these. */
  private static final Pattern REPLACED =
      Pattern.compile(
          "version|imports|.*\\.(sandbox_image|pinned_images\\.sandbox|restrict_oom_score_adj)");

  /** The values that Mainstay requires, by a pattern for the setting. */
  private static final Map<String, String> REQUIRED =
      Map.of(
          "root", "/var/lib/containerd",
          "state", "/run/containerd",
          ".*(cri\\.containerd|cri\\.v1\\.images)\\.snapshotter", "overlayfs",
          ".*\\.cni\\.bin_dirs?", "/opt/cni/bin",
          ".*\\.cni\\.conf_dir", "/etc/cni/net.d",
          ".*\\.registry\\.config_path", HostPaths.REGISTRIES,
          ".*\\.runtimes\\.runc\\.runtime_type", RuntimeSpec.RUNC_SHIM,
          ".*\\.runtimes\\.runc\\.options\\.SystemdCgroup", "true");

  /** One line of a configuration, with the header of its table. */
  private record Setting(String table, String key, String value) {
    Optional<String> requiredValue() {
      return REQUIRED.entrySet().stream()
          .filter(rule -> name().matches(rule.getKey()))
          .map(Map.Entry::getValue)
          .findFirst();
    }

    String name() {
      return plain(table.isEmpty() ? key : table + "." + key);
    }
  }

  static RuntimeSettings of(KubeadmHost host, Findings findings) {
    Map<String, List<String>> mirrors = mirrorsInHostsFiles(host, findings);
    if (host.hasManagedRuntime()) {
      return new RuntimeSettings(mirrors, Optional.empty());
    }
    List<Setting> actual = settings(host.text("containerd-config"));
    List<Setting> defaults = settings(host.text("containerd-defaults"));
    Set<String> known = defaults.stream().map(Setting::name).collect(Collectors.toSet());
    List<Setting> kept = new ArrayList<>();
    for (Setting setting : actual) {
      String name = setting.name();
      Optional<String> required = setting.requiredValue();
      Matcher mirror = MIRROR.matcher(name);
      boolean isCustom =
          !defaults.contains(setting)
              && !REPLACED.matcher(name).matches()
              && (known.contains(name) || !plain(setting.value()).matches("|0|false"));
      if (required.isPresent()) {
        checkRequired(host, setting, required.get(), findings);
      } else if (mirror.matches()) {
        mirrors.put(mirror.group(1).replace("*", "_default"), urls(setting.value()));
      } else if (isCustom
          && (setting.table().startsWith("[[")
              || name.matches(".*\\.registry\\.configs\\..*\\.tls\\..*"))) {
        findings.refuse(
            host.name(),
            "the containerd setting %s cannot be carried over".formatted(name),
            "Remove it. The TLS settings of a registry belong in its hosts.toml in "
                + HostPaths.REGISTRIES
                + ".");
      } else if (isCustom) {
        kept.add(setting);
      }
    }
    Set<String> imported = inOtherDropIns(host, findings);
    kept.removeIf(setting -> imported.contains(setting.name()));
    if (kept.isEmpty()) {
      return new RuntimeSettings(mirrors, Optional.empty());
    }
    findings.note(
        host.name(),
        "these containerd settings move to %s, which new nodes do not get: %s"
            .formatted(DROP_IN, kept.stream().map(Setting::name).collect(Collectors.joining(", "))),
        "To give them to every node, use `containerd` or `host.files` in the cluster file.");
    return new RuntimeSettings(
        mirrors,
        Optional.of(dropIn(kept, actual.contains(new Setting("", "version", "2")) ? 2 : 3)));
  }

  /**
   * Checks the owner's drop-ins, which Mainstay's configuration imports, and returns the names of
   * their settings.
   */
  private static Set<String> inOtherDropIns(KubeadmHost host, Findings findings) {
    Set<String> names = new HashSet<>();
    for (String path : host.filesIn(HostPaths.CONTAINERD_DROP_INS)) {
      if (path.equals(DROP_IN)) {
        continue;
      }
      findings.note(
          host.name(),
          "containerd will read %s, but new nodes do not get it".formatted(path),
          "To give it to every node, use `host.files` in the cluster file.");
      for (Setting setting : settings(host.file(path))) {
        names.add(setting.name());
        if (setting.key().matches("sandbox(_image)?")
            || setting
                .requiredValue()
                .filter(value -> !value.equals(plain(setting.value())))
                .isPresent()) {
          findings.refuse(
              host.name(),
              "%s sets %s, which Mainstay sets itself".formatted(path, setting.key()),
              "Move that line to /etc/containerd/config.toml.");
        }
      }
    }
    return names;
  }

  private static void checkRequired(
      KubeadmHost host, Setting setting, String required, Findings findings) {
    if (setting.value().contains("/etc/docker/certs.d")
        && !host.text("docker-certificates").isEmpty()) {
      findings.refuse(
          host.name(),
          "containerd would no longer read the registry settings in /etc/docker/certs.d",
          "Copy them to %1$s, and set containerd's config_path to %1$s."
              .formatted(HostPaths.REGISTRIES));
    }
    String value =
        plain(setting.value()).replace(":/etc/docker/certs.d", "").replaceFirst("/$", "");
    if (!value.isEmpty() && !value.equals(required)) {
      findings.refuse(
          host.name(),
          "containerd has %s = %s, but Mainstay requires %s"
              .formatted(setting.name(), value, required),
          "Drain the node, change the setting, and reboot. A directory on another disk can be"
              + " bind-mounted at the required path.");
    }
  }

  private static HostFile dropIn(List<Setting> settings, int version) {
    StringBuilder toml =
        new StringBuilder(
            "# The custom settings that containerd had before this node was adopted.\nversion = "
                + version
                + "\n");
    String table = "";
    for (Setting setting : settings) {
      if (!setting.table().equals(table)) {
        table = setting.table();
        toml.append(table).append('\n');
      }
      toml.append(setting.key()).append(" = ").append(setting.value()).append('\n');
    }
    return new HostFile(DROP_IN, "600", toml.toString());
  }

  /** A hosts.toml that does more than list mirrors stays as it is. */
  private static Map<String, List<String>> mirrorsInHostsFiles(
      KubeadmHost host, Findings findings) {
    Map<String, List<String>> mirrors = new TreeMap<>();
    for (String path : host.filesIn(HostPaths.REGISTRIES)) {
      String registry = path.substring(HostPaths.REGISTRIES.length() + 1, path.lastIndexOf('/'));
      Set<String> usual =
          Set.of(
              "",
              "capabilities=pull,resolve",
              "server=https://" + registry,
              "server=https://registry-1." + registry);
      List<String> lines =
          host.file(path)
              .lines()
              .map(String::strip)
              .filter(
                  line -> !line.startsWith("#") && !usual.contains(plain(line).replace(" ", "")))
              .toList();
      if (!lines.isEmpty()
          && lines.stream()
              .allMatch(line -> line.matches("\\[host\\.[\"']https?://[^/@\"']+/?[\"']]"))) {
        mirrors.put(registry, urls(String.join(" ", lines)));
      } else {
        findings.note(
            host.name(),
            path + " stays in effect, but new nodes do not get it",
            "To give these settings to every node, use `containerd.registries` in the cluster"
                + " file.");
      }
    }
    return mirrors;
  }

  private static List<Setting> settings(String configuration) {
    List<Setting> settings = new ArrayList<>();
    String table = "";
    for (String line : configuration.lines().map(String::strip).toList()) {
      String[] parts = line.split(" = ", 2);
      if (line.startsWith("[")) {
        table = line;
      } else if (parts.length == 2 && !line.startsWith("#")) {
        settings.add(new Setting(table, parts[0], parts[1]));
      }
    }
    return settings;
  }

  private static List<String> urls(String text) {
    return URL.matcher(text).results().map(MatchResult::group).toList();
  }

  private static String plain(String toml) {
    return toml.replaceAll("[\"'\\[\\]]", "");
  }

  @Override
  public String toString() {
    return mirrors.keySet().toString();
  }
}
