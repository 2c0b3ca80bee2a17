package dev.mainstay.cluster.hosts.containerd;

import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.NodeFiles;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.model.ClusterSpec;
import java.util.List;

/** The registry credentials and the RuntimeClasses of the {@code containerd} key. */
public final class ContainerdFeature implements Feature {
  @Override
  public NodeFiles files(ClusterSpec spec) {
    return RegistryCredentials.read(spec, System.getenv());
  }

  @Override
  public List<PlanTask> tasks() {
    return List.of(
        new PlanTask(Section.WORKLOADS, ContainerdFeature::plan)
            .phase(RuntimeClasses.PHASE, "change RuntimeClasses"));
  }

  private static void plan(Planning plan) {
    RuntimeClasses.step(plan.spec(), plan.facts())
        .ifPresent(step -> plan.addLast(RuntimeClasses.PHASE, step));
  }
}
