package dev.mainstay.cluster.kubeadm;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Controller;
import dev.mainstay.model.components.EtcdMetricsUrls;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The flags that the cluster file sets for a component whose static pod kubeadm wrote.
 *
 * @param flags by their names without dashes
 * @param dropped flags that an earlier file set and this one does not
 * @param defaults kubeadm's default values
 */
public record ComponentFlags(
    Map<String, String> flags, Set<String> dropped, Map<String, String> defaults) {
  public static final ComponentFlags NONE = new ComponentFlags(Map.of(), Set.of(), Map.of());

  private static final String BIND_ADDRESS = "bind-address";
  private static final Map<String, String> ETCD_DEFAULTS =
      Map.of("snapshot-count", "10000", EtcdMetricsUrls.FLAG, EtcdMetricsUrls.DEFAULT);
  private static final Map<String, String> SCHEDULER_DEFAULTS = Map.of(BIND_ADDRESS, "127.0.0.1");
  private static final Map<String, String> MANAGER_DEFAULTS =
      Map.of(
          BIND_ADDRESS,
          "127.0.0.1",
          "controllers",
          "*,bootstrapsigner,tokencleaner",
          "use-service-account-credentials",
          "true");

  public ComponentFlags {
    flags = Map.copyOf(flags);
    dropped = Set.copyOf(dropped);
    defaults = Map.copyOf(defaults);
  }

  /**
   * Those of etcd.
   *
   * @param before flags that the cluster was given before
   */
  public static ComponentFlags ofEtcd(ClusterSpec spec, Set<String> before) {
    return of(spec.settings().etcd(), before, ETCD_DEFAULTS);
  }

  /**
   * Those of {@code controller}.
   *
   * @param before flags that the cluster was given before
   */
  public static ComponentFlags of(Controller controller, ClusterSpec spec, Set<String> before) {
    return of(
        spec.settings().of(controller),
        before,
        switch (controller) {
          case MANAGER -> MANAGER_DEFAULTS;
          case SCHEDULER -> SCHEDULER_DEFAULTS;
        });
  }

  private static ComponentFlags of(
      Map<String, String> flags, Set<String> before, Map<String, String> defaults) {
    Set<String> dropped = new TreeSet<>(before);
    dropped.removeAll(flags.keySet());
    return new ComponentFlags(flags, dropped, defaults);
  }

  /** Their names, sorted, with commas. */
  String names() {
    return String.join(",", new TreeSet<>(flags.keySet()));
  }

  /**
   * {@code command} with these flags in place of the ones that it has.
   *
   * @param before flags that were set in it before
   */
  List<Object> applyTo(List<?> command, Set<String> before) {
    Map<String, String> wanted = new TreeMap<>(flags);
    Set<String> gone = new TreeSet<>(before);
    gone.removeAll(flags.keySet());
    gone.remove("");
    gone.addAll(dropped);
    gone.stream()
        .filter(defaults::containsKey)
        .forEach(flag -> wanted.put(flag, defaults.getOrDefault(flag, "")));
    List<Object> amended = new ArrayList<>();
    for (Object word : command) {
      String text = String.valueOf(word);
      int equals = text.indexOf('=');
      String flag = text.startsWith("--") && equals > 0 ? text.substring(2, equals) : "";
      if (wanted.containsKey(flag)) {
        amended.add("--" + flag + "=" + wanted.remove(flag));
      } else if (!gone.contains(flag)) {
        amended.add(word);
      }
    }
    wanted.forEach((flag, value) -> amended.add("--" + flag + "=" + value));
    return amended;
  }
}
