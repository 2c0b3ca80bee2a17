package dev.mainstay.cluster.health;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Message;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.time.Duration;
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

  /** The advice for a difference that an apply repairs. */
  public static final Message REPAIR = Message.of("Run %s to repair it.", mainstay("apply"));

  private ClusterHealth() {}

  /** As in {@code m1: is not Ready}. */
  public static String line(Problem problem) {
    return problem.where() + ": " + problem.what();
  }

  static Problem unhealthy(String where, String what) {
    return Problem.error(
        StatusError.COMPONENT_UNHEALTHY,
        where,
        what,
        Message.of(
            "If the problem persists, look for errors with %s. Run %s to repair the configuration.",
            mainstay("logs"), mainstay("apply")));
  }

  /** The problem of a systemd unit that pods need. */
  public static Problem notRunning(String node, String unit) {
    return Problem.error(StatusError.UNIT_NOT_RUNNING, node, unit + " is not running", REPAIR);
  }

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
   * The problems of etcd members, nodes and system workloads.
   *
   * @param facts the hosts that were inspected; nothing is expected of the others
   */
  public static List<Problem> problems(ClusterSpec spec, ClusterFacts facts, ClusterApi api) {
    Set<NodeName> serving = new HashSet<>();
    List<Problem> unavailable = new ArrayList<>();
    for (NodeSpec master : spec.masters()) {
      if (facts.isReady(master)) {
        serving.add(master.name());
      } else if (facts.isProvisioned(master)) {
        unavailable.add(unhealthy(master.name().value(), "the API server is not ready"));
      }
    }
    List<Problem> problems = problems(spec, facts, api, serving);
    problems.addAll(unavailable);
    return problems;
  }

  /**
   * The same at a later moment than that of {@code facts}.
   *
   * @param serving the masters whose API is ready by now, or has to be
   */
  public static List<Problem> problems(
      ClusterSpec spec, ClusterFacts facts, ClusterApi api, Set<NodeName> serving) {
    List<Problem> problems = new ArrayList<>();
    boolean noNetwork = MissingNetwork.isAwaited(spec, api);
    Set<String> memberNames = new HashSet<>();
    Set<String> unavailable = new HashSet<>();
    facts
        .uninspected(spec.nodes())
        .forEach(node -> unavailable.add(spec.kubernetesName(node).value()));
    for (ClusterApi.Member member : api.members()) {
      memberNames.add(member.name());
      if (unavailable.contains(member.name())) {
        continue;
      }
      String name = member.name().isEmpty() ? "member " + member.id() : member.name();
      if (member.learner()) {
        problems.add(unhealthy(name, "the etcd member is still a learner"));
      } else if (!member.healthy()) {
        problems.add(unhealthy(name, "the etcd member is unhealthy"));
      }
      if (!member.peerUrls().equals(List.of("https://" + member.name() + ":2380"))) {
        problems.add(
            unhealthy(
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
      Optional<Problem> uninitialized =
          seen.flatMap(it -> NodeStartup.problem(spec, api, node, it));
      if (seen.isEmpty()) {
        problems.add(unhealthy(node.name().value(), "is not registered as a node"));
      } else if (!seen.get().ready() && !(noNetwork && seen.get().awaitsNetwork())) {
        String why = seen.get().whyNotReady();
        problems.add(
            unhealthy(node.name().value(), "is not Ready" + (why.isEmpty() ? "" : ": " + why)));
      } else if (uninitialized.isPresent()) {
        problems.add(uninitialized.get());
      } else if (host.get().bindings().local().contains(node.address().value())) {
        addresses(
            node, seen.get(), other -> NodeStartup.mayReport(spec, host.get(), other), problems);
      }
      if (node.isMaster() && !memberNames.contains(spec.kubernetesName(node).value())) {
        problems.add(unhealthy(node.name().value(), "has no etcd member"));
      }
    }
    endpoints(spec, facts, api, serving, problems);
    for (ClusterApi.Workload workload : api.workloads()) {
      if (isOwn(spec, workload)
          && !NodeStartup.excuses(spec, api, workload)
          && !workload.isReadyWithout(unavailable.size())) {
        problems.add(
            unhealthy(
                workload.name(),
                "%d of %d pods are ready%s"
                    .formatted(workload.ready(), workload.wanted(), pressures(spec, api))));
      }
    }
    missingAddons(spec, api).forEach(addon -> problems.add(unhealthy(addon, "is missing")));
    return problems;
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

  /** The nodes under resource pressure, as a part of a phrase. */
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
      NodeSpec node,
      ClusterApi.KubeNode seen,
      Predicate<String> isAllowed,
      List<Problem> problems) {
    String address = node.address().value();
    if (!seen.internalIp().equals(address) && !isAllowed.test(seen.internalIp())) {
      problems.add(
          unhealthy(
              node.name().value(),
              "the Node object reports the address "
                  + seen.internalIp()
                  + " instead of "
                  + address));
    }
    if (!seen.flannelIp().isEmpty()
        && !seen.flannelIp().equals(address)
        && !isAllowed.test(seen.flannelIp())) {
      problems.add(
          unhealthy(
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
      List<Problem> problems) {
    Set<String> others = new TreeSet<>(api.endpoints());
    for (NodeSpec master : spec.masters()) {
      boolean there = others.remove(master.address().value());
      if (!there && serving.contains(master.name())) {
        problems.add(
            unhealthy(
                master.name().value(),
                "is missing from the endpoints of the Service default/kubernetes"));
      }
    }
    int unavailable = facts.uninspected(spec.masters()).size();
    // a master that was not reached may well be alive at the address that it had
    if (others.size() > unavailable) {
      problems.add(
          unhealthy(
              "default/kubernetes", "still has stale endpoints: " + String.join(", ", others)));
    }
  }

  /** The failure of a host that the status no longer waits for. */
  public static Failure timedOut(NodeSpec node, Duration timeout) {
    return new Failure.Unreachable(
        StatusError.HOST_RESPONSE_TIMEOUT,
        "%s (%s)".formatted(node.name(), node.address()),
        "did not respond within %d s".formatted(timeout.toSeconds()),
        "Check that the host is running and is not overloaded.",
        true);
  }
}
