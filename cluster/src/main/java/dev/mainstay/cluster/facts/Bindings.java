package dev.mainstay.cluster.facts;

import java.util.Map;
import java.util.Set;

/**
 * The observed configuration that ties a host to names and addresses.
 *
 * @param local the host's own addresses, except loopback and link-local ones
 * @param second for each local address, the address of the other IP family on the same interface,
 *     or {@link #NONE}; empty if pods use one IP family or the host cannot report it
 * @param settled the address at which the node was last provisioned; empty if it never was
 * @param advertises the address that the apiserver's manifest names; empty without one
 * @param kubeconfigs the server of each kubeconfig in /etc/kubernetes, by file name without {@code
 *     .conf}
 * @param manifests the text of the control plane's static pods, by component: {@code etcd}
 * @param amending the containers that an interrupted run may still have to restart
 * @param etcdSeesOtherHosts whether the running etcd sees a different /etc/hosts than the host
 * @param cloudInit whether cloud-init is installed, which may rewrite /etc/hosts at each boot
 * @param backends the backends of the running local proxy as {@code ADDRESS:PORT} by server name,
 *     except the fallback; empty if the proxy cannot be queried
 * @param fingerprints the SHA-256 of every certificate and key by file; for a kubeconfig, of the
 *     embedded credentials
 */
public record Bindings(
    Set<String> local,
    Map<String, String> second,
    String settled,
    String advertises,
    Map<String, String> kubeconfigs,
    Map<String, String> manifests,
    Set<String> amending,
    boolean etcdSeesOtherHosts,
    boolean cloudInit,
    Map<String, String> backends,
    Map<String, String> fingerprints) {
  public static final String NONE = "-";

  public Bindings {
    local = Set.copyOf(local);
    second = Map.copyOf(second);
    kubeconfigs = Map.copyOf(kubeconfigs);
    manifests = Map.copyOf(manifests);
    amending = Set.copyOf(amending);
    backends = Map.copyOf(backends);
    fingerprints = Map.copyOf(fingerprints);
  }

  /** The static pod manifest of {@code component}; empty if the host has none. */
  public String manifest(String component) {
    return manifests.getOrDefault(component, "");
  }
}
