package dev.mainstay.cluster.verify;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.plan.Steps;
import dev.mainstay.cluster.steps.RunnableAction;
import dev.mainstay.cluster.steps.StepContext;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.model.Failure;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class VerifyFeatureTest {
  @Test
  void aFailedTestPodCanBeAWarning(@TempDir Path directory) throws InterruptedException {
    RunnableAction failing =
        (_, _) -> {
          throw new Failure.Failed(VerificationError.NEW_NODE_UNREACHABLE, "no sandbox", "");
        };
    Step<Action> test =
        Steps.onCluster("cluster/test-pods", StepReason.CLUSTER_CHANGED, "test", Set.of(), failing);
    Plan<Action> plan = new Plan<>(List.of(new Phase<>("cluster", "verify", List.of(test))));
    FakeHosts hosts = new FakeHosts();
    StepContext context =
        hosts.context(
            Fixture.spec(1, 0),
            Fixture.facts(List.of(), Optional.empty()),
            Fixture.bundle(directory));
    List<String> shown = new ArrayList<>();
    context.run(VerifyFeature.onlyWarning(plan).steps().getFirst(), shown::add);
    assertThat(shown).singleElement().asString().startsWith("warning: no sandbox");
  }
}
