package dev.mainstay.cluster.nodes.settings;

import static dev.mainstay.cluster.pipeline.Milestone.API_AVAILABLE;
import static dev.mainstay.cluster.pipeline.Milestone.API_CONFIGURED;
import static dev.mainstay.cluster.pipeline.Milestone.SETTINGS_STORED;

import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.Milestone;
import dev.mainstay.cluster.pipeline.ObjectGroup;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.cluster.stored.StoredSettings;
import dev.mainstay.engine.Apply.Progress;
import dev.mainstay.model.ClusterSpec;
import java.util.List;
import java.util.Set;

/** The {@code kubeProxy} key. */
public final class KubeProxyFeature implements Feature {
  @Override
  public List<ObjectGroup> objects(ClusterSpec spec) {
    return spec.network().hasKubeProxy() ? List.of(new KubeProxyObjects()) : List.of();
  }

  @Override
  public List<PlanTask> tasks() {
    return List.of(PlanTask.throughApi(Section.CLUSTER_SETTINGS, KubeProxyFeature::plan));
  }

  private static void plan(Planning plan) {
    if (PlanSettings.changesKubeProxy(plan.spec(), plan.facts())) {
      String id =
          plan.addApiStep(
              "kube-proxy",
              StepReason.SETTINGS_DIFFER,
              "apply the new kube-proxy settings with a rolling restart of its pods",
              plan.after(API_AVAILABLE, SETTINGS_STORED, Milestone.OBJECTS_RESTORED),
              new Configure());
      plan.reach(API_CONFIGURED, Set.of(id));
    }
  }

  /** Reconfigures kube-proxy with a rolling restart of its pods. */
  record Configure() implements RunnableAction {
    @Override
    public boolean run(StepContext context, Progress progress) throws InterruptedException {
      context.feedMaster(
          "configuring kube-proxy",
          "nodes/settings/configure-kube-proxy",
          master -> KubeadmConfig.ofKubeProxy(context.spec(), master, context.traits()),
          List.of(StoredSettings.of(context.spec()).kubeProxy()));
      return true;
    }
  }
}
