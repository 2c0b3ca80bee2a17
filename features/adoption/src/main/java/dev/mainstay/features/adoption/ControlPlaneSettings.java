package dev.mainstay.features.adoption;

import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.kubeadm.StaticPod;
import dev.mainstay.model.HostVolume;
import dev.mainstay.model.components.ApiServerFlags;
import dev.mainstay.model.components.EtcdMetricsUrls;
import dev.mainstay.model.file.ClusterFileText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * How the static pods of a master differ from kubeadm's defaults. An upgrade generates the
 * manifests from the cluster file, so a difference that the file cannot express prevents the
 * adoption.
 *
 * @param flags by component, as the cluster file has them
 * @param files the content of the API server's configuration files, by flag
 * @param volumes the other volumes of the API server
 * @param pods the value of {@code staticPods}
 */
record ControlPlaneSettings(
    Map<String, Map<String, String>> flags,
    Map<String, String> files,
    List<HostVolume> volumes,
    Map<String, Object> pods) {
  private static final String AUDIT_LOG = "audit-log-path";
  static final String IPV6_PROBES = "http://[::1]:2381";

  /** These follow from the names of the node and the cluster. */
  private static final Set<String> DERIVED =
      Set.of(
          "name",
          "cluster-name",
          "initial-cluster",
          "initial-cluster-state",
          "initial-advertise-peer-urls",
          "advertise-client-urls",
          "listen-client-urls",
          "listen-peer-urls");

  private static final Set<String> DESCRIBED =
      Set.of(
          "containers", "volumes", "command", "args", "image", "volumeMounts", "env", "resources");

  static ControlPlaneSettings of(KubeadmHost master, Findings findings) {
    Map<String, Map<String, String>> flags = new TreeMap<>();
    Map<String, Object> pods = new TreeMap<>();
    for (String component : PodManifest.COMPONENTS) {
      if (master.isComparable(component)) {
        flags.put(component, customFlags(master, component, findings));
        checkFields(master, component, findings);
        pods.put(component, additions(master, component, findings));
      }
    }
    pods.values().removeIf(Map.of()::equals);
    if (!master.isComparable(PodManifest.API_SERVER)) {
      return new ControlPlaneSettings(flags, Map.of(), List.of(), pods);
    }
    PodManifest apiServer = master.manifest(PodManifest.API_SERVER);
    Map<String, String> custom = Objects.requireNonNull(flags.get(PodManifest.API_SERVER));
    // The default, 0.0.0.0, also accepts both IP families.
    custom.remove("bind-address", "::");
    // In a released IPv6 cluster, masters that Mainstay joined use this instead of [::1].
    custom.remove("etcd-servers", KubeadmConfig.LOCAL_ETCD);
    Map<String, String> files = new TreeMap<>();
    List<String> replaced = new ArrayList<>();
    apiServer
        .configurationFiles()
        .forEach((flag, path) -> {
          if (!master.files().containsKey(path)) {
            findings.refuse(
                master.name(),
                "the file that the kube-apiserver flag --%s refers to is not on the host"
                    .formatted(flag),
                "Restore the file, or remove the flag.");
          }
          files.put(flag, master.file(path));
          replaced.add(apiServer.flag(flag));
          custom.put(flag, ClusterFileText.apiServerFile(flag));
        });
    String log = Objects.requireNonNullElse(custom.remove(AUDIT_LOG), "");
    replaced.add(log);
    String references =
        String.join("\n", custom.values()) + "\n" + String.join("\n", files.values());
    // Mainstay mounts its copies and the audit log itself
    List<HostVolume> volumes = customVolumes(master, PodManifest.API_SERVER);
    volumes.removeIf(volume -> !fitsApiServerVolumes(volume));
    volumes.removeIf(volume ->
        replaced.stream().anyMatch(volume::contains) && !references.contains(volume.mountPath()));
    if (!log.isEmpty()) {
      custom.put(
          AUDIT_LOG,
          volumes.stream().anyMatch(volume -> volume.contains(log))
              ? log
              : apiServer.onHost(log).orElse(log));
    }
    noteFilesOnMasters(references + " " + flags.values(), findings);
    return new ControlPlaneSettings(flags, files, volumes, pods);
  }

  private static Map<String, Object> additions(
      KubeadmHost master, String component, Findings findings) {
    List<HostVolume> volumes = customVolumes(master, component);
    volumes.removeIf(
        volume -> component.equals(PodManifest.API_SERVER) && fitsApiServerVolumes(volume));
    volumes.stream()
        .filter(volume -> !volume.hostPath().isEmpty())
        .forEach(volume ->
            findings.note(
                "masters",
                "%s mounts %s, which Mainstay does not copy"
                    .formatted(component, volume.hostPath()),
                "Create it on each new master before it joins, for example with `host.files`."));
    Map<String, Object> additions = PodAdditions.of(master, component, volumes, findings);
    if (additions.containsKey("env")) {
      findings.note(
          "masters",
          "the cluster file contains environment variables of the control plane",
          "Check `staticPods` for passwords before you share the file.");
    }
    return additions;
  }

  private static boolean fitsApiServerVolumes(HostVolume volume) {
    return !volume.hostPath().isEmpty() && !ApiServerFlags.isMountPoint(volume.mountPath());
  }

  private static Map<String, String> customFlags(
      KubeadmHost master, String component, Findings findings) {
    PodManifest actual = master.manifest(component);
    Map<String, String> flags = actual.flags();
    if (flags.size() != actual.arguments().size()) {
      findings.refuse(
          master.name(),
          StaticPod.path(component) + " repeats a flag, or has an argument that is not a flag",
          "Specify each flag once, as --NAME=VALUE.");
    }
    Map<String, String> defaults = master.defaultManifest(component).flags();
    if (!master.hasEtcd()) {
      // These flags are part of the obstacle that Requirements reports.
      Stream.of(flags, defaults)
          .forEach(all -> all.keySet().removeIf(flag -> flag.matches("etcd-(servers|.*file)")));
    }
    if (flags.containsKey("authorization-config")) {
      defaults.remove("authorization-mode");
    }
    defaults.forEach((flag, value) -> {
      if (!flags.containsKey(flag) && !DERIVED.contains(flag)) {
        findings.refuse(
            master.name(),
            "%s runs without the flag --%s, which an upgrade would add".formatted(component, flag),
            "Set the flag in %s. kubeadm's value is %s."
                .formatted(StaticPod.path(component), value));
      }
      flags.remove(flag, value);
    });
    flags.keySet().removeAll(DERIVED);
    // kubeadm adds this URL for etcd's probes, which the adoption points to 127.0.0.1.
    flags.computeIfPresent(
        EtcdMetricsUrls.FLAG,
        (_, urls) -> urls.replace(IPV6_PROBES + ",", "").replace("," + IPV6_PROBES, ""));
    return flags;
  }

  private static List<HostVolume> customVolumes(KubeadmHost master, String component) {
    List<HostVolume> volumes = master.manifest(component).volumes();
    volumes.removeAll(master.defaultManifest(component).volumes());
    // kubeadm mounts those directories of CA certificates that the host has at the time
    volumes.removeIf(volume ->
        volume.hostPath().equals(volume.mountPath())
            && (ApiServerFlags.isMountPoint(volume.mountPath())
                || (component.equals(PodManifest.ETCD)
                    && volume.mountPath().equals("/etc/hosts"))));
    return volumes;
  }

  private static void checkFields(KubeadmHost master, String component, Findings findings) {
    PodManifest actual = master.manifest(component);
    PodManifest defaults = master.defaultManifest(component);
    Set<String> fields =
        Documents.differingFields(actual.pod().path("spec"), defaults.pod().path("spec"));
    fields.addAll(
        Documents.differingFields(
            comparable(actual.container()), comparable(defaults.container())));
    fields.removeAll(DESCRIBED);
    if (actual.pod().at("/spec/containers").size() > 1) {
      fields.add("containers");
    }
    if (!fields.isEmpty()) {
      findings.refuse(
          master.name(),
          "%s has custom settings that a cluster file cannot express: %s"
              .formatted(StaticPod.path(component), String.join(", ", fields)),
          "An upgrade would lose them. Restore kubeadm's defaults for these settings, on one master"
              + " at a time.");
    }
  }

  /** The container without what follows from its flags. */
  private static JsonNode comparable(JsonNode container) {
    JsonNode copy = container.deepCopy();
    copy.findValues("httpGet")
        .forEach(probe -> {
          if (probe instanceof ObjectNode request) {
            request.remove("host");
          }
        });
    return copy;
  }

  private static void noteFilesOnMasters(String references, Findings findings) {
    Pattern.compile("/etc/kubernetes/pki/[\\w./-]+")
        .matcher(references)
        .results()
        .map(MatchResult::group)
        .filter(file -> !ApiServerFlags.isOfKubeadm(file))
        .forEach(file ->
            findings.note(
                "masters",
                "the control plane reads %s, which Mainstay does not copy".formatted(file),
                "Put the file on each new master before it joins."));
  }

  Map<String, String> flagsOf(String component) {
    return flags.getOrDefault(component, Map.of());
  }

  /** The names of the settings in which {@code other} differs. */
  Set<String> differencesFrom(ControlPlaneSettings other) {
    Set<String> names = new TreeSet<>();
    for (String component : PodManifest.COMPONENTS) {
      differingKeys(flagsOf(component), other.flagsOf(component))
          .forEach(flag -> names.add(component + " --" + flag));
    }
    differingKeys(files, other.files).forEach(flag -> names.add("the file of --" + flag));
    differingKeys(pods, other.pods)
        .forEach(pod -> names.add("the environment, resources or volumes of " + pod));
    if (!Set.copyOf(volumes).equals(Set.copyOf(other.volumes))) {
      names.add("the volumes of kube-apiserver");
    }
    return names;
  }

  static Stream<String> differingKeys(Map<String, ?> one, Map<String, ?> other) {
    return Stream.concat(one.keySet().stream(), other.keySet().stream())
        .distinct()
        .sorted()
        .filter(key -> !Objects.equals(one.get(key), other.get(key)));
  }

  @Override
  public String toString() {
    return flags.toString();
  }
}
