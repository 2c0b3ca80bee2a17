package dev.mainstay.cluster.observe;

import dev.mainstay.cluster.hosts.HostFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds the health problems of a cluster in the state that the API and etcd report. A pure
 * function.
 */
public final class ClusterHealth {
  /** The problem of a node that waits for the cloud controller manager. */
  public static final String UNINITIALIZED =
      "has not been initialized by the cloud controller manager";

  private ClusterHealth() {}

  /** The add-ons that kubeadm installs and upgrades in the cluster of {@code spec}. */
  public static List<String> kubeadmAddons(ClusterSpec spec) {
    List<String> addons = new ArrayList<>();
    if (spec.network().dns().managed()) {
      addons.add("coredns");
    }
    if (spec.network().hasKubeProxy()) {
      addons.add("kube-proxy");
    }
    return addons;
  }

  /**
   * One health problem.
   *
   * @param where the node, member or add-on
   * @param what a phrase that describes the problem
   */
  public record Lack(String where, String what) {
    /** {@code m1: is not Ready}. */
    @Override
    public String toString() {
      return where + ": " + what;
    }
  }

  /**
   * What is not well, a phrase each, starting with where.
   *
   * @param facts the hosts that could be looked at; of others nothing is expected
   */
  public static List<Lack> lacks(ClusterSpec spec, ClusterFacts facts, ClusterApi api) {
    Set<NodeName> serving = new HashSet<>();
    List<Lack> silent = new ArrayList<>();
    for (NodeSpec master : spec.masters()) {
      Optional<HostFacts> host = facts.host(master.name());
      if (host.map(seen -> seen.kubernetes().ready()).orElse(false)) {
        serving.add(master.name());
      } else if (host.map(HostFacts::isProvisioned).orElse(false)) {
        silent.add(new Lack(master.name().value(), "the API server is not ready"));
      }
    }
    List<Lack> lacks = lacks(spec, facts, api, serving);
    lacks.addAll(silent);
    return lacks;
  }

  /**
   * The same at a later moment than that of {@code facts}.
   *
   * @param serving the masters whose API is ready by now, or has to be
   */
  public static List<Lack> lacks(
      ClusterSpec spec, ClusterFacts facts, ClusterApi api, Set<NodeName> serving) {
    List<Lack> lacks = new ArrayList<>();
    boolean noNetwork = MissingNetwork.isAwaited(spec, api);
    boolean noController = CloudNodes.awaitUser(spec, api);
    Set<String> memberNames = new HashSet<>();
    Set<String> silent = new HashSet<>();
    spec.nodes().stream()
        .filter(node -> facts.host(node.name()).isEmpty())
        .forEach(node -> silent.add(spec.kubernetesName(node).value()));
    for (ClusterApi.Member member : api.members()) {
      memberNames.add(member.name());
      if (silent.contains(member.name())) {
        continue;
      }
      String name = member.name().isEmpty() ? "member " + member.id() : member.name();
      if (member.learner()) {
        lacks.add(new Lack(name, "the etcd member is still a learner"));
      } else if (!member.healthy()) {
        lacks.add(new Lack(name, "the etcd member is unhealthy"));
      }
      if (!member.peerUrls().equals(List.of("https://" + member.name() + ":2380"))) {
        lacks.add(
            new Lack(
                name,
                "the etcd member is registered by address instead of by name: "
                    + member.peerUrls()));
      }
    }
    for (NodeSpec node : spec.nodes()) {
      Optional<HostFacts> host = facts.host(node.name());
      if (host.isEmpty()) {
        continue;
      }
      Optional<ClusterApi.KubeNode> seen = api.node(spec.kubernetesName(node));
      if (seen.isEmpty()) {
        lacks.add(new Lack(node.name().value(), "is not registered as a node"));
      } else if (!seen.get().ready() && !(noNetwork && seen.get().awaitsNetwork())) {
        lacks.add(new Lack(node.name().value(), "is not Ready"));
      } else if (CloudNodes.areUsed(spec)
          && !noController
          && CloudNodes.isUninitialized(seen.get())) {
        lacks.add(new Lack(node.name().value(), UNINITIALIZED));
      } else if (host.get().bindings().local().contains(node.address().value())) {
        addresses(node, seen.get(), other -> CloudNodes.mayReport(spec, host.get(), other), lacks);
      }
      if (node.isMaster() && !memberNames.contains(spec.kubernetesName(node).value())) {
        lacks.add(new Lack(node.name().value(), "has no etcd member"));
      }
    }
    endpoints(spec, facts, api, serving, lacks);
    for (ClusterApi.Workload workload : api.workloads()) {
      // every Deployment waits for a Ready node
      boolean isExcused =
          (noNetwork && !workload.name().equals("kube-proxy"))
              || (noController && CloudNodes.blockPods(api) && workload.kind().equals("Deployment"))
              || (workload.name().equals("coredns")
                  && MissingNetwork.awaitsServiceProxy(spec, api));
      if (isOwn(spec, workload) && !isExcused && !workload.isReadyWithout(silent.size())) {
        lacks.add(
            new Lack(
                workload.name(),
                "%d of %d pods are ready%s"
                    .formatted(workload.ready(), workload.wanted(), pressures(spec, api))));
      }
    }
    missingAddons(spec, api).forEach(addon -> lacks.add(new Lack(addon, "is missing")));
    return lacks;
  }

  /** Whether the workload is part of the cluster itself. Users run their own in kube-system too. */
  private static boolean isOwn(ClusterSpec spec, ClusterApi.Workload workload) {
    NetworkSpec network = spec.network();
    return switch (workload.kind() + "/" + workload.name()) {
      case "Deployment/coredns", "DaemonSet/kube-proxy" ->
          kubeadmAddons(spec).contains(workload.name());
      case "DaemonSet/kube-flannel-ds" ->
          network.plugin() == NetworkSpec.Plugin.FLANNEL || !network.manifests().isEmpty();
      case "DaemonSet/cilium", "DaemonSet/cilium-envoy", "Deployment/cilium-operator" ->
          network.plugin() == NetworkSpec.Plugin.CILIUM;
      default -> !workload.digest().isEmpty();
    };
  }

  /** The nodes that take no pods for want of something, as a part of a phrase. */
  private static String pressures(ClusterSpec spec, ClusterApi api) {
    String pressed =
        spec.nodes().stream()
            .flatMap(node ->
                api.node(spec.kubernetesName(node)).stream()
                    .flatMap(seen -> seen.pressures().stream())
                    .map(what -> node.name() + " has " + what + " pressure"))
            .collect(Collectors.joining(", "));
    return pressed.isEmpty() ? "" : " (" + pressed + ", so new pods are rejected there)";
  }

  /** Those of kubeadm's add-ons that somebody deleted and the cluster needs. */
  public static List<String> missingAddons(ClusterSpec spec, ClusterApi api) {
    return kubeadmAddons(spec).stream()
        .filter(addon -> !api.hasWorkload(addon))
        // the user's own network plugin may have replaced kube-proxy
        .filter(
            addon -> addon.equals("coredns") || spec.network().plugin() != NetworkSpec.Plugin.NONE)
        .toList();
  }

  private static void addresses(
      NodeSpec node, ClusterApi.KubeNode seen, Predicate<String> isAllowed, List<Lack> lacks) {
    String address = node.address().value();
    if (!seen.internalIp().equals(address) && !isAllowed.test(seen.internalIp())) {
      lacks.add(
          new Lack(
              node.name().value(),
              "the Node object reports the address "
                  + seen.internalIp()
                  + " instead of "
                  + address));
    }
    if (!seen.flannelIp().isEmpty()
        && !seen.flannelIp().equals(address)
        && !isAllowed.test(seen.flannelIp())) {
      lacks.add(
          new Lack(
              node.name().value(),
              "flannel uses the address " + seen.flannelIp() + " instead of " + address));
    }
  }

  /** default/kubernetes should lead to the masters' addresses and to no other. */
  private static void endpoints(
      ClusterSpec spec,
      ClusterFacts facts,
      ClusterApi api,
      Set<NodeName> serving,
      List<Lack> lacks) {
    Set<String> others = new TreeSet<>(api.endpoints());
    for (NodeSpec master : spec.masters()) {
      boolean there = others.remove(master.address().value());
      if (!there && serving.contains(master.name())) {
        lacks.add(
            new Lack(
                master.name().value(),
                "is missing from the endpoints of the Service default/kubernetes"));
      }
    }
    long silent =
        spec.masters().stream().filter(master -> facts.host(master.name()).isEmpty()).count();
    // a master that was not reached may well be alive at the address that it had
    if (others.size() > silent) {
      lacks.add(
          new Lack(
              "default/kubernetes", "still has stale endpoints: " + String.join(", ", others)));
    }
  }
}
