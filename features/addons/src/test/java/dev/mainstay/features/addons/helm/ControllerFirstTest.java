package dev.mainstay.features.addons.helm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.Manifests;
import dev.mainstay.cluster.health.cloud.CloudNodes;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.engine.Step;
import dev.mainstay.features.addons.charts.Chart;
import dev.mainstay.features.addons.charts.RenderChart;
import dev.mainstay.features.addons.charts.RenderedChart;
import dev.mainstay.features.addons.charts.WantedRelease;
import dev.mainstay.model.AddonSource;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.KubernetesVersion;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.MissingNode;

final class ControllerFirstTest {
  private static final String BY_NAME = "{key: " + CloudNodes.TAINT + ", effect: NoSchedule}";

  private static Step<Action> addon(String name, String kind, String toleration) {
    WantedRelease wanted =
        new WantedRelease(
            AddonSpec.of(name, "default", new AddonSource.LocalChart(Path.of("chart"))),
            new Chart.Generated(Map.of()),
            List.of(),
            Map.of(),
            "");
    List<KubeObject> objects =
        Manifests.parse(
            "{apiVersion: apps/v1, kind: %s, metadata: {name: a}, spec: {template: {spec: {tolerations: [%s]}}}}"
                .formatted(kind, toleration),
            "default");
    return PlanCharts.installStep(
        wanted,
        StepReason.ADDON_MISSING,
        name,
        new ChartAction.Install(
            wanted,
            new RenderChart(Path.of("helm"), KubernetesVersion.DEFAULT, true),
            new RenderedChart(
                MissingNode.getInstance(),
                objects,
                List.of(),
                Optional.empty(),
                new RenderedChart.Context(
                    KubernetesVersion.DEFAULT, 0, false, Set.of(), false, List.of(), false)),
            List.of(),
            wanted.diffText(Optional.empty(), Optional.empty())));
  }

  private static List<String> order(List<Step<Action>> installs) {
    return ControllerFirst.reorder(installs).stream().map(Step::what).toList();
  }

  @Test
  void theControllerMovesBeforeTheFirstAddonThatNeedsInitializedNodes() {
    assertThat(
            order(
                List.of(
                    addon("cilium", "Deployment", BY_NAME),
                    addon("secret", "Secret", ""),
                    addon("agent", "Deployment", "{operator: Exists}"),
                    addon("web", "Deployment", ""),
                    addon("db", "StatefulSet", ""),
                    addon("cloud", "DaemonSet", BY_NAME))))
        .containsExactly("cilium", "secret", "agent", "cloud", "web", "db");
  }

  @Test
  void theOrderStaysIfTheControllerIsAlreadyFirstOrUnknown() {
    assertThat(
            order(
                List.of(
                    addon("cloud", "Deployment", BY_NAME),
                    addon("web", "Deployment", ""),
                    addon("csi", "Deployment", BY_NAME))))
        .containsExactly("cloud", "web", "csi");
    assertThat(order(List.of(addon("web", "Deployment", ""), addon("other", "DaemonSet", ""))))
        .containsExactly("web", "other");
  }
}
