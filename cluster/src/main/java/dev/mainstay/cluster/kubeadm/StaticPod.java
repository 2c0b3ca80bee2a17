package dev.mainstay.cluster.kubeadm;

import dev.mainstay.cluster.api.Manifests;
import dev.mainstay.cluster.api.OrderedMap;
import dev.mainstay.model.Address;
import dev.mainstay.model.Controller;
import dev.mainstay.model.DnsName;
import dev.mainstay.model.yaml.KubernetesYaml;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Edits the static pod manifests that kubeadm wrote so that they match their node. It restores the
 * effect of kubeadm's patches and sets the node's current address. Everything else is preserved.
 */
public final class StaticPod {
  private static final String PROBE_HOST = "127.0.0.1";
  private static final String ADVERTISE = "--advertise-address=";
  private static final String ENDPOINT =
      "kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint";
  private static final String CLIENT_URLS = "kubeadm.kubernetes.io/etcd.advertise-client-urls";
  private static final String VOLUME = "host-hosts";
  private static final String STATE = "--initial-cluster-state=";

  /** The annotation that has the names of the flags that a cluster file set. */
  static final String FLAGS = "mainstay.dev/flags";

  private StaticPod() {}

  /** Where kubelet reads the manifest of {@code component}. */
  public static String path(String component) {
    return "/etc/kubernetes/manifests/" + component + ".yaml";
  }

  /**
   * The apiserver's manifest with {@code address} as the one it advertises, with {@code settings},
   * and with probes that ask on loopback; empty where {@code text} is so already, or is no
   * manifest.
   */
  public static Optional<String> apiserver(
      String text, Address address, ApiServerSettings settings) {
    return amended(
        text,
        pod -> {
          annotations(pod).put(ENDPOINT, address.withPort(6443));
          if (settings.digest().isEmpty()) {
            annotations(pod).remove(ApiServerSettings.ANNOTATION);
          } else {
            annotations(pod).put(ApiServerSettings.ANNOTATION, settings.digest());
          }
          map(pod, "spec").ifPresent(spec -> removeUnlisted(spec.get("volumes"), settings));
          containers(pod)
              .forEach(container -> removeUnlisted(container.get("volumeMounts"), settings));
          settings.volumes().forEach(volume -> mount(pod, volume));
          editCommands(
              pod,
              command ->
                  command.stream()
                      .map(word ->
                          String.valueOf(word).startsWith(ADVERTISE) ? ADVERTISE + address : word)
                      .toList());
          editCommands(pod, command -> settings.applyTo(command, flagsSetBefore(pod)));
          containers(pod).forEach(StaticPod::probeOnLoopback);
        },
        Optional.of(settings.names()));
  }

  /**
   * The manifest of kube-controller-manager or kube-scheduler with {@code flags}; empty where
   * {@code text} is so already, or is no manifest.
   */
  public static Optional<String> controller(String text, ComponentFlags flags) {
    return amended(
        text,
        pod -> {
          for (Map<String, Object> container : containers(pod)) {
            if (container.get("command") instanceof List<?> command) {
              List<Object> amended = flags.applyTo(command, flagsSetBefore(pod));
              container.put("command", amended);
              // an owner's own address, with probes to match, stays
              if (!amended.equals(command)
                  && Controller.BIND_ADDRESSES.stream()
                      .anyMatch(address -> amended.contains("--bind-address=" + address))) {
                probeOnLoopback(container);
              }
            }
          }
        },
        Optional.of(flags.names()));
  }

  private static void editCommands(Map<String, Object> pod, UnaryOperator<List<?>> edit) {
    for (Map<String, Object> container : containers(pod)) {
      if (container.get("command") instanceof List<?> command) {
        container.put("command", edit.apply(command));
      }
    }
  }

  private static void probeOnLoopback(Map<String, Object> container) {
    for (String probe : List.of("livenessProbe", "readinessProbe", "startupProbe")) {
      map(container, probe)
          .flatMap(found -> map(found, "httpGet"))
          .ifPresent(get -> get.put("host", PROBE_HOST));
    }
  }

  /**
   * etcd's manifest with the host's own /etc/hosts mounted, the name {@code name} as what kubeadm
   * finds it by, and {@code flags}; empty where {@code text} is so already, or is no manifest.
   */
  public static Optional<String> etcd(String text, DnsName name, ComponentFlags flags) {
    return amended(
        text,
        pod -> {
          annotations(pod).put(CLIENT_URLS, "https://" + name + ":2379");
          mount(
              pod, new ApiServerSettings.Volume(VOLUME, "/etc/hosts", "/etc/hosts", true, "File"));
          for (Map<String, Object> container : containers(pod)) {
            // Plain kubeadm probes [::1] in an IPv6 cluster, and the flags remove that listener.
            if (map(container, "livenessProbe")
                .flatMap(probe -> map(probe, "httpGet"))
                .filter(request -> "::1".equals(request.get("host")))
                .isPresent()) {
              probeOnLoopback(container);
            }
          }
          editCommands(pod, command -> flags.applyTo(command, flagsSetBefore(pod)));
        },
        Optional.of(flags.names()));
  }

  /** Whether etcd listens only on its host's current address, as it does after plain kubeadm. */
  public static boolean bindsEtcdToAddress(String text) {
    return !text.contains("--listen-peer-urls=" + KubeadmConfig.ETCD_PEERS)
        && text.contains("--listen-peer-urls=");
  }

  /** etcd's manifest with URLs that stay valid when the address changes; empty if it has them. */
  public static Optional<String> etcdByName(String text, DnsName name) {
    if (!bindsEtcdToAddress(text)) {
      return Optional.empty();
    }
    ComponentFlags urls =
        new ComponentFlags(KubeadmConfig.etcdUrls(name.value()), Set.of(), Map.of());
    return amended(text, pod -> editCommands(pod, command -> urls.applyTo(command, Set.of())));
  }

  /**
   * etcd's manifest with a cluster that exists: that of the first master would found an empty one
   * for nodes to obey, should its data ever be lost. Empty where {@code text} is so already, or is
   * no manifest.
   */
  public static Optional<String> etcdThatFoundsNothing(String text) {
    return amended(
        text,
        pod -> {
          for (Map<String, Object> container : containers(pod)) {
            if (container.get("command") instanceof List<?> command
                && !command.contains(STATE + "existing")) {
              List<Object> amended = new ArrayList<>(command);
              amended.removeIf(word -> String.valueOf(word).startsWith(STATE));
              amended.add(STATE + "existing");
              container.put("command", amended);
            }
          }
        });
  }

  /**
   * The names of the flags that differ between two manifests, sorted, without what is an address.
   */
  public static List<String> changedFlags(String before, String after) {
    Set<Object> words = new HashSet<>(words(before));
    Set<Object> others = new HashSet<>(words(after));
    return Stream.concat(
            words.stream().filter(word -> !others.contains(word)),
            others.stream().filter(word -> !words.contains(word)))
        .map(word -> String.valueOf(word).replaceFirst("^--", "").replaceFirst("=.*", ""))
        .filter(flag -> !flag.equals("advertise-address"))
        .distinct()
        .sorted()
        .toList();
  }

  /** The value of the flag {@code name} in the manifest {@code text}; empty where it has none. */
  public static Optional<String> flag(String text, String name) {
    String start = "--" + name + "=";
    return words(text).stream()
        .map(String::valueOf)
        .filter(word -> word.startsWith(start))
        .map(word -> word.substring(start.length()))
        .findFirst();
  }

  /** The digest of the files that the apiserver of the manifest {@code text} has read. */
  public static String filesOf(String text) {
    return annotation(tree(text), ApiServerSettings.ANNOTATION);
  }

  private static List<Object> words(String text) {
    List<Object> words = new ArrayList<>();
    for (Map<String, Object> container : containers(tree(text))) {
      if (container.get("command") instanceof List<?> command) {
        words.addAll(command);
      }
    }
    return words;
  }

  /** Flags that an earlier amendment set: one that broke the apiserver is in no recorded file. */
  private static Set<String> flagsSetBefore(Map<String, Object> pod) {
    return Set.of(annotation(pod, FLAGS).split(",", -1));
  }

  /** Empty where {@code pod} lacks it; the pod stays as it is. */
  static String annotation(Map<String, Object> pod, String name) {
    return map(pod, "metadata")
        .flatMap(metadata -> map(metadata, "annotations"))
        .map(annotations -> annotations.get(name))
        .map(String::valueOf)
        .orElse("");
  }

  /** Removes the volumes or mounts that only an earlier cluster file listed. */
  private static void removeUnlisted(@Nullable Object list, ApiServerSettings settings) {
    if (list instanceof List<?> items) {
      items.removeIf(item ->
          item instanceof Map<?, ?> entry
              && entry.get("name") instanceof String name
              && name.startsWith(ApiServerSettings.Volume.LISTED)
              && settings.volumes().stream().noneMatch(volume -> volume.name().equals(name)));
    }
  }

  /** Mounts {@code volume} as kubeadm does it. */
  private static void mount(Map<String, Object> pod, ApiServerSettings.Volume volume) {
    Map<String, Object> hostPath = OrderedMap.of("path", volume.hostPath(), "type", volume.type());
    Map<String, Object> its = OrderedMap.of("name", volume.name(), "hostPath", hostPath);
    Map<String, Object> mount =
        OrderedMap.of("name", volume.name(), "mountPath", volume.mountPath());
    if (volume.readOnly()) {
      mount.put("readOnly", true);
    }
    map(pod, "spec").ifPresent(spec -> put(spec, "volumes", "name", its));
    containers(pod).forEach(container -> put(container, "volumeMounts", "mountPath", mount));
  }

  static Optional<String> amended(String text, Consumer<Map<String, Object>> amendment) {
    return amended(text, amendment, Optional.empty());
  }

  /**
   * The manifest after {@code amendment}.
   *
   * @param noted the flags that it sets, written down only where the manifest changes anyhow
   */
  private static Optional<String> amended(
      String text, Consumer<Map<String, Object>> amendment, Optional<String> noted) {
    Map<String, Object> before = tree(text);
    Map<String, Object> after = tree(text);
    if (before.isEmpty() || map(after, "spec").isEmpty()) {
      return Optional.empty();
    }
    amendment.accept(after);
    if (after.equals(before)) {
      return Optional.empty();
    }
    noted.ifPresent(flags -> annotations(after).put(FLAGS, flags));
    return Optional.of(KubernetesYaml.of(after));
  }

  private static Map<String, Object> tree(String text) {
    JsonNode pod = Manifests.first(text);
    return pod.isObject() ? stringKeyed(JsonMapper.shared().treeToValue(pod, Map.class)) : Map.of();
  }

  static Map<String, Object> annotations(Map<String, Object> pod) {
    Map<String, Object> metadata = map(pod, "metadata").orElseGet(LinkedHashMap::new);
    Map<String, Object> annotations = map(metadata, "annotations").orElseGet(LinkedHashMap::new);
    metadata.put("annotations", annotations);
    pod.put("metadata", metadata);
    return annotations;
  }

  static List<Map<String, Object>> containers(Map<String, Object> pod) {
    List<Map<String, Object>> containers = new ArrayList<>();
    if (map(pod, "spec").orElse(Map.of()).get("containers") instanceof List<?> items) {
      for (Object item : items) {
        if (item instanceof Map<?, ?> container) {
          containers.add(stringKeyed(container));
        }
      }
    }
    return containers;
  }

  /** Puts {@code item} into the list called {@code list}, for the one that has the same key. */
  static void put(Map<String, Object> owner, String list, String key, Map<String, Object> item) {
    Predicate<Object> hasSameKey =
        one -> one instanceof Map<?, ?> map && Objects.equals(map.get(key), item.get(key));
    List<Object> items =
        new ArrayList<>(owner.get(list) instanceof List<?> before ? before : List.of());
    items.replaceAll(one -> hasSameKey.test(one) ? item : one);
    if (items.stream().noneMatch(hasSameKey)) {
      items.add(item);
    }
    owner.put(list, items);
  }

  static Optional<Map<String, Object>> map(Map<String, Object> owner, String key) {
    return owner.get(key) instanceof Map<?, ?> map
        ? Optional.of(stringKeyed(map))
        : Optional.empty();
  }

  /** The very map, not a copy: what is put into it is put into the document. */
  @SuppressWarnings("unchecked") // keys of manifests are strings, and others are never asked for
  private static Map<String, Object> stringKeyed(Map<?, ?> map) {
    return (Map<String, Object>) map;
  }
}
