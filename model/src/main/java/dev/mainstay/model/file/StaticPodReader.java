package dev.mainstay.model.file;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.HostVolume;
import dev.mainstay.model.PodSettings;
import dev.mainstay.model.Quantity;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Reads the {@code staticPods} key. */
record StaticPodReader(YamlFile yaml, List<HostVolume> apiServerVolumes) {
  /** The fields of each kind of mapping. The first one is required. */
  private static final Map<String, List<String>> FIELDS =
      Map.of(
          "env", List.of("name", "value", "valueFrom"),
          "fieldRef", List.of("fieldPath", "apiVersion"),
          "resourceFieldRef", List.of("resource", "containerName", "divisor"),
          "volumes", List.of("name", "hostPath", "emptyDir"),
          "hostPath", List.of("path", "type"),
          "volumeMounts",
              List.of(
                  "mountPath", "name", "readOnly", "subPath", "subPathExpr", "mountPropagation"));

  /** The same for mappings without a required field. A static pod cannot refer to API objects. */
  private static final Map<String, List<String>> OPTIONAL_FIELDS =
      Map.of(
          "valueFrom",
          List.of("fieldRef", "resourceFieldRef"),
          "emptyDir",
          List.of("medium", "sizeLimit"));

  private static final String OWN_VOLUMES =
      "k8s-certs|kubeconfig|etcd-(data|certs)|host-hosts|mainstay-.*";
  private static final String OWN_MOUNTS =
      "(/etc/kubernetes/(pki(/etcd)?|(scheduler|controller-manager)\\.conf)|/var/lib/etcd(/.*)?|/etc/mainstay/.*)/?";

  Map<String, PodSettings> read(Section top) {
    Map<String, PodSettings> pods = new TreeMap<>();
    top.get("staticPods")
        .ifPresent(all ->
            yaml.entries(all, PodSettings.COMPONENTS)
                .forEach((component, value) -> pods.put(component, pod(component, value))));
    pods.values().removeIf(PodSettings.NONE::equals);
    return pods;
  }

  private PodSettings pod(String component, Value value) {
    Section entries = Section.of(yaml, value, StaticPodKeys.POD);
    boolean isEtcd = component.equals("etcd");
    PodSettings pod =
        new PodSettings(
            // A proxy cannot resolve the names by which etcd members reach each other.
            list(entries, "env", name -> isEtcd && name.matches("NODE_NAME|(?i)https_proxy")),
            entries.get("resources").map(this::resources).orElse(Map.of()),
            list(entries, "volumes", name -> name.matches(OWN_VOLUMES)),
            list(
                entries,
                "volumeMounts",
                path ->
                    path.matches(OWN_MOUNTS)
                        || (isEtcd && path.equals("/etc/hosts"))
                        || (component.equals("kube-apiserver")
                            && apiServerVolumes.stream()
                                .map(HostVolume::mountPath)
                                .anyMatch(path::equals))));
    for (Map<String, Object> mount : pod.volumeMounts()) {
      if (pod.volumes().stream()
          .noneMatch(volume -> Objects.equals(volume.get("name"), mount.get("name")))) {
        yaml.error(
            ClusterFileError.INVALID_VALUE,
            value,
            "the mount at " + mount.get("mountPath") + " has no volume",
            "Set its name to that of an entry in `volumes`.");
      }
    }
    return pod;
  }

  private List<Map<String, Object>> list(
      Section entries, String kind, Predicate<String> isReserved) {
    Map<String, Map<String, Object>> items = new LinkedHashMap<>();
    for (Value item : entries.items(kind)) {
      Map<String, Object> fields = mapping(item, kind);
      String id = String.valueOf(fields.get(fieldsOf(kind).getFirst()));
      if (items.put(id, fields) != null) {
        yaml.error(
            ClusterFileError.DUPLICATE_KEY,
            item,
            id + " is listed twice",
            "Remove one of the entries.");
      } else if (PodSettings.isSecret(id, String.valueOf(fields.getOrDefault("value", "")))) {
        yaml.error(
            ClusterFileError.INVALID_VALUE,
            item,
            id + " looks like a secret, which the cluster file must not contain",
            "Remove the variable. Put the secret in a file on each master, and mount that file.");
      } else if (isReserved.test(id)) {
        yaml.error(
            ClusterFileError.MANAGED_SETTING,
            item,
            id + " conflicts with the settings that Mainstay gives this pod",
            "Remove the entry.");
      }
    }
    return List.copyOf(items.values());
  }

  private static List<String> fieldsOf(String kind) {
    return FIELDS.getOrDefault(kind, OPTIONAL_FIELDS.getOrDefault(kind, List.of()));
  }

  private Map<String, Object> mapping(Value value, String kind) {
    List<String> known = fieldsOf(kind);
    Map<String, Object> fields = new TreeMap<>();
    yaml.entries(value, known)
        .forEach((name, entry) -> {
          if (known.contains(name)) {
            fields.put(name, fieldsOf(name).isEmpty() ? scalar(name, entry) : mapping(entry, name));
          }
        });
    if (FIELDS.containsKey(kind) && !fields.containsKey(known.getFirst())) {
      yaml.error(
          ClusterFileError.MISSING_KEY, value, known.getFirst() + " is missing", "Add the key.");
    }
    return fields;
  }

  private Object scalar(String name, Value value) {
    String text = yaml.text(value).orElse("");
    if (!name.equals("readOnly")) {
      return text;
    }
    if (!text.matches("(?i)true|false")) {
      yaml.error(ClusterFileError.INVALID_VALUE, value, "must be true or false", "");
    }
    return Boolean.valueOf(text);
  }

  private Map<String, Map<String, String>> resources(Value value) {
    Map<String, Map<String, String>> groups = new TreeMap<>();
    yaml.entries(value, List.of("requests", "limits"))
        .forEach((group, amounts) ->
            yaml.entries(amounts, List.of("cpu", "memory", "ephemeral-storage"))
                .forEach((resource, amount) -> {
                  String text = yaml.text(amount).orElse("0");
                  if (Quantity.parse(text).isEmpty()) {
                    yaml.error(
                        ClusterFileError.INVALID_VALUE,
                        amount,
                        "is not a quantity",
                        "Use a value such as 500m or 1Gi.");
                  }
                  groups.computeIfAbsent(group, _ -> new TreeMap<>()).put(resource, text);
                }));
    return groups;
  }
}
