package dev.mainstay.cluster.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.BundleException;
import dev.mainstay.bundle.addons.AddonSupply;
import dev.mainstay.bundle.addons.CachedAddons;
import dev.mainstay.bundle.tools.ControllerProgram;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Scope;
import dev.mainstay.model.Architecture;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.failover.FailoverSpec;
import dev.mainstay.model.file.FailoverKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ArtifactsTest {
  @Test
  void aMissingJavaRuntimeBlocksAnApplyButNoRepair(@TempDir Path directory)
      throws IOException, InterruptedException {
    // A file in the place of its directory makes the runtime unavailable before any download.
    Files.createFile(
        Files.createDirectories(directory.resolve("mainstay/bundles/addons"))
            .resolve("java-runtime"));
    PlanChanges.BundleSource source =
        new PlanChanges.BundleSource() {
          @Override
          public Bundle get(KubernetesVersion version, Architecture architecture) {
            return Fixture.bundle(directory);
          }

          @Override
          public AddonSupply addons() {
            return CachedAddons.ofUser(Map.of("XDG_CACHE_HOME", directory.toString()));
          }
        };
    ClusterSpec spec =
        Fixture.spec(3, 0).with(FailoverKeys.FAILOVER, FailoverSpec.DEFAULT.fastByDefault());
    ClusterState cluster = new ClusterState(spec, spec, Fixture.facts(List.of(), Optional.empty()));

    assertThatThrownBy(() -> Artifacts.resolve(cluster, source, Scope.EVERYTHING))
        .isInstanceOf(BundleException.class);
    Artifacts repair =
        Artifacts.resolve(cluster, source, Scope.EVERYTHING.without(Scope.Work.ADDONS));
    assertThat(repair.all().addonArtifacts())
        .map(Artifact::name)
        .containsExactly(ControllerProgram.NAME);
    assertThat(repair.warnings()).singleElement().asString().contains("node controller");
  }
}
