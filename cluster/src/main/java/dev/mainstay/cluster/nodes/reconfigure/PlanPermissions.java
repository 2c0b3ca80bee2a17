package dev.mainstay.cluster.nodes.reconfigure;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.steps.NodeScript;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Profile;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Plans the file permissions that a security profile requires. A pure function of the facts. */
public final class PlanPermissions {
  public static final String PHASE = "nodes/permissions";

  private static final String ETCD_DATA = "/var/lib/etcd";

  private static final List<String> KUBELET_UNITS =
      List.of(
          "/etc/systemd/system/kubelet.service",
          "/etc/systemd/system/kubelet.service.d/10-kubeadm.conf");

  private PlanPermissions() {}

  /** The step for {@code node}; empty if it is unreachable or already has the permissions. */
  public static Optional<Step<Action>> step(ClusterSpec spec, ClusterFacts facts, NodeSpec node) {
    if (spec.security().profileOrNone() == Profile.NONE) {
      return Optional.empty();
    }
    String what =
        "set mode 600 on the kubelet's configuration and unit files"
            + (node.isMaster() ? ", and mode 700 on " + ETCD_DATA : "")
            + (needsEtcdUser(spec, node)
                ? "; make the system user etcd the owner of that directory, and create that user if"
                    + " necessary"
                : "");
    Action action =
        new NodeScript(
            node,
            "setting file permissions",
            "nodes/reconfigure/restrict-files",
            List.of(node.role().word(), needsEtcdUser(spec, node) ? "etcd" : "-"));
    return facts
        .host(node.name())
        // A unit file that this plan restores gets the default mode.
        .filter(host ->
            !host.isProvisioned()
                || !KUBELET_UNITS.stream().allMatch(host.installed()::hasFile)
                || !differences(spec, node, host).isEmpty())
        .map(_ ->
            Steps.onNode(
                PHASE, node, StepReason.HOST_DIFFERS, what, Disruption.NONE, Set.of(), action));
  }

  /** One phrase for each file of {@code host} that violates the profile. */
  public static List<String> differences(ClusterSpec spec, NodeSpec node, HostFacts host) {
    if (spec.security().profileOrNone() == Profile.NONE) {
      return List.of();
    }
    List<String> differences = new ArrayList<>();
    new TreeMap<>(host.runtime().permissions())
        .forEach((path, permissions) -> {
          boolean isEtcdData = path.equals(ETCD_DATA);
          if (!permissions.isPrivate() && (node.isMaster() || !isEtcdData)) {
            differences.add(
                "%s has mode %o, but the security profile requires %s"
                    .formatted(path, permissions.mode(), isEtcdData ? "700" : "600"));
          }
          if (isEtcdData && needsEtcdUser(spec, node) && !permissions.owner().equals("etcd:etcd")) {
            differences.add(
                "%s is owned by %s, but the security profile requires etcd:etcd"
                    .formatted(path, permissions.owner()));
          }
        });
    return differences;
  }

  private static boolean needsEtcdUser(ClusterSpec spec, NodeSpec node) {
    return node.isMaster() && spec.security().profileOrNone() == Profile.CIS;
  }
}
