package dev.mainstay.cluster.addons;

import dev.mainstay.cluster.plan.Action;
import dev.mainstay.model.NodeSpec;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** The actions that change objects through the Kubernetes API. */
public sealed interface AddonAction extends Action.OfAddons {
  /** Applies the network plugin's manifests. */
  record ApplyNetwork(List<String> manifests) implements AddonAction {}

  /** Disables forwarding in CoreDNS when no host has a nameserver. */
  record StopForwardingDns() implements AddonAction {}

  /** Enables forwarding again after {@link StopForwardingDns}. */
  record ForwardDns() implements AddonAction {}

  /**
   * Applies the {@code dns} key.
   *
   * @param awaitsPods whether CoreDNS can become ready before the add-ons are installed
   */
  record ConfigureDns(DnsChange change, boolean awaitsPods) implements AddonAction {}

  /**
   * Moves one CoreDNS pod to another node when all of them are on one node.
   *
   * @param timeout how long to wait for a second schedulable node
   */
  record SpreadDns(Duration timeout) implements AddonAction {}

  /** Waits until the cloud controller manager has initialized {@code nodes}. */
  record AwaitCloudController(List<NodeSpec> nodes) implements AddonAction {
    public AwaitCloudController {
      nodes = List.copyOf(nodes);
    }
  }

  /** Changes labels, annotations and taints of nodes, in the format of {@code mark-nodes.sh}. */
  record MarkNodes(List<String> changes) implements AddonAction {}

  /**
   * Stores the cluster's settings where kubeadm finds them when a node joins or is upgraded.
   *
   * @param addons the kubeadm add-ons to recreate with the version in the cluster file
   */
  record UploadConfig(Settings settings, List<String> addons) implements AddonAction {
    public UploadConfig {
      addons = List.copyOf(addons);
    }
  }

  /** Which settings to upload. */
  enum Settings {
    /** Those of the control plane, with the version that the cluster has. */
    CONTROL_PLANE,
    /** Those of kubelet, too. */
    NODES;

    String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** Reconfigures kube-proxy with a rolling restart of its pods. */
  record ConfigureKubeProxy() implements AddonAction {}

  /** Stores the configuration in the cluster. */
  record Describe(String manifest) implements AddonAction {}
}
