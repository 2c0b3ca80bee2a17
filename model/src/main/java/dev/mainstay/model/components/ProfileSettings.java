package dev.mainstay.model.components;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.ComponentSettings;
import dev.mainstay.model.Controller;
import dev.mainstay.model.Profile;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The component settings that each {@link Profile} implies. */
public final class ProfileSettings {
  /** The flag with which the API server verifies the serving certificates of kubelets. */
  public static final String KUBELET_CA = "kubelet-certificate-authority";

  static final String BOOTSTRAP = "serverTLSBootstrap";

  static final String ROTATION = "RotateKubeletServerCertificate";

  private static final String POLICY_FLAG = "audit-policy-file";

  /** It records no request bodies, because they may contain Secrets. */
  private static final String POLICY =
      """
      apiVersion: audit.k8s.io/v1
      kind: Policy
      omitStages: [RequestReceived]
      rules:
      - level: None
        nonResourceURLs: ["/healthz*", "/livez*", "/readyz*", "/version"]
      - level: None
        users: [system:apiserver, system:kube-controller-manager, system:kube-scheduler]
        resources: [{group: coordination.k8s.io, resources: [leases]}]
      - level: None
        userGroups: [system:nodes]
        resources: [{group: coordination.k8s.io, resources: [leases]}]
      - level: Metadata
      """;

  private ProfileSettings() {}

  /**
   * {@code spec} with the settings of its profile. An explicit setting takes precedence.
   *
   * @param verifiesKubelets false to leave out {@link #KUBELET_CA}
   */
  public static ClusterSpec addedTo(ClusterSpec spec, boolean verifiesKubelets) {
    if (spec.security().profileOrNone() == Profile.NONE) {
      return spec;
    }
    Map<String, String> noProfiling = Map.of("profiling", "false");
    Map<String, String> apiServer = new HashMap<>(noProfiling);
    boolean signsKubelets = allowsBootstrap(spec.settings().kubelet());
    if (signsKubelets && verifiesKubelets) {
      apiServer.put(KUBELET_CA, "/etc/kubernetes/pki/ca.crt");
    }
    Map<String, String> files = new HashMap<>();
    if (spec.security().profileOrNone() == Profile.CIS) {
      files.put(POLICY_FLAG, POLICY);
      apiServer.put(POLICY_FLAG, ApiServerFlags.path(POLICY_FLAG));
      apiServer.put("audit-log-path", "/var/log/kubernetes/audit/audit.log");
      apiServer.put("audit-log-maxage", "30");
      apiServer.put("audit-log-maxbackup", "10");
      apiServer.put("audit-log-maxsize", "100");
      apiServer.put("service-account-extend-token-expiration", "false");
    }
    return spec.withDefaults(
        new ComponentSettings(
            signsKubelets ? Map.of(BOOTSTRAP, true) : Map.of(),
            apiServer,
            files,
            Map.of(),
            ComponentSettings.ContainerdSettings.NONE,
            Map.of(),
            Map.of(Controller.MANAGER, noProfiling, Controller.SCHEDULER, noProfiling),
            List.of(),
            Map.of()));
  }

  /** Whether the user's kubelet settings leave the serving certificate to the cluster CA. */
  private static boolean allowsBootstrap(Map<String, Object> kubelet) {
    return !Boolean.FALSE.equals(kubelet.get(BOOTSTRAP))
        && !kubelet.containsKey("tlsCertFile")
        && !(kubelet.get("featureGates") instanceof Map<?, ?> gates
            && Boolean.FALSE.equals(gates.get(ROTATION)));
  }
}
