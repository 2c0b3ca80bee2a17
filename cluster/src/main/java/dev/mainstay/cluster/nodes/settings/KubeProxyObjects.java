package dev.mainstay.cluster.nodes.settings;

import dev.mainstay.cluster.api.ApiResponses;
import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.objects.ConfigValues;
import dev.mainstay.cluster.objects.LiveObject;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.ObjectGroup;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.model.ClusterSpec;
import java.util.List;
import java.util.Map;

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
    return object.id().kind().equals("ConfigMap")
        ? "kube-proxy cannot start with the cluster's settings"
        : "nodes stop updating their rules for Services, and lose them at the next reboot";
  }

  @Override
  public List<KubeObject> declared() {
    return OBJECTS;
  }

  @Override
  public List<KubeObject> required(ClusterSpec spec, ClusterFacts facts, ApiResponses live) {
    ClusterApi api = facts.api().orElseThrow();
    ConfigValues settings =
        ConfigValues.ofSettings(
            "config.conf",
            facts.recorded().isEmpty() || PlanSettings.changesKubeProxy(spec, facts)
                ? Map.of()
                : spec.settings().kubeProxy());
    ConfigValues server =
        new ConfigValues(
            "kubeconfig.conf",
            facts
                .recorded()
                .map(stored -> Map.of("/clusters/0/cluster/server", "https://" + stored.endpoint()))
                .orElse(Map.of()));
    return api.hasWorkload(name()) || ClusterHealth.missingAddons(spec, api).contains(name())
        ? LiveObject.inUse(OBJECTS, live).stream()
            .map(settings::requireIn)
            .map(server::requireIn)
            .toList()
        : List.of();
  }

  @Override
  public List<KubeObject> generate(StepContext context, List<KubeObject> lost)
      throws InterruptedException {
    return new KubeadmGenerator(context).addon(name());
  }
}
