package dev.mainstay.cluster.facts;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.yaml.KubernetesYaml;

/** The file on a node that records the kubelet settings that were applied last. */
public final class KubeletSettings {
  private KubeletSettings() {}

  public static HostFile file(ClusterSpec spec, NodeName node) {
    return new HostFile(
        HostPaths.KUBELET_SETTINGS, "644", KubernetesYaml.of(spec.settingsOf(node).kubelet()));
  }
}
