package dev.mainstay.cluster.charts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.objects.LiveObjects;
import dev.mainstay.cluster.objects.Manifests;
import dev.mainstay.model.AddonSource;
import dev.mainstay.model.AddonSpec;
import dev.mainstay.model.Failure;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class PlanInstallTest {
  private static final ReleaseName OTHER = new ReleaseName("default", "other");
  private static final String OWNED_BY_OTHER =
      "\"annotations\": {\"meta.helm.sh/release-name\": \"other\","
          + " \"meta.helm.sh/release-namespace\": \"default\"},";
  private static final AddonSource CHART = new AddonSource.LocalChart(Path.of("chart"));
  private static final AddonSource MANIFESTS = new AddonSource.LocalManifests(Path.of("manifests"));

  private static String configMap(String metadata) {
    return "{\"apiVersion\": \"v1\", \"kind\": \"ConfigMap\", \"metadata\": {"
        + metadata
        + "\"name\": \"c\", \"namespace\": \"default\"}}";
  }

  private static String crd(String metadata) {
    return "{\"apiVersion\": \"apiextensions.k8s.io/v1\", \"kind\": \"CustomResourceDefinition\","
        + " \"metadata\": {"
        + metadata
        + "\"name\": \"things.example.com\"}}";
  }

  private Set<String> claimed = Set.of();
  private String objects = configMap("");

  private ChartAction.Install plan(AddonSource source, String live, ReleaseName... staying) {
    WantedRelease wanted =
        new WantedRelease(
            AddonSpec.of("web", "default", source),
            new Chart.Generated(Map.of()),
            List.of(),
            Map.of(),
            "",
            "digest");
    RenderedChart rendered =
        new RenderedChart(
            "",
            "1.0.0",
            Manifests.parse(objects, "default"),
            List.of(),
            Manifests.parse(crd(""), "default"));
    return (ChartAction.Install)
        new PlanInstall(
                wanted,
                rendered,
                Optional.empty(),
                LiveObjects.parse(live),
                Set.of(staying),
                claimed)
            .step(List.of())
            .action();
  }

  @Test
  void listsNewObjectsAfterTheirPrerequisites() {
    assertThat(plan(CHART, "").diff())
        .containsExactly("+ CustomResourceDefinition things.example.com", "+ ConfigMap c");
  }

  @Test
  void refusesAReleaseThatSomebodyElseInstalled() {
    assertThatThrownBy(() -> plan(CHART, "", new ReleaseName("default", "web")))
        .isInstanceOf(Failure.Refused.class)
        .hasMessageContaining("Mainstay did not install it");
  }

  @Test
  void neverTakesAnObjectFromAnotherRelease() {
    for (AddonSource source : List.of(CHART, MANIFESTS)) {
      assertThatThrownBy(() -> plan(source, configMap(OWNED_BY_OTHER), OTHER))
          .hasMessageContaining("belongs to the Helm release default/other");
    }
  }

  @Test
  void adoptsWhatARemovedReleaseLeftBehind() {
    assertThat(plan(CHART, configMap(OWNED_BY_OTHER)).adopts).isTrue();
  }

  @Test
  void onlyManifestsAdoptObjectsThatWereCreatedByHand() {
    assertThat(plan(MANIFESTS, configMap("")).diff()).contains("= ConfigMap c (exists already)");
    assertThatThrownBy(() -> plan(CHART, configMap("")))
        .hasMessageContaining("was not created by Helm");
  }

  private static String managed(String addon, String field) {
    return "\"managedFields\": [{\"manager\": \"mainstay-addon-%s\", \"fieldsV1\": {\"f:spec\": {\"f:%s\": {}}}}],"
        .formatted(addon, field);
  }

  @Test
  void aChartLeavesACrdToAnEarlierAddonOfTheSamePlan() {
    claimed = Set.of("things.example.com");
    assertThat(plan(CHART, "").prerequisites).isEmpty();
    assertThat(plan(CHART, "").diff())
        .contains("= CustomResourceDefinition things.example.com (is not managed by this add-on)");
  }

  @Test
  void aChartAdoptsItsOwnCrdThatHasBecomeATemplate() {
    objects = crd("");
    assertThat(plan(CHART, crd(managed("web", "versions"))).adopts).isTrue();
    assertThatThrownBy(() -> plan(CHART, crd(""))).hasMessageContaining("was not created by Helm");
  }

  @Test
  void aChartMayContainTheNamespaceOfItsRelease() {
    objects =
        "{\"apiVersion\": \"v1\", \"kind\": \"Namespace\", \"metadata\": {\"name\": \"default\"}}";
    assertThat(plan(CHART, "").adopts).isTrue();
    assertThat(plan(CHART, objects).adopts).isTrue();
  }

  @Test
  void aChartUpdatesOnlyTheCrdsThatItCreated() {
    assertThat(plan(CHART, crd(managed("web", "versions"))).prerequisites).hasSize(1);
    assertThat(plan(CHART, crd(managed("web", "group"))).prerequisites).isEmpty();
    assertThat(plan(CHART, crd(managed("ingress", "versions"))).prerequisites).isEmpty();
    assertThat(plan(MANIFESTS, crd("")).prerequisites).hasSize(1);
    assertThat(plan(MANIFESTS, crd(OWNED_BY_OTHER), OTHER).prerequisites).isEmpty();
  }
}
