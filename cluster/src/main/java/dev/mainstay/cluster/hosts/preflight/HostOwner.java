package dev.mainstay.cluster.hosts.preflight;

import static dev.mainstay.model.SuggestedCommand.mainstay;

import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostProblems;
import dev.mainstay.cluster.facts.NodeIdentity;
import dev.mainstay.cluster.facts.ProvisionError;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks that a host does not belong to another node or another cluster. */
final class HostOwner {
  private HostOwner() {}

  static void check(ClusterSpec spec, NodeSpec node, HostFacts seen, HostProblems problems) {
    if (seen.identity().isPresent()) {
      NodeIdentity identity = seen.identity().get();
      if (!identity.cluster().equals(spec.name().value())
          || !identity.node().equals(node.name().value())
          || !identity.role().equals(node.role().word())) {
        problems.error(
            identity.cluster().equals(spec.name().value())
                ? ProvisionError.HOST_IS_OTHER_NODE
                : ProvisionError.HOST_IN_OTHER_CLUSTER,
            "already belongs to cluster %s, as %s %s"
                .formatted(identity.cluster(), identity.role(), identity.node()),
            identity.cluster().equals(spec.name().value())
                ? Message.of(
                    "Check the address in the cluster file. The name of a node is"
                        + " immutable. To change it, delete %s from the file, run %s, then"
                        + " add the new node.",
                    identity.node(), mainstay("apply --remove " + identity.node()))
                : Message.of(
                    "Check the address and the `name` in the cluster file; the name of a"
                        + " cluster is immutable. Running %s with the cluster file of %s would"
                        + " free the host, but it would also destroy that cluster.",
                    mainstay("reset"), identity.cluster()));
      }
      if (!identity.machineId().isEmpty()
          && !identity.machineId().equals(seen.machine().machineId())) {
        problems.error(
            ProvisionError.CLONED_HOST,
            "this host may be a clone of the machine that joined as %s: its machine ID has changed from %s to %s"
                .formatted(identity.node(), identity.machineId(), seen.machine().machineId()),
            "If this host is a clone, assign its IP address back to the node's original machine. If you changed the machine ID deliberately, update the ID in %s on the host."
                .formatted(NodeIdentity.PATH));
      }
    } else if (seen.traces().isReleased()) {
      problems.all().add(ClusterFacts.released(node));
    } else if (seen.kubernetes().foreignNode().isPresent()) {
      String about =
          Stream.of(seen.kubernetes().clusterEndpoint(), seen.kubernetes().foreignNode().get())
              .filter(text -> !text.isEmpty())
              .collect(Collectors.joining("; "));
      problems.error(
          ProvisionError.HOST_IN_OTHER_CLUSTER,
          "is a node of another running cluster" + (about.isEmpty() ? "" : " (" + about + ")"),
          Message.of(
              "Use a host that is not in a cluster. To reuse this host, drain and delete its"
                  + " node in the other cluster, then stop Kubernetes on this host. To manage"
                  + " that cluster with Mainstay instead, run %s.",
              mainstay("adopt ADDRESS")));
    } else if (!seen.traces().conflictingWith(node).isEmpty()) {
      problems.error(
          ProvisionError.LEFTOVER_CLUSTER_FILES,
          "has leftover files from another cluster"
              + (seen.kubernetes().clusterEndpoint().isEmpty()
                  ? ""
                  : " (" + seen.kubernetes().clusterEndpoint() + ")")
              + ": "
              + String.join(", ", seen.traces().conflictingWith(node).stream().limit(3).toList()),
          Message.of(
              "If these files are no longer needed, run `kubeadm reset -f` on the host. If a"
                  + " tool other than kubeadm created them, run its uninstaller instead. Then"
                  + " delete what remains of these paths. To keep that cluster and manage it"
                  + " with Mainstay, run %s.",
              mainstay("adopt ADDRESS")));
    }
  }
}
