package dev.mainstay.cluster.network.pods;

import static dev.mainstay.cluster.pipeline.Milestone.NETWORK_APPLIED;

import dev.mainstay.cluster.health.MissingNetwork;
import dev.mainstay.cluster.objects.ObjectError;
import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.ObjectGroup;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.steps.ApplyManifests;
import dev.mainstay.cluster.stored.ClusterDescription;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.Problem;
import java.util.List;
import java.util.Set;

/** Applies the manifests of the pod network. */
public final class PodNetworkFeature implements Feature {
  /** The ID of its step. */
  public static final String STEP = Planning.API_PHASE + "/network";

  @Override
  public List<Problem> warnings(PlanInput input) {
    return MissingNetwork.problem(input.spec(), input.facts()).stream().toList();
  }

  @Override
  public List<ObjectGroup> objects(ClusterSpec spec) {
    return spec.network().plugin() == NetworkSpec.Plugin.FLANNEL
        ? List.of(new FlannelObjects())
        : List.of();
  }

  @Override
  public List<PlanTask> tasks() {
    return List.of(
        PlanTask.throughApi(Section.POD_NETWORK, PodNetworkFeature::plan)
            .reportedAs(ObjectError.OBJECT_DAMAGED, ObservationError.POD_NETWORK_MISSING));
  }

  private static void plan(Planning plan) {
    ClusterDescription description = plan.input().get(ClusterDescription.class);
    if (!description.networkManifests().isEmpty()
        && !plan.facts().apiMatches(api -> description.hasNetworkOf(api.description()))) {
      plan.addApiStep(
          "network",
          StepReason.NETWORK_DIFFERS,
          "apply the pod network manifests: " + plan.spec().network().plugin().word(),
          plan.afterNodeUpdates(),
          new ApplyManifests("applying the pod network manifests", description.networkManifests()));
      plan.reach(NETWORK_APPLIED, Set.of(STEP));
    }
  }

  @Override
  public List<Problem> assess(ClusterState cluster) {
    return cluster
        .facts()
        .api()
        .flatMap(_ -> MissingNetwork.problem(cluster.spec(), cluster.facts()))
        .stream()
        .toList();
  }
}
