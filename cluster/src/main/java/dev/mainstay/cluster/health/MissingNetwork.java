package dev.mainstay.cluster.health;

import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.Problem;
import java.util.Optional;

/**
 * A cluster whose pod network comes from a chart, an add-on or the user. Until it is installed,
 * nodes are NotReady and CoreDNS is Pending. The same holds for CoreDNS while a cluster without
 * kube-proxy has no replacement for it.
 */
public final class MissingNetwork {
  private MissingNetwork() {}

  private static boolean comesAfterNodes(ClusterSpec spec) {
    return spec.network().plugin() != NetworkSpec.Plugin.FLANNEL
        && spec.network().manifests().isEmpty();
  }

  private static boolean isAbsent(ClusterSpec spec, ClusterApi api) {
    return comesAfterNodes(spec)
        && api.nodes().stream().noneMatch(ClusterApi.KubeNode::ready)
        && api.nodes().stream().anyMatch(ClusterApi.KubeNode::awaitsNetwork);
  }

  /**
   * Whether no node has a pod network yet, and none gets one before the add-ons are installed. No
   * earlier step may wait for a Ready node then.
   */
  public static boolean isAbsent(ClusterSpec spec, ClusterFacts facts) {
    return facts
        .api()
        .map(api -> isAbsent(spec, api))
        .orElse(comesAfterNodes(spec) && !facts.clusterExists());
  }

  /** Whether the network is absent and left to the user, so that a run may succeed without it. */
  static boolean isAwaited(ClusterSpec spec, ClusterApi api) {
    return spec.network().plugin() == NetworkSpec.Plugin.NONE && isAbsent(spec, api);
  }

  /** Whether a chart or an add-on of the cluster file may install the pod network. */
  public static boolean mayComeWithAddons(ClusterSpec spec) {
    return spec.network().plugin() == NetworkSpec.Plugin.CILIUM
        || spec.addons().stream().anyMatch(addon -> addon.builtIn().isEmpty());
  }

  /** Whether CoreDNS, which reaches the API through a Service, may have no service proxy yet. */
  public static boolean awaitsServiceProxy(ClusterSpec spec, ClusterApi api) {
    return leavesServicesToUser(spec)
        && spec.network().dns().managed()
        && api.workload("coredns").filter(dns -> dns.wanted() > 0 && dns.ready() == 0).isPresent();
  }

  /** Whether Mainstay installs nothing that implements Services. */
  public static boolean leavesServicesToUser(ClusterSpec spec) {
    return !spec.network().hasKubeProxy() && spec.network().plugin() != NetworkSpec.Plugin.CILIUM;
  }

  /** What to tell the user while the network or the service proxy is left to them. */
  public static Optional<Problem> problem(ClusterSpec spec, ClusterFacts facts) {
    if (spec.network().plugin() == NetworkSpec.Plugin.NONE && isAbsent(spec, facts)) {
      return Optional.of(
          Problem.error(
              ObservationError.POD_NETWORK_MISSING,
              "network",
              "nodes stay NotReady, and CoreDNS stays Pending, until a pod network is installed",
              mayComeWithAddons(spec)
                  ? "If an entry of `addons` installs the pod network, list that entry first. The"
                      + " nodes become Ready once it is installed. Otherwise, install a pod"
                      + " network with kubectl or Helm."
                  : "List the chart or the manifests of a pod network under `addons` in the cluster"
                      + " file, or install one with kubectl or Helm."));
    }
    return facts
        .api()
        .filter(api -> awaitsServiceProxy(spec, api))
        .map(_ ->
            Problem.error(
                ObservationError.SERVICE_PROXY_MISSING,
                "coredns",
                "no pod is ready; with `kubeProxy: none`, CoreDNS needs another service proxy to"
                    + " reach the API",
                "Install a replacement for kube-proxy. If one is already running, check `kubectl -n"
                    + " kube-system logs -l k8s-app=kube-dns`."));
  }
}
