package dev.mainstay.cluster.nodes.settings;

import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.Manifests;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.PlanDraft;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.KubernetesVersion;
import java.util.Comparator;
import java.util.List;

/**
 * Has kubeadm generate lost objects, as the cluster had them before this run. Later steps apply the
 * changes of the file.
 */
public record KubeadmGenerator(StepContext context) {
  /** The objects of {@code coredns} or {@code kube-proxy}. */
  public List<KubeObject> addon(String name) throws InterruptedException {
    String manifest =
        run("generating the objects of " + name, "nodes/settings/print-addon", List.of(name));
    return Manifests.parse(manifest, "");
  }

  /**
   * Stores the ConfigMaps of these parts, {@code kubeadm} or {@code kubelet}. kubeadm cannot print
   * them.
   */
  void storeSettings(List<String> parts) throws InterruptedException {
    run("storing the cluster's settings", "nodes/settings/store-config", parts);
  }

  private String run(String doing, String script, List<String> arguments)
      throws InterruptedException {
    ClusterSpec applied = applied(context.spec(), context.facts());
    return context.feedMaster(
        doing, script, master -> KubeadmConfig.ofAll(applied, master, context.traits()), arguments);
  }

  static ClusterSpec applied(ClusterSpec spec, ClusterFacts facts) {
    boolean isCurrent =
        new PlanSettings(spec, facts, new PlanDraft()).hasSettingsStored()
            && !PlanSettings.changesKubeProxy(spec, facts);
    return facts
        .recorded()
        .filter(_ -> !isCurrent)
        .map(before -> spec.with(before.settings()))
        .orElse(spec)
        .with(version(spec, facts));
  }

  /** The newest version that the whole control plane has reached. */
  static KubernetesVersion version(ClusterSpec spec, ClusterFacts facts) {
    return facts
        .recorded()
        .map(ClusterSpec::kubernetes)
        .or(() ->
            facts
                .hostsOf(spec.masters())
                .filter(HostFacts::isNode)
                .flatMap(host -> KubernetesVersion.parse(host.kubernetes().kubelet()).stream())
                .min(Comparator.naturalOrder()))
        .orElse(spec.kubernetes());
  }
}
