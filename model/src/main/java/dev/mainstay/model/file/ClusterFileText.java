package dev.mainstay.model.file;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.SshSpec;
import dev.mainstay.model.components.ApiServerFlags;
import dev.mainstay.model.provider.ProviderAccess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;

/**
 * Writes a cluster as a cluster file in one canonical form, which is the configuration that is
 * stored in the cluster. Many users can read that text, so it omits credentials. It also omits what
 * only concerns the control machine: SSH keys and the paths of local files.
 */
public final class ClusterFileText {
  /** The value of {@code apiVersion}. */
  public static final String API_VERSION = "mainstay.dev/v1";

  private static final Pattern USER = Pattern.compile("(?<=://)[^/]*@");

  private ClusterFileText() {}

  /** The manifests of the network's own, as the text names them: {@code network/1.yaml}. */
  public static List<String> manifestNames(int count) {
    return IntStream.rangeClosed(1, count).mapToObj(i -> "network/" + i + ".yaml").toList();
  }

  /** The file of a flag of kube-apiserver, as the text names it. */
  public static String apiServerFile(String flag) {
    return "apiserver/" + flag;
  }

  /** All files that the text names, by their paths beside it. */
  public static List<String> filesOf(ClusterSpec spec) {
    List<String> files = new ArrayList<>(manifestNames(spec.network().manifests().size()));
    new TreeMap<>(spec.settings().apiServer())
        .forEach((flag, value) -> {
          if (value.equals(ApiServerFlags.path(flag))) {
            files.add(apiServerFile(flag));
          }
        });
    files.addAll(StoredFiles.of(spec));
    spec.get(FailoverKeys.FAILOVER).fence().map(FailoverKeys::storedScript).ifPresent(files::add);
    spec.get(ProviderAccess.KEY)
        .flatMap(ProviderAccess::program)
        .map(ProviderKeys::storedProgram)
        .ifPresent(files::add);
    spec.addons().forEach(addon -> files.addAll(StoredAddons.files(addon)));
    return files;
  }

  /** The text. Reading it gives {@code spec} again, but for what belongs to the user's machine. */
  public static String of(ClusterSpec spec) {
    return of(spec, Optional.empty(), Optional.empty());
  }

  /**
   * The text.
   *
   * @param key the private key that opens the hosts and jump hosts, where it is another than usual
   * @param jump the jump host to all hosts of which {@code spec} does not say how they are reached
   */
  public static String of(ClusterSpec spec, Optional<Path> key, Optional<SshSpec.Jump> jump) {
    Map<String, Object> stored = Key.write(ClusterKeys.ALL, spec);
    Map<String, Object> ssh = new LinkedHashMap<>();
    if (stored.get("ssh") instanceof Map<?, ?> shared) {
      shared.forEach((name, value) -> ssh.put(name.toString(), value));
    }
    key.ifPresent(path -> ssh.put("key", path.toString()));
    jump.ifPresent(host -> ssh.putIfAbsent("jump", Key.write(SshKeys.JUMP, host)));
    if (!ssh.isEmpty()) {
      stored.put("ssh", ssh);
    }
    Map<String, Object> top = new LinkedHashMap<>();
    for (String name : Key.names(ClusterKeys.ALL)) {
      Optional.ofNullable(stored.get(name)).ifPresent(value -> top.put(name, value));
    }
    return new Dump(
            DumpSettings.builder().setDefaultFlowStyle(FlowStyle.BLOCK).setWidth(200).build())
        .dumpToString(key.isPresent() ? withJumpKey(top, key.get()) : top);
  }

  /**
   * The value of the top-level key {@code ssh} with which every host is reached as by {@code
   * login}.
   */
  public static Map<String, Object> sshOf(SshSpec login) {
    Map<String, Object> ssh = new LinkedHashMap<>();
    if (!login.defaults().user()) {
      ssh.put("user", login.user());
    }
    if (!login.defaults().port()) {
      ssh.put("port", login.port());
    }
    login.key().ifPresent(path -> ssh.put("key", path.toString()));
    login
        .jump()
        .ifPresent(host -> {
          Map<String, Object> jump = Key.write(SshKeys.JUMP, host);
          host.key().ifPresent(path -> jump.put("key", path.toString()));
          ssh.put("jump", jump);
        });
    return ssh;
  }

  /** A copy of {@code mapping} in which every {@code ssh.jump} uses {@code key}. */
  private static Map<Object, Object> withJumpKey(Map<?, ?> mapping, Path key) {
    Map<Object, Object> copy = new LinkedHashMap<>(mapping);
    copy.replaceAll(
        (_, value) -> value instanceof Map<?, ?> nested ? withJumpKey(nested, key) : value);
    if (copy.get("ssh") instanceof Map<?, ?> ssh && ssh.get("jump") instanceof Map<?, ?> jump) {
      Map<Object, Object> jumpWithKey = new LinkedHashMap<>(jump);
      jumpWithKey.put("key", key.toString());
      Map<Object, Object> login = new LinkedHashMap<>(ssh);
      login.put("jump", jumpWithKey);
      copy.put("ssh", login);
    }
    return copy;
  }

  /** {@code url} without its user name and password. */
  static String withoutCredentials(String url) {
    return USER.matcher(url).replaceFirst("");
  }
}
