package dev.mainstay.features.addons.objects;

import static dev.mainstay.features.addons.objects.DiffTextTest.object;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.api.KubeObject;
import dev.mainstay.cluster.api.Manifests;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class DriftTest {
  private static final KubeObject MANIFEST =
      object(
          "Pod",
          "spec: {replicas: 2, cpu: 0.5, gone: null, ports: [{port: 80}]}\nstatus: {ready: 0}");

  @Test
  void defaultsAndFieldsOfOthersAreNoReasonForADryRun() {
    assertThat(
            Drift.mayDiffer(
                MANIFEST,
                object(
                    "Pod",
                    "spec: {replicas: 2, cpu: 0.5, other: 1, ports: [{port: 80, protocol: TCP}]}\n"
                        + "status: {ready: 2}")))
        .isFalse();
  }

  @Test
  void whatHelmAndControllersFillInIsNoDrift() {
    KubeObject manifest =
        object("Role", "aggregationRule: {a: b}\nrules: []\nwebhooks: [{name: w, caBundle: Cg==}]");
    KubeObject live =
        Manifests.parse(
                """
                {apiVersion: v1, kind: Role, metadata: {name: web, labels: {app.kubernetes.io/managed-by: Helm}, uid: u},
                  aggregationRule: {a: b}, rules: [{verbs: [get]}], webhooks: [{name: w, caBundle: Y2E=}]}
                """,
                "default")
            .getFirst();
    assertThat(
            Drift.mayDiffer(
                PreservedFields.merge(manifest, Optional.empty(), live, Set.of()), live))
        .isFalse();
  }

  @Test
  void aNormalizedValueIsNoDrift() {
    KubeObject live =
        object("Pod", "spec: {replicas: 2, cpu: 500m, other: 1, ports: [{port: 80}]}");
    KubeObject dryRun =
        object("Pod", "spec: {replicas: 2, cpu: 500m, other: 2, ports: [{port: 80}]}");
    assertThat(Drift.mayDiffer(MANIFEST, live)).isTrue();
    assertThat(Drift.confirmed(MANIFEST, live, dryRun)).isEmpty();
  }

  @Test
  void aChangedOrDeletedFieldIsDrift() {
    KubeObject live = object("Pod", "spec: {replicas: 0, cpu: 0.5}");
    assertThat(Drift.mayDiffer(MANIFEST, live)).isTrue();
    assertThat(Drift.confirmed(MANIFEST, live, MANIFEST))
        .extracting(FieldChange::path)
        .containsExactly("spec.replicas", "spec.ports[0].port");
  }

  @Test
  void aMissingZeroValueNeedsADryRunOnlyIfHelmNoLongerManagesIt() {
    KubeObject manifest = object("Pod", "spec: {hostNetwork: false}");
    String live =
        "{apiVersion: v1, kind: Pod, metadata: {name: web, managedFields: [{manager: helm,"
            + " fieldsV1: {'f:spec': {'f:hostNetwork': {}}}}]}, spec: {a: b}}";
    assertThat(Drift.mayDiffer(manifest, Manifests.parse(live, "").getFirst())).isFalse();
    assertThat(
            Drift.mayDiffer(
                manifest, Manifests.parse(live.replace("hostNetwork", "a"), "").getFirst()))
        .isTrue();
  }
}
