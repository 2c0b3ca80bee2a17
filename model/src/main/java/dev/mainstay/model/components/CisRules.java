package dev.mainstay.model.components;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Reports the settings of a cluster file that contradict {@code profile: cis}. */
public final class CisRules {
  /**
   * What the profile requires of one setting.
   *
   * @param path the keys from the top of the file, separated by dots
   * @param requirement completes the sentence "it must ..."
   */
  private record Rule(String path, String requirement, Predicate<String> accepts) {}

  private static final List<Rule> RULES =
      List.of(
          is("apiServer.profiling", "false"),
          is("apiServer.service-account-extend-token-expiration", "false"),
          is("apiServer.service-account-lookup", "true"),
          notEmpty("apiServer." + ProfileSettings.KUBELET_CA),
          notEmpty("apiServer.audit-log-path"),
          atLeast("apiServer.audit-log-maxage", 30),
          atLeast("apiServer.audit-log-maxbackup", 10),
          atLeast("apiServer.audit-log-maxsize", 100),
          unset("apiServer.token-auth-file"),
          // it replaces authorization-mode, which the benchmark checks
          unset("apiServer.authorization-config"),
          includes("apiServer.authorization-mode", "Node"),
          includes("apiServer.authorization-mode", "RBAC"),
          excludes("apiServer.authorization-mode", "AlwaysAllow"),
          includes("apiServer.enable-admission-plugins", "NodeRestriction"),
          excludes("apiServer.enable-admission-plugins", "AlwaysAdmit"),
          excludes("apiServer.disable-admission-plugins", "ServiceAccount"),
          excludes("apiServer.disable-admission-plugins", "NamespaceLifecycle"),
          is("controllerManager.profiling", "false"),
          is("controllerManager.use-service-account-credentials", "true"),
          is("controllerManager.bind-address", "127.0.0.1"),
          excludes("controllerManager.feature-gates", ProfileSettings.ROTATION + "=false"),
          is("scheduler.profiling", "false"),
          is("scheduler.bind-address", "127.0.0.1"),
          is("etcd.flags.auto-tls", "false"),
          is("etcd.flags.peer-auto-tls", "false"),
          is("kubelet." + ProfileSettings.BOOTSTRAP, "true"),
          is("kubelet.featureGates." + ProfileSettings.ROTATION, "true"),
          unset("kubelet.tlsCertFile"),
          is("kubelet.authentication.anonymous.enabled", "false"),
          is("kubelet.authorization.mode", "Webhook"),
          is("kubelet.readOnlyPort", "0"),
          is("kubelet.makeIPTablesUtilChains", "true"),
          is("kubelet.rotateCertificates", "true"),
          new Rule(
              "kubeProxy.metricsBindAddress",
              "be an address on 127.0.0.1",
              value -> value.matches("127\\.0\\.0\\.1(:[0-9]+)?")));

  private CisRules() {}

  /**
   * Reports an error for each such setting. {@code top} has the entries of the file's top level.
   */
  public static void check(YamlFile yaml, Map<String, Value> top) {
    for (Rule rule : RULES) {
      List<String> keys = List.of(rule.path().split("[.]", -1));
      Optional<Value> setting = Optional.ofNullable(top.get(keys.getFirst()));
      for (String key : keys.subList(1, keys.size())) {
        setting = setting.flatMap(parent -> yaml.entry(parent, key));
      }
      setting
          .filter(value -> YamlFile.firstScalar(value).filter(rule.accepts().negate()).isPresent())
          .ifPresent(value ->
              yaml.error(
                  ClusterFileError.PROFILE_CONFLICT,
                  value,
                  "contradicts `profile: cis`; with that profile, this setting must "
                      + rule.requirement(),
                  "Change or remove this setting, or remove `profile: cis`."));
    }
  }

  private static Rule is(String path, String required) {
    return new Rule(path, "be " + required, required::equalsIgnoreCase);
  }

  private static Rule notEmpty(String path) {
    return new Rule(path, "not be empty", value -> !value.isBlank());
  }

  private static Rule unset(String path) {
    return new Rule(path, "not be set", _ -> false);
  }

  private static Rule atLeast(String path, int minimum) {
    return new Rule(
        path,
        "be at least " + minimum,
        value -> value.matches("[0-9]{1,9}") && Integer.parseInt(value) >= minimum);
  }

  private static Rule includes(String path, String item) {
    return new Rule(
        path, "include " + item, value -> List.of(value.split(" *, *", -1)).contains(item));
  }

  private static Rule excludes(String path, String item) {
    return new Rule(path, "not include " + item, includes(path, item).accepts().negate());
  }
}
