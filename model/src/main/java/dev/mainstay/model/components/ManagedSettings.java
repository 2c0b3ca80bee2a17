package dev.mainstay.model.components;

import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.Controller;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.yaml.YamlFile;
import dev.mainstay.model.yaml.YamlFile.Value;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.snakeyaml.engine.v2.nodes.ScalarNode;

/**
 * The flags and fields of components that Mainstay sets itself, with their values. Proxies, probes
 * and certificates depend on them. The cluster file may repeat such a value, but not change it.
 */
public record ManagedSettings(String cluster, NetworkSpec network) {
  private static final String PKI = "/etc/kubernetes/pki/";

  /** For a setting that differs from node to node, or that has no scalar value. */
  private static final String NO_SINGLE_VALUE = "\0";

  /** The managed settings of one component, by flag or field. */
  public record Values(Map<String, String> byKey) {

    /** Whether {@code key} is managed. If so, reports an error where {@code value} differs. */
    boolean handle(String key, Value value, YamlFile yaml) {
      String ours = byKey.get(key);
      if (ours != null && !isWritten(ours, value, yaml)) {
        yaml.error(
            ClusterFileError.MANAGED_SETTING,
            value,
            key + " is set by Mainstay itself",
            ours.isEmpty() || ours.equals(NO_SINGLE_VALUE)
                ? "Remove it."
                : "Remove it, or use Mainstay's value: " + ours);
      }
      return ours != null;
    }

    private static boolean isWritten(String ours, Value value, YamlFile yaml) {
      if (ours.startsWith("{kubeconfig: ")) {
        Optional<String> file = yaml.entry(value, "kubeconfig").flatMap(YamlFile::firstScalar);
        return YamlFile.values(value).size() == 1
            && ours.equals("{kubeconfig: " + file.orElse("") + "}");
      }
      return value.node() instanceof ScalarNode scalar
          && (ours.equals(scalar.getValue())
              || (ours.equals("true") && scalar.getValue().equalsIgnoreCase(ours))
              || (ours.startsWith("/") && scalar.getValue().equals(ours + "/")));
    }
  }

  public Values kubelet() {
    return new Values(
        Map.of(
            "apiVersion", "kubelet.config.k8s.io/v1beta1",
            "kind", "KubeletConfiguration",
            "cgroupDriver", "systemd",
            "staticPodPath", "/etc/kubernetes/manifests",
            "clusterDomain", network.dnsDomain()));
  }

  public Values kubeProxy() {
    return new Values(
        Map.of(
            "apiVersion", "kubeproxy.config.k8s.io/v1alpha1",
            "kind", "KubeProxyConfiguration",
            "clientConnection", "{kubeconfig: /var/lib/kube-proxy/kubeconfig.conf}",
            "clusterCIDR", network.pods().toString(),
            "hostnameOverride", ""));
  }

  public Values apiServer() {
    return new Values(
        Map.ofEntries(
            Map.entry("advertise-address", NO_SINGLE_VALUE),
            Map.entry("bind-address", "0.0.0.0"),
            Map.entry("client-ca-file", PKI + "ca.crt"),
            Map.entry("etcd-cafile", PKI + "etcd/ca.crt"),
            Map.entry("etcd-certfile", PKI + "apiserver-etcd-client.crt"),
            Map.entry("etcd-keyfile", PKI + "apiserver-etcd-client.key"),
            Map.entry("etcd-prefix", "/registry"),
            Map.entry("etcd-servers", "https://127.0.0.1:2379"),
            Map.entry("kubelet-client-certificate", PKI + "apiserver-kubelet-client.crt"),
            Map.entry("kubelet-client-key", PKI + "apiserver-kubelet-client.key"),
            Map.entry("proxy-client-cert-file", PKI + "front-proxy-client.crt"),
            Map.entry("proxy-client-key-file", PKI + "front-proxy-client.key"),
            Map.entry("requestheader-client-ca-file", PKI + "front-proxy-ca.crt"),
            Map.entry("secure-port", "6443"),
            Map.entry("service-account-key-file", PKI + "sa.pub"),
            Map.entry("service-account-signing-key-file", PKI + "sa.key"),
            Map.entry("service-cluster-ip-range", network.services().toString()),
            Map.entry("tls-cert-file", PKI + "apiserver.crt"),
            Map.entry("tls-private-key-file", PKI + "apiserver.key")));
  }

  public Values of(Controller controller) {
    boolean isManager = controller == Controller.MANAGER;
    String kubeconfig =
        "/etc/kubernetes/" + (isManager ? "controller-manager" : "scheduler") + ".conf";
    Map<String, String> values = new HashMap<>(managerOnly());
    if (!isManager) {
      values.replaceAll((_, _) -> NO_SINGLE_VALUE);
    }
    values.put("authentication-kubeconfig", kubeconfig);
    values.put("authorization-kubeconfig", kubeconfig);
    values.put("kubeconfig", kubeconfig);
    values.put("leader-elect", "true");
    values.put("leader-elect-resource-name", controller.component());
    values.put("leader-elect-resource-namespace", "kube-system");
    values.put("master", "");
    values.put("secure-port", isManager ? "10257" : "10259");
    return new Values(values);
  }

  private Map<String, String> managerOnly() {
    return Map.ofEntries(
        Map.entry("allocate-node-cidrs", "true"),
        Map.entry("client-ca-file", PKI + "ca.crt"),
        Map.entry("cluster-cidr", network.pods().toString()),
        Map.entry("cluster-name", cluster),
        Map.entry("cluster-signing-cert-file", PKI + "ca.crt"),
        Map.entry("cluster-signing-key-file", PKI + "ca.key"),
        Map.entry("node-cidr-mask-size", network.pods().first().isIpv6() ? "64" : "24"),
        Map.entry("node-cidr-mask-size-ipv4", "24"),
        Map.entry("node-cidr-mask-size-ipv6", "64"),
        Map.entry("requestheader-client-ca-file", PKI + "front-proxy-ca.crt"),
        Map.entry("root-ca-file", PKI + "ca.crt"),
        Map.entry("service-account-private-key-file", PKI + "sa.key"),
        Map.entry("service-cluster-ip-range", network.services().toString()));
  }

  public Values etcd() {
    return new Values(
        Map.ofEntries(
            Map.entry("advertise-client-urls", NO_SINGLE_VALUE),
            Map.entry("cert-file", PKI + "etcd/server.crt"),
            Map.entry("client-cert-auth", "true"),
            Map.entry("data-dir", "/var/lib/etcd"),
            Map.entry("initial-advertise-peer-urls", NO_SINGLE_VALUE),
            Map.entry("initial-cluster", NO_SINGLE_VALUE),
            Map.entry("key-file", PKI + "etcd/server.key"),
            Map.entry("listen-client-urls", "https://0.0.0.0:2379"),
            Map.entry("listen-peer-urls", "https://0.0.0.0:2380"),
            Map.entry("peer-cert-file", PKI + "etcd/peer.crt"),
            Map.entry("peer-client-cert-auth", "true"),
            Map.entry("peer-key-file", PKI + "etcd/peer.key"),
            Map.entry("peer-trusted-ca-file", PKI + "etcd/ca.crt"),
            Map.entry("trusted-ca-file", PKI + "etcd/ca.crt")));
  }
}
