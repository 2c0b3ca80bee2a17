package dev.mainstay.model.file;

import static dev.mainstay.model.file.Key.key;

import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Controller;
import dev.mainstay.model.components.ApiServerFlags;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Declares the keys that configure the Kubernetes components. */
final class ComponentKeys {
  /** For {@code onChange}. */
  static final String ROLLING_RESTART =
      "The component restarts on one master at a time. With three or more masters, no API request"
          + " is lost.";

  private static final Type FLAGS = Type.mapOf("mapping of flags to values", Type.SCALAR);

  static final Key<ClusterSpec> KUBELET =
      key(
              "kubelet",
              Type.json("mapping", "object"),
              """
              Fields of the [KubeletConfiguration](https://kubernetes.io/docs/reference/config-api/kubelet-config.v1beta1/) for all nodes.

              By default, swap must be off on every host, and Mainstay checks that it is. To allow swap, set `failSwapOn: false`. Mainstay then skips this check.\
              """)
          .example("kubelet: {maxPods: 200}")
          .onChange("The kubelets restart node by node. Pods keep running.")
          .storedAs(spec -> new TreeMap<>(spec.settings().kubelet()));

  static final Key<ClusterSpec> API_SERVER =
      key(
              "apiServer",
              FLAGS,
              """
              Flags of kube-apiserver, without the leading dashes.

              If a flag takes a configuration file, specify a path on the machine that runs Mainstay. Mainstay copies that file to the masters and mounts it in the API server pod. You can also specify a file that is already on the masters, if it is in a directory that kubeadm mounts (`/etc/kubernetes/pki`, `/etc/ssl/certs`). A configuration file can refer to other files, for example in a `kubeConfigFile` field. Mainstay does not copy those other files, so put them in one of the mounted directories on every master, or mount them with `apiServerVolumes`.

              To set up OIDC, use the flags `oidc-issuer-url`, `oidc-client-id`, `oidc-username-claim`, `oidc-groups-claim` and `oidc-ca-file`. The masters must be able to reach the issuer without a proxy.\
              """)
          .example(
              """
              apiServer:
                audit-policy-file: audit.yaml
                audit-log-path: /var/log/kubernetes/audit.log # on the master; its directory is mounted
                audit-log-maxbackup: 5 # files of 100 MB
                authentication-config: authentication.yaml
              """)
          .onChange(
              ROLLING_RESTART
                  + " The API servers also restart in this way when you apply a change to a"
                  + " configuration file that a flag refers to.")
          .storedAs(spec -> withRelativeFiles(spec.settings().apiServer()));

  static final Key<ClusterSpec> CONTROLLER_MANAGER = flagsOf(Controller.MANAGER);
  static final Key<ClusterSpec> SCHEDULER = flagsOf(Controller.SCHEDULER);

  static final Key<ClusterSpec> KUBE_PROXY =
      key(
              "kubeProxy",
              Type.either(Type.choice(List.of("none")), Type.json("mapping", "object")),
              """
              Fields of the KubeProxyConfiguration, or `none` for a cluster [without kube-proxy](../tasks/networks.md#run-without-kube-proxy).

              Without kube-proxy, something else must implement Services. With `network.plugin: cilium`, Cilium does that.\
              """)
          .example("kubeProxy: {mode: nftables}")
          .onChange(
              "kube-proxy validates the new configuration first. Its pods then restart, a few at a"
                  + " time. You cannot switch to or from `none`: `mainstay apply` refuses that"
                  + " change.")
          .storedAs(spec ->
              spec.network().hasKubeProxy() ? new TreeMap<>(spec.settings().kubeProxy()) : "none");

  private ComponentKeys() {}

  private static Key<ClusterSpec> flagsOf(Controller controller) {
    return key(
            controller.key(),
            FLAGS,
            "Flags of "
                + controller.component()
                + ", without the leading dashes. The setting in the example lets Prometheus scrape"
                + " the component's metrics.")
        .example(controller.key() + ": {bind-address: 0.0.0.0}")
        .onChange("The component restarts on one master at a time. The API stays available.")
        .storedAs(spec -> new TreeMap<>(spec.settings().of(controller)));
  }

  /**
   * The stored configuration refers to each file relative to itself, not by its path on a master.
   */
  private static Map<String, String> withRelativeFiles(Map<String, String> flags) {
    Map<String, String> stored = new TreeMap<>(flags);
    stored.replaceAll((flag, value) ->
        value.equals(ApiServerFlags.path(flag)) ? ClusterFileText.apiServerFile(flag) : value);
    return stored;
  }
}
