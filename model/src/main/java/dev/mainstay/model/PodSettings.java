package dev.mainstay.model;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Additions to the static pod of a control plane component, as plain YAML values in the form of a
 * Kubernetes manifest.
 *
 * @param resources the quantities under {@code requests} and {@code limits}, by resource
 */
public record PodSettings(
    List<Map<String, Object>> env,
    Map<String, Map<String, String>> resources,
    List<Map<String, Object>> volumes,
    List<Map<String, Object>> volumeMounts) {
  /** The names of the static pods. */
  public static final List<String> COMPONENTS =
      List.of("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler");

  public static final PodSettings NONE = new PodSettings(List.of(), Map.of(), List.of(), List.of());

  private static final Pattern LOGIN_IN_URL = Pattern.compile("://[^/\\s]+@");
  private static final Pattern SECRET_NAME =
      Pattern.compile("(?i)secret|token|credential|pass(word|wd|phrase)|(^|_)(pass|(api)?key)$");

  public PodSettings {
    env = List.copyOf(env);
    resources = Overrides.sorted(resources);
    volumes = List.copyOf(volumes);
    volumeMounts = List.copyOf(volumeMounts);
  }

  /** Whether an environment variable looks like a secret. The path of a file is not one. */
  public static boolean isSecret(String name, String value) {
    return LOGIN_IN_URL.matcher(value).find()
        || (name.matches("(?i).*_proxy") && value.contains("@"))
        || (SECRET_NAME.matcher(name).find()
            && !value.matches("|true|false")
            && !(value.startsWith("/") && name.matches("(?i).*_(FILE|PATH|DIR|CREDENTIALS)")));
  }
}
