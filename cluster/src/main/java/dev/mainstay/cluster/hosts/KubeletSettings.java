package dev.mainstay.cluster.hosts;

import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.yaml.KubernetesYaml;
import java.util.TreeMap;

/** The file on a node that records the kubelet settings that were applied last. */
public final class KubeletSettings {
  private KubeletSettings() {}

  public static HostFile file(ClusterSpec spec) {
    return new HostFile(
        HostPaths.KUBELET_SETTINGS,
        "644",
        KubernetesYaml.of(new TreeMap<>(spec.settings().kubelet())));
  }
}
