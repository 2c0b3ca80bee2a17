package dev.mainstay.cluster.kubeadm;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.HostVolume;
import dev.mainstay.model.components.ApiServerFlags;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The kube-apiserver settings in the cluster file, and what they require of its static pod.
 *
 * @param flags by their names without dashes
 * @param dropped flags that an earlier file set and this one does not
 * @param volumes the host directories that the flags refer to
 * @param digest the digest of the files that are copied to the host; empty if there are none. It is
 *     part of the manifest, so a change of content restarts the API server
 */
public record ApiServerSettings(
    Map<String, String> flags, Set<String> dropped, List<Volume> volumes, String digest) {
  public static final ApiServerSettings NONE =
      new ApiServerSettings(Map.of(), Set.of(), List.of(), "");

  /** The annotation that has the digest. */
  static final String ANNOTATION = "mainstay.dev/files";

  /** The flag that Mainstay sets, and its value unless the cluster file specifies one. */
  public static final Map.Entry<String, String> SHUTDOWN_DELAY =
      Map.entry("shutdown-delay-duration", "5s");

  private static final String MODE = "authorization-mode";

  /** What the flags have where nobody sets them: kubeadm's values. */
  private static final Map<String, String> DEFAULTS =
      Map.ofEntries(
          Map.entry("allow-privileged", "true"),
          Map.entry(MODE, "Node,RBAC"),
          Map.entry("enable-admission-plugins", "NodeRestriction"),
          Map.entry("enable-bootstrap-token-auth", "true"),
          Map.entry("kubelet-preferred-address-types", "InternalIP,ExternalIP,Hostname"),
          Map.entry("requestheader-allowed-names", "front-proxy-client"),
          Map.entry("requestheader-extra-headers-prefix", "X-Remote-Extra-"),
          Map.entry("requestheader-group-headers", "X-Remote-Group"),
          Map.entry("requestheader-username-headers", "X-Remote-User"),
          SHUTDOWN_DELAY);

  public ApiServerSettings {
    flags = Map.copyOf(flags);
    dropped = Set.copyOf(dropped);
    volumes = List.copyOf(volumes);
  }

  /**
   * A hostPath volume.
   *
   * @param type its {@code hostPath.type}; empty for any kind of file
   */
  public record Volume(
      String name, String hostPath, String mountPath, boolean readOnly, String type) {
    /** The prefix of the names of those that the cluster file lists. */
    static final String LISTED = "mainstay-volume-";

    /** A directory that is mounted at the same path in the pod. */
    Volume(String name, String path, boolean readOnly) {
      this(name, path, path, readOnly, "DirectoryOrCreate");
    }

    static Volume of(HostVolume listed) {
      String name = LISTED + HostFile.sha256(listed.mountPath()).substring(0, 8);
      return new Volume(name, listed.hostPath(), listed.mountPath(), listed.readOnly(), "");
    }

    /** As kubeadm's extraVolumes have it. */
    Map<String, Object> forKubeadm() {
      Map<String, Object> volume = new LinkedHashMap<>();
      volume.put("name", name);
      volume.put("hostPath", hostPath);
      volume.put("mountPath", mountPath);
      volume.put("readOnly", readOnly);
      volume.put("pathType", type);
      return volume;
    }
  }

  /**
   * The settings of {@code spec}.
   *
   * @param before flags that the cluster was given before
   */
  public static ApiServerSettings of(ClusterSpec spec, Set<String> before) {
    Map<String, String> flags = spec.settings().apiServer();
    Set<String> dropped = new TreeSet<>(before);
    dropped.removeAll(flags.keySet());
    List<Volume> volumes = new ArrayList<>();
    Map<String, String> files = new TreeMap<>(spec.settings().apiServerFiles());
    if (flags.values().stream().anyMatch(value -> value.startsWith(ApiServerFlags.FOLDER + "/"))) {
      volumes.add(new Volume("mainstay-files", ApiServerFlags.FOLDER, true));
    }
    String log = flags.getOrDefault("audit-log-path", "-");
    List<HostVolume> listed = spec.settings().apiServerVolumes();
    listed.forEach(volume -> volumes.add(Volume.of(volume)));
    if (log.lastIndexOf('/') > 0 && listed.stream().noneMatch(volume -> volume.contains(log))) {
      volumes.add(new Volume("mainstay-audit-log", log.substring(0, log.lastIndexOf('/')), false));
    }
    StringBuilder contents = new StringBuilder();
    files.forEach((flag, content) ->
        contents.append(flag).append(' ').append(HostFile.sha256(content)).append('\n'));
    return new ApiServerSettings(
        flags, dropped, volumes, files.isEmpty() ? "" : HostFile.sha256(contents.toString()));
  }

  /** The files that the masters are to have; only root may read them. */
  public static List<HostFile> files(ClusterSpec spec) {
    return new TreeMap<>(spec.settings().apiServerFiles())
        .entrySet().stream()
            .map(file -> new HostFile(ApiServerFlags.path(file.getKey()), "600", file.getValue()))
            .toList();
  }

  /** The same for an API server that kubeadm alone has set up, which has no shutdown delay. */
  public ApiServerSettings withShutdownDelay() {
    Set<String> defaulted = new TreeSet<>(dropped);
    defaulted.add(SHUTDOWN_DELAY.getKey());
    defaulted.removeAll(flags.keySet());
    return new ApiServerSettings(flags, defaulted, volumes, digest);
  }

  /** The same with files of another digest. */
  public ApiServerSettings withFiles(String others) {
    return new ApiServerSettings(flags, dropped, volumes, others);
  }

  /** Their names, sorted, with commas. */
  String names() {
    return asFlags().names();
  }

  private ComponentFlags asFlags() {
    return new ComponentFlags(flags, dropped, DEFAULTS);
  }

  /**
   * The apiserver's {@code command} with these flags in place of the ones that it has. It refuses a
   * mode of authorization beside a file for it, and allows everything to everybody without either.
   *
   * @param before flags that were set in it before
   */
  List<Object> applyTo(List<?> command, Set<String> before) {
    List<Object> amended = asFlags().applyTo(command, before);
    if (flags.containsKey("authorization-config")) {
      amended.removeIf(
          word -> String.valueOf(word).matches("--authorization-(mode|webhook-[a-z-]+)=.*"));
    } else if (amended.stream().noneMatch(word -> String.valueOf(word).startsWith("--" + MODE))) {
      amended.add("--" + MODE + "=" + DEFAULTS.getOrDefault(MODE, ""));
    }
    return amended;
  }
}
