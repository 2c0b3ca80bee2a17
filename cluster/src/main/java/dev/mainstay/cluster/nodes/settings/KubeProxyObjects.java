package dev.mainstay.cluster.nodes.settings;

import dev.mainstay.cluster.api.ApiResponses;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.checks.cluster.ClusterHealth;
import dev.mainstay.cluster.objects.LiveObject;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.ObjectGroup;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.model.ClusterSpec;
import java.util.List;

/** The objects of kubeadm's kube-proxy. */
final class KubeProxyObjects implements ObjectGroup {
  private static final List<KubeObject> OBJECTS =
      LiveObject.declaredIn(Scripts.resource("nodes/settings/kube-proxy-objects.yaml"));

  @Override
  public String name() {
    return "kube-proxy";
  }

  @Override
  public String harm(KubeObject object) {
    return "nodes stop updating their rules for Services, and lose them at the next reboot";
  }

  @Override
  public List<KubeObject> declared() {
    return OBJECTS;
  }

  @Override
  public List<KubeObject> required(ClusterSpec spec, ClusterFacts facts, ApiResponses live) {
    ClusterApi api = facts.api().orElseThrow();
    return api.hasWorkload(name()) || ClusterHealth.missingAddons(spec, api).contains(name())
        ? LiveObject.inUse(OBJECTS, live)
        : List.of();
  }

  @Override
  public List<KubeObject> generate(StepContext context, List<KubeObject> lost)
      throws InterruptedException {
    return new KubeadmGenerator(context).addon(name());
  }
}
