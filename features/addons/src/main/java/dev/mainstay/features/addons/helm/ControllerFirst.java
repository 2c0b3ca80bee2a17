package dev.mainstay.features.addons.helm;

import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.health.cloud.CloudNodes;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Step;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.ClusterSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Orders the add-ons of a cluster whose nodes wait for a cloud controller manager. An add-on whose
 * pods cannot be scheduled yet would otherwise block the installation of that controller.
 */
final class ControllerFirst {
  private static final Set<String> AWAITED_KINDS = Set.of("Deployment", "StatefulSet", "Job");

  private ControllerFirst() {}

  /** The installations of {@code all} that can succeed, in an order in which they can. */
  static PlanCharts order(ClusterSpec spec, ClusterFacts facts, PlanCharts all) {
    return !CloudNodes.blockPods(spec, facts)
        ? all
        : all.withInstalls(
            CloudNodes.expectsController(spec)
                ? reorder(all.installs())
                : withoutBuiltIns(all.installs()));
  }

  /**
   * {@code installs}, with the controller before the first add-on that needs initialized nodes. The
   * controller is the first add-on that tolerates the taint by name.
   */
  static List<Step<Action>> reorder(List<Step<Action>> installs) {
    List<Step<Action>> ordered = new ArrayList<>(installs);
    Optional<Step<Action>> controller =
        installs.stream().filter(ControllerFirst::isController).findFirst();
    Optional<Step<Action>> blocked =
        installs.stream().filter(ControllerFirst::isBlocked).findFirst();
    if (controller.isPresent()
        && blocked.isPresent()
        && ordered.indexOf(blocked.get()) < ordered.indexOf(controller.get())) {
      ordered.remove(controller.get());
      ordered.add(ordered.indexOf(blocked.get()), controller.get());
    }
    return ordered;
  }

  /** {@code installs} without the built-in add-ons, for a cluster file that lists no controller. */
  static List<Step<Action>> withoutBuiltIns(List<Step<Action>> installs) {
    return installs.stream()
        .filter(step ->
            !(step.action() instanceof ChartAction.Install install
                && install.wanted.addon().builtIn().isPresent()))
        .toList();
  }

  private static boolean isController(Step<Action> step) {
    return step.action() instanceof ChartAction.Install install
        && !install.wanted.addon().name().equals(AddonSpec.CILIUM)
        && !isBlocked(step)
        && install.rendered.objects().stream()
            .flatMap(ControllerFirst::toleratedKeys)
            .anyMatch(CloudNodes.TAINT::equals);
  }

  private static boolean isBlocked(Step<Action> step) {
    return step.action() instanceof ChartAction.Install install
        && Stream.concat(
                install.rendered.objects().stream(),
                install.rendered.hooks().stream()
                    .filter(hook -> hook.annotation("helm.sh/hook").contains("install")))
            .filter(object -> AWAITED_KINDS.contains(object.id().kind()))
            // a toleration without a key matches every taint
            .anyMatch(object ->
                toleratedKeys(object)
                    .noneMatch(key -> key.isEmpty() || key.equals(CloudNodes.TAINT)));
  }

  private static Stream<String> toleratedKeys(KubeObject workload) {
    return workload
        .tree()
        .at("/spec/template/spec/tolerations")
        .valueStream()
        .filter(toleration -> toleration.path("effect").asString("").matches("|NoSchedule"))
        .map(toleration -> toleration.path("key").asString(""));
  }
}
