package dev.mainstay.cluster.objects;

import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.ObjectId;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.pipeline.Milestone;
import dev.mainstay.cluster.pipeline.ObjectGroup;
import dev.mainstay.cluster.pipeline.PlanTask;
import dev.mainstay.cluster.pipeline.Planning;
import dev.mainstay.cluster.pipeline.Section;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.model.ClusterSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Plans the restoration of API objects, before any node joins, restarts or is upgraded. */
public final class PlanObjects {
  private static final String PHASE = "cluster/objects";

  private PlanObjects() {}

  /** The task for the groups that a cluster file implies. */
  public static PlanTask task(Function<ClusterSpec, List<ObjectGroup>> groups) {
    return new PlanTask(
            Section.MASTER_RECONFIGURATION,
            plan -> groups.apply(plan.spec()).forEach(group -> plan(plan, group)))
        .reportedAs(ObjectError.OBJECT_DAMAGED)
        .phase(PHASE, "restore the cluster's own API objects", Milestone.OBJECTS_RESTORED);
  }

  private static void plan(Planning plan, ObjectGroup group) {
    List<Defect> defects = ObjectHealth.defects(group, plan.spec(), plan.facts());
    if (defects.isEmpty()) {
      return;
    }
    Optional<KubeObject> restarted = restarted(group, defects, plan.facts().api().orElseThrow());
    plan.draft()
        .add(
            PHASE,
            Steps.onCluster(
                stepId(group.name()),
                StepReason.OBJECT_DAMAGED,
                "restore the objects of %s%s (%s)"
                    .formatted(
                        group.name(),
                        restarted.isPresent() ? ", and restart its pods with a rolling update" : "",
                        ObjectHealth.describe(defects)),
                plan.after(
                    Milestone.MASTERS_CONNECTED,
                    Milestone.MASTERS_RECONFIGURED,
                    Milestone.CERTIFICATES_RENEWED),
                new RestoreObjects(group, affected(plan, group, defects), restarted)));
  }

  /** The objects in a namespace that is being deleted are lost too, even if they still exist. */
  private static List<KubeObject> affected(Planning plan, ObjectGroup group, List<Defect> defects) {
    Set<ObjectId> broken =
        defects.stream().map(defect -> defect.wanted().id()).collect(Collectors.toSet());
    return group
        .required(plan.spec(), plan.facts(), plan.facts().api().orElseThrow().objects())
        .stream()
        .filter(object ->
            broken.contains(object.id())
                || broken.contains(new ObjectId("", "Namespace", "", object.id().namespace())))
        .toList();
  }

  public static String stepId(String group) {
    return PHASE + "/" + group;
  }

  /**
   * The token of a pod is invalid for a new ServiceAccount of the same name. A pod reads its
   * settings only once, and one that has crashed would wait for minutes. Other pods recover by
   * themselves.
   */
  private static Optional<KubeObject> restarted(
      ObjectGroup group, List<Defect> defects, ClusterApi api) {
    boolean isOutdated =
        defects.stream()
            .anyMatch(defect ->
                defect
                    .wanted()
                    .id()
                    .kind()
                    .equals(defect.isLost() ? "ServiceAccount" : "ConfigMap"));
    return LiveObject.workloadOf(group.declared())
        .filter(workload ->
            defects.stream().noneMatch(defect -> defect.wanted().id().equals(workload.id())))
        .filter(workload ->
            api.workload(workload.id().name())
                .filter(live -> isOutdated || !live.isReadyWithout(0))
                .isPresent());
  }
}
