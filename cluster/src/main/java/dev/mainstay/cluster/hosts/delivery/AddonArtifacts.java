package dev.mainstay.cluster.hosts.delivery;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.tools.ControllerProgram;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.steps.NodeScript;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Step;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.IngressSpec;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.file.VolumeBackupKeys;
import dev.mainstay.model.provider.NodeGroups;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides which artifacts of add-ons a host needs, and which of its images no add-on needs any
 * more.
 */
public record AddonArtifacts(ClusterSpec spec, ClusterFacts facts, Bundle bundle) {

  /**
   * The images of Deployments are assigned to workers. A master gets them if it may run such pods.
   */
  public List<Artifact> neededBy(NodeSpec node, HostFacts host) {
    return bundle.on(host.architecture()).addonArtifacts().stream()
        .filter(artifact ->
            artifact.roles().contains(node.role())
                || (node.isMaster() && runsWorkloads(node))
                || (ControllerProgram.needs(artifact) && VolumeBackupKeys.of(spec).isPresent()))
        .toList();
  }

  private boolean runsWorkloads(NodeSpec master) {
    // The built-in add-ons tolerate the masters' taint if no node is schedulable.
    if (master.isSchedulable()
        || NodeGroups.leastSchedulable(spec) == 0
        || IngressSpec.of(spec).isServedBy(master, spec.nodes())
        || spec.addons().stream().anyMatch(AddonArtifacts::mayTolerate)) {
      return true;
    }
    // A user may have removed kubeadm's taint with kubectl.
    return facts.kubeNodeMatches(
        spec, master, node -> node.marks().taints().orElse(List.of()).isEmpty());
  }

  private static boolean mayTolerate(AddonSpec addon) {
    return addon.builtIn().isPresent()
        && (addon.values().file().isPresent() || addon.values().inline().contains("tolerations"));
  }

  /**
   * A step that unpins the obsolete images on {@code host}, so that the kubelet may delete them.
   */
  public Optional<Step<Action>> unpin(NodeSpec node, HostFacts host, Set<String> after) {
    Set<String> obsolete = new TreeSet<>(host.installed().addonImages());
    if (!obsolete.isEmpty()) {
      bundle
          .on(host.architecture())
          .artifacts()
          .forEach(artifact -> obsolete.remove(artifact.reference()));
    }
    if (obsolete.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        Steps.onNode(
            DeliveryAction.IMAGES + "/unpin",
            node,
            StepReason.HOST_DIFFERS,
            "unpin images that no add-on needs: " + String.join(", ", obsolete),
            Disruption.NONE,
            after,
            new NodeScript(
                node, "unpinning images", "hosts/delivery/unpin-images", List.copyOf(obsolete))));
  }
}
