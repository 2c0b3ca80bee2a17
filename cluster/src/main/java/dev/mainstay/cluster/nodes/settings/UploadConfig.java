package dev.mainstay.cluster.nodes.settings;

import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.cluster.stored.StoredSettings;
import dev.mainstay.engine.Apply.Progress;
import java.util.ArrayList;
import java.util.List;

/**
 * Stores the cluster's settings where kubeadm finds them when a node joins or is upgraded.
 *
 * @param addons the kubeadm add-ons to recreate with the version in the cluster file
 */
public record UploadConfig(Settings settings, List<String> addons) implements RunnableAction {
  /** Which settings to upload. */
  public enum Settings {
    /** Those of the control plane, with the version that the cluster has. */
    CONTROL_PLANE,
    /** Those of the kubelet, too. */
    NODES
  }

  @Override
  public boolean run(StepContext context, Progress progress) throws InterruptedException {
    ClusterApi.Stored digests = StoredSettings.of(context.spec());
    List<String> arguments =
        new ArrayList<>(
            List.of(
                settings == Settings.NODES ? "nodes" : "control-plane",
                digests.controlPlane(),
                digests.kubelet()));
    arguments.addAll(addons);
    context.feedMaster(
        "storing the cluster's settings",
        "nodes/settings/upload-config",
        master -> KubeadmConfig.ofAll(context.spec(), master, context.traits()),
        arguments);
    return true;
  }
}
