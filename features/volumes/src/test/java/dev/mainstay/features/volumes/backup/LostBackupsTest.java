package dev.mainstay.features.volumes.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LostBackupsTest {
  private static final String VOLUMES =
      "addons: {local-storage: {}}\n"
          + "volumes: {backup: {%s password: x, s3: {url: 'https://s3.example.com/b/p', accessKey:"
          + " a, secretKey: s}}}";

  private static ClusterSpec spec(String more) {
    return ClusterFile.decode(
            "name: demo\nkubernetes: 1.36.3\nmasters: {m1: 10.77.0.11}\n" + more,
            Path.of("cluster.yaml"),
            Path.of("/"))
        .spec()
        .orElseThrow();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          keep: 28,               | ''
          keep: 29, every: 6h,    | ''
          ''                      | the older backups of shop/data
          keep: 28, every: never, | all future scheduled backups of shop/data
          dropped                 | all future backups of shop/data
          """)
  void fewerBackupsAreALoss(String keys, String expected, @TempDir Path directory) {
    ClusterSpec before = spec(VOLUMES.formatted("keep: 28,"));
    ClusterSpec after =
        spec(keys.equals("dropped") ? "addons: {local-storage: {}}" : VOLUMES.formatted(keys));
    Bundle bundle = Fixture.bundle(directory);
    ClusterFacts facts =
        Fixture.facts(
            List.of(FakeHost.of(spec(""), "m1").at(Stage.PROVISIONED, spec(""), bundle).facts()),
            Optional.of(Fixture.api(before, bundle)));
    FakeHosts hosts = new FakeHosts();
    hosts
        .api
        .list("/.*")
        .list(
            "/api/v1/persistentvolumeclaims",
            """
            {"metadata": {"namespace": "shop", "name": "data", "uid": "u"}, "spec": {"volumeName": "pv1"}}
            """)
        .list(
            "/api/v1/persistentvolumes",
            """
            {"metadata": {"name": "pv1", "annotations": {"pv.kubernetes.io/provisioned-by": "rancher.io/local-path"}},
             "spec": {"claimRef": {"namespace": "shop", "name": "data", "uid": "u"}, "hostPath": {"path": "/opt/local-path-provisioner/pv1"}, "nodeAffinity": {"required":
              {"nodeSelectorTerms": [{"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": ["m1.demo.internal"]}]}]}}}}
            """);
    Step<Action> store =
        Steps.onCluster(
            "store", StepReason.DESCRIPTION_DIFFERS, "store", Set.of(), new Action.Verify());

    assertThat(
            Loss.join(
                new VolumeBackupsFeature()
                    .losses(
                        hosts,
                        new ClusterState(after, after, facts),
                        new Plan<>(List.of(new Phase<>("store", "", List.of(store)))))))
        .isEqualTo(expected);
  }
}
