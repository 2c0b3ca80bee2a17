package dev.mainstay.features.addons.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.features.addons.releases.ChartError;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import dev.mainstay.ssh.Output;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Add-ons next to the objects and fields of others. */
final class AddonOwnersE2E extends AddonsOnApiServer {
  private static final String HAND_OVER =
      "kubectl label secret -l owner=helm,name=app mainstay.dev/addon=true";

  @Test
  void aChartWithANewKindLeavesAForeignCrdAloneUntilItIsHandedOver() throws Exception {
    createCrd("new-kind-blinds/newer-crd-by-hand.yaml");
    shell("kubectl create -f new-kind-blinds/object-by-hand.yaml");
    assertThat(apply("chart: new-kind-blinds/chart"))
        .contains(
            "= CustomResourceDefinition washers.example.test (is not managed by this add-on)");
    assertThat(get("washer one", ".spec.colour")).isEqualTo("red");

    shell(
        "sed -i 's/name: v1/name: v2/' new-kind-blinds/chart/crds/*; rm"
            + " new-kind-blinds/chart/templates/*; sed -i '/^---/,$d'"
            + " new-kind-blinds/chart/crds/*");
    assertThat(plan().warnings())
        .singleElement()
        .extracting(Problem::what)
        .asString()
        .contains("washers.example.test does not serve the version v2");
    write(
        "new-kind-blinds/chart/crds/crds.yaml",
        crd("Washer", "size: {type: integer}, colour: {type: string}, weight: {type: integer}"));
    shell("kubectl label crd washers.example.test mainstay.dev/owner=app");
    assertThat(apply()).anyMatch(line -> line.contains("weight"));
  }

  @Test
  void aClaimIsKeptAfterACrdWasDeleted() throws Exception {
    apply("manifests: claim-deleted/v1.yaml");
    deleteCrd("pegs");
    assertThat(apply("manifests: claim-deleted/v2.yaml"))
        .containsExactly(
            "+ CustomResourceDefinition pegs.example.test",
            "= PersistentVolumeClaim data (is kept)");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aReleaseWhoseKindIsGoneCanBeUpgradedAndRemoved(boolean upgrades) throws Exception {
    createCrd("crd-gone/crd.yaml");
    apply("manifests: crd-gone/v1.yaml");
    deleteCrd("pins");
    assertThat(actions(plan())).isEmpty();
    assertThat(plan().warnings())
        .singleElement()
        .extracting(Problem::what)
        .asString()
        .contains("Pin default/one", "no longer serves");
    if (upgrades) {
      assertThat(apply("manifests: crd-gone/v2.yaml")).isEmpty();
    }
    addons.clear();
    assertThat(apply()).containsExactly("- ConfigMap beside-pin");
  }

  @Test
  void manifestsWithANewKindTakeOverAnObject() throws Exception {
    shell("kubectl apply -f new-kind-blinds/existing.yaml");
    assertThat(apply("manifests: new-kind-blinds/manifests.yaml"))
        .contains("~ ConfigMap existing (exists already, and is taken over)");
  }

  @Test
  void neitherARepairNorAnUpgradeResetsWhatControllersHaveSet() throws Exception {
    shell("sed -i 's/^    sideEffects/    failurePolicy: Ignore\\n&/' ca-bundle/app.yaml");
    apply("manifests: [ca-bundle, hpa]");
    shell(
        """
        hook='validatingwebhookconfiguration placeholder'
        kubectl patch $hook -p 'webhooks: [{name: check.example.test, clientConfig: {caBundle: Y2E=}}]'
        kubectl patch $hook --field-manager pilot-discovery -p 'webhooks: [{name: check.example.test, failurePolicy: Fail}]'
        kubectl patch deployment scaled --subresource scale --field-manager kube-controller-manager -p 'spec: {replicas: 3}'
        kubectl patch $hook -p 'webhooks: [{name: check.example.test, sideEffects: NoneOnDryRun}]'
        """);
    assertThat(apply())
        .containsExactly(
            "~ ValidatingWebhookConfiguration placeholder (was changed)",
            "webhooks[check.example.test].sideEffects: \"NoneOnDryRun\" -> \"None\"");
    for (int tag = 2; tag <= 3; tag++) {
      shell("sed -i 's/none:./none:" + tag + "/' hpa/app.yaml");
      assertThat(apply()).hasSize(2).contains("~ Deployment scaled");
    }
    shell("sed -i 's/replicas: 1/replicas: 4/' hpa/app.yaml");
    assertThat(apply()).contains("spec.replicas: 3 -> 4");
  }

  @Test
  void anIgnoredFieldKeepsItsValue() throws Exception {
    apply("manifests: hpa");
    shell(
        "kubectl scale deployment scaled --replicas 2; kubectl set image deployment/scaled"
            + " app=other");
    assertThat(
            apply(
                "manifests: hpa, ignoreFields: {Deployment/scaled:"
                    + " ['spec.template.spec.containers[app].image']}"))
        .containsExactly("~ Deployment scaled (was changed)", "spec.replicas: 2 -> 1");
    assertThat(plan().warnings()).isEmpty();

    apply(
        "manifests: hpa, ignoreFields: {Deployment/other: [spec.replicas], Deployment:"
            + " [spec.replica]}");
    assertThat(plan().warnings())
        .hasSize(2)
        .allMatch(warning -> warning.what().endsWith("has no effect"));
  }

  @Test
  void aDirectoryUnderTheWrongKeyNamesTheRightOne() {
    assertThatThrownBy(() -> apply("chart: hpa")).hasMessageContaining("has no Chart.yaml");
    assertThatThrownBy(() -> apply("manifests: new-kind-blinds/chart"))
        .hasMessageContaining("is a Helm chart");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "kubectl apply -f old/templates",
        "helm install app old --server-side=false; " + HAND_OVER,
        "helm install app old; " + HAND_OVER
      })
  void aDroppedFieldIsRemovedWhoeverCreatedIt(String creation) throws Exception {
    writeChart("old", shell("cat takeover-kubectl/v1.yaml; echo ---; cat string-data/v1.yaml"));
    shell(creation + "; kubectl set env deployment/byhand OWN=1");
    if (creation.startsWith("kubectl")) {
      apply("manifests: old/templates");
    }
    assertThat(apply("manifests: [takeover-kubectl/v2.yaml, string-data/v2.yaml]"))
        .contains("data.bob: (hidden) -> (unset)");
    assertThat(get("deployment byhand", "..env[*].name")).isEqualTo("A OWN");
    assertThat(get("secret logins", ".data")).contains("alice").doesNotContain("bob");
  }

  @Test
  void aReleaseIsHandedOverWithItsCrdsAndCanBeTakenBack() throws Exception {
    shell("helm install app takeover-crd/v1");
    assertThatThrownBy(() -> apply("chart: takeover-crd/v2"))
        .hasMessageContaining("Mainstay did not install it");
    shell(HAND_OVER);
    assertThat(apply()).contains("spec.colour: (unset) -> \"red\"");
    shell("helm upgrade app takeover-crd/v1");
    assertThat(get("nut one", ".spec")).doesNotContain("red");
  }

  @Test
  void anObjectHasOneOwnerAndMovesOnlyAfterThatOneHasDroppedIt() throws Exception {
    writeChart("one", configMap("c", "a: b"));
    shell("kubectl create configmap c");
    assertThatThrownBy(() -> apply("chart: one")).hasMessageContaining("was not created by Helm");
    addons.put("second", "manifests: one/templates");
    assertThatThrownBy(() -> apply("manifests: one/templates"))
        .hasMessageContaining("belongs to the Helm release default/app");
    addons.remove("second");
    apply();
    addons.put("second", "chart: one");
    assertThatThrownBy(this::plan).hasMessageContaining("belongs to the Helm release default/app");
    assertThat(apply("manifests: no-value")).containsSubsequence("- ConfigMap c", "+ ConfigMap c");

    shell("kubectl annotate configmap c helm.sh/resource-policy=keep");
    addons.remove("second");
    assertThat(apply("chart: one"))
        .contains("= ConfigMap c (is kept)", "~ ConfigMap c (exists already, and is taken over)");
  }

  @Test
  void aChartTakesOverItsOwnNamespaceAndCrdButNotThoseOfAnEarlierAddon() throws Exception {
    writeChart("one", "{apiVersion: v1, kind: Namespace, metadata: {name: shop, labels: {a: b}}}");
    writeChart("two", "");
    write("one/crds/crd.yaml", crd("Bolt", "size: {type: integer}"));
    write("two/crds/crd.yaml", crd("Bolt", "old: {type: integer}"));
    addons.put("app", "chart: one, namespace: shop");
    addons.put("two", "chart: two");
    assertThat(apply())
        .contains(
            "+ Namespace shop",
            "= CustomResourceDefinition bolts.example.test (is not managed by this add-on)");
    shell("mv one/crds/crd.yaml one/templates");
    assertThat(apply())
        .containsExactly(
            "~ CustomResourceDefinition bolts.example.test (exists already, and is taken over)");
  }

  @Test
  void aStepStopsIfItWouldHaveToDoMoreThanThePlanShows() throws Exception {
    addons.put("app", "manifests: [hpa, new-kind-blinds/existing.yaml]");
    PlanCharts install = plan();
    shell("kubectl create configmap existing");
    assertThatThrownBy(() -> run(install))
        .hasMessageContaining("does not show all changes to ConfigMap default/existing");
    apply();
    shell("kubectl scale deployment scaled --replicas 2");
    PlanCharts repair = plan();
    shell("kubectl set image deployment/scaled app=hotfix");
    assertThat(signatures(plan())).as("the approval lapses").isNotEqualTo(signatures(repair));
    assertThatThrownBy(() -> run(repair)).hasMessageContaining("Deployment default/scaled");
    assertThat(get("deployment scaled", "..image")).isEqualTo("hotfix");

    shell("echo >> hpa/app.yaml");
    PlanCharts upgrade = plan();
    shell("kubectl patch deployment scaled -p 'spec: {template: {spec: {nodeSelector: {a: b}}}}'");
    assertThatThrownBy(() -> run(upgrade)).hasMessageContaining("Deployment default/scaled");
  }

  @Test
  void noFailedObservationAddsAChangeToThePlan() throws Exception {
    createCrd("new-kind-blinds/newer-crd-by-hand.yaml");
    write(
        "many.yaml",
        IntStream.range(0, 4)
            .mapToObj(i -> configMap("c" + i, "a: b"))
            .collect(Collectors.joining()));
    addons.put("drifted", "manifests: many.yaml");
    addons.put("removed", "manifests: no-value");
    apply("manifests: claim-deleted/v1.yaml");
    shell("kubectl patch configmap c0 -p 'data: {a: c}'");
    addons.remove("removed");
    addons.put("app", "manifests: claim-deleted/v2.yaml");
    addons.put("new", "chart: new-kind-blinds/chart");
    write(
        "new-kind-blinds/chart/templates/lookup.yaml",
        "{{ if not (lookup `v1` `ConfigMap` `default` `c1`) }}\n"
            + configMap("blind", "")
            + "{{ end }}");
    List<String> truth = lines(plan());

    // Each script fails in turn, and so does each of its requests.
    AtomicInteger countdown = new AtomicInteger(-1);
    server.interference =
        output ->
            countdown.getAndDecrement() == 0
                ? new Output(1, "", "failed")
                : new Output(
                    output.exit(),
                    Stream.of(output.stdout().split("(?<=\n--\\d{3}\n)", -1))
                        .map(response ->
                            !response.isEmpty() && countdown.getAndDecrement() == 0
                                ? "{}\n--503\n"
                                : response)
                        .collect(Collectors.joining()),
                    output.stderr());
    int failing = 0;
    for (; countdown.get() < 0; failing++) {
      countdown.set(failing);
      try {
        PlanCharts plan = plan();
        assertThat(lines(plan)).as("observation %d", failing).isSubsetOf(truth);
        assertThat(lines(plan).equals(truth) || !plan.warnings().isEmpty())
            .as("observation %d is reported", failing)
            .isTrue();
      } catch (Failure refused) {
        assertThat(refused.code())
            .as("observation %d", failing)
            .isEqualTo(ChartError.ADDON_QUERY_FAILED);
      }
    }
    assertThat(failing).isGreaterThan(25);
  }

  @Test
  void aRetriedUpgradeStillOverridesAController() throws Exception {
    writeChart("app", configMap("c", "a: {{ .Values.a }}"));
    apply("chart: app, values: {a: one}");
    shell("kubectl patch configmap c --field-manager operator -p 'data: {a: other}'");
    write(
        "app/templates/hook.yaml",
        configMap("INVALID, annotations: {helm.sh/hook: pre-upgrade}", ""));
    assertThatThrownBy(() -> apply("chart: app, values: {a: two}"))
        .hasMessageContaining("pre-upgrade");
    shell("rm app/templates/hook.yaml");
    assertThat(apply()).contains("~ ConfigMap c");
  }
}
