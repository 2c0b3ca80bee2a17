package dev.mainstay.cluster.stored;

import static dev.mainstay.cluster.pipeline.Milestone.API_CONFIGURED;
import static dev.mainstay.cluster.pipeline.Milestone.CLUSTER_CREATED;
import static dev.mainstay.cluster.pipeline.Milestone.MASTERS_JOINED;
import static dev.mainstay.cluster.pipeline.Milestone.NETWORK_APPLIED;
import static dev.mainstay.cluster.pipeline.Milestone.NODES_REMOVED;
import static dev.mainstay.cluster.pipeline.Milestone.NODES_UPDATED;
import static dev.mainstay.cluster.pipeline.Milestone.SECOND_NODE_JOINED;
import static dev.mainstay.cluster.pipeline.Milestone.SETTINGS_STORED;

import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.health.StatusError;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.PlanInput;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.steps.ApplyManifests;
import dev.mainstay.model.Problem;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Stores the cluster file in the cluster, after the changes that it describes. */
public final class StoredFeature implements Feature {
  @Override
  public List<Problem> warnings(PlanInput input) {
    return newerFormat(input.facts()).toList();
  }

  @Override
  public List<PlanTask> tasks() {
    return List.of(
        PlanTask.throughApi(Section.POD_NETWORK, StoredFeature::storeImmutableSettings)
            .reportedAs(StatusError.CONFIGURATION_DRIFT),
        PlanTask.throughApi(Section.WORKLOADS, StoredFeature::store)
            .reportedAs(StatusError.CONFIGURATION_DRIFT));
  }

  /** Without this, a cluster would accept any file until all its nodes have joined. */
  private static void storeImmutableSettings(Planning plan) {
    boolean isNew =
        plan.facts()
            .api()
            .map(api -> api.description().isBlank())
            .orElse(!plan.after(CLUSTER_CREATED).isEmpty());
    if (isNew && !plan.after(SECOND_NODE_JOINED).isEmpty()) {
      String manifest =
          plan.input()
              .get(ClusterDescription.class)
              .foundingManifest(plan.input().clusterId(), plan.facts().founder(plan.spec()));
      plan.reach(
          API_CONFIGURED,
          Set.of(add(plan, "making", "the immutable settings", plan.afterNodeUpdates(), manifest)));
    }
  }

  private static void store(Planning plan) {
    ClusterDescription description = plan.input().get(ClusterDescription.class);
    String id = plan.input().clusterId();
    if (!plan.facts().apiMatches(api -> description.isStoredIn(api.description(), id))) {

      add(
          plan,
          "description",
          "the cluster configuration",
          prerequisites(plan),
          description.manifest(id));
    }
  }

  /** The steps after which the cluster file counts as applied. */
  public static Set<String> prerequisites(Planning plan) {
    return plan.after(
        SETTINGS_STORED,
        NODES_UPDATED,
        MASTERS_JOINED,
        NODES_REMOVED,
        NETWORK_APPLIED,
        API_CONFIGURED);
  }

  private static String add(
      Planning plan, String name, String what, Set<String> after, String manifest) {
    return plan.addApiStep(
        name,
        StepReason.DESCRIPTION_DIFFERS,
        "store " + what + " in the ConfigMap kube-system/mainstay",
        after,
        new ApplyManifests("storing the cluster configuration", List.of(manifest)));
  }

  @Override
  public List<Problem> assess(ClusterState cluster) {
    Stream<Problem> missing =
        cluster.facts().api().stream()
            .filter(api -> api.description().isBlank() && cluster.facts().clusterExists())
            .map(_ ->
                Problem.warning(
                    StatusError.CONFIGURATION_DRIFT,
                    cluster.spec().name().value(),
                    "the ConfigMap kube-system/mainstay is missing or empty, so the cluster has no"
                        + " copy of its cluster file",
                    ClusterHealth.REPAIR));
    return Stream.concat(newerFormat(cluster.facts()), missing).toList();
  }

  private static Stream<Problem> newerFormat(ClusterFacts facts) {
    return StoredFormat.problem(facts).map(Problem::asWarning).stream();
  }
}
