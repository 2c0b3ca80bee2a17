package dev.mainstay.cluster.encryption;

import static dev.mainstay.cluster.facts.EncryptionState.IDENTITY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import dev.mainstay.model.SecuritySpec;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PlanEncryptionTest {
  private static final ClusterSpec OFF = Fixture.spec(3, 0);
  private static final ClusterSpec ON = OFF.with(new SecuritySpec(true, Optional.empty()));
  private static final String KEY = "key-1-aa";
  private static final int ALL = 1000;

  private final Bundle bundle;

  PlanEncryptionTest(@TempDir Path folder) {
    bundle = Fixture.bundle(folder);
  }

  private SimulatedMasters plain() {
    return new SimulatedMasters(OFF, bundle);
  }

  private SimulatedMasters encrypted() {
    return plain().with(KEY, IDENTITY);
  }

  private static PlanEncryption apply(ClusterSpec spec, SimulatedMasters masters) {
    return PlanEncryption.of(spec, masters.facts(), masters.counts());
  }

  private static PlanEncryption rotate(SimulatedMasters masters) {
    return PlanEncryption.ofRotation(ON, masters.facts(), masters.counts());
  }

  private static List<String> ids(PlanEncryption plan) {
    return Stream.concat(
            plan.distribute(_ -> false).stream(), plan.switchOver(_ -> false, Set.of()).stream())
        .map(Step::id)
        .toList();
  }

  private static void hasConverged(ClusterSpec spec, SimulatedMasters masters) {
    assertThat(masters.stored)
        .singleElement()
        .matches(provider -> Providers.isKey(provider) == spec.security().encryptSecrets());
    assertThat(masters.files.values())
        .containsOnly(Providers.ordered(masters.stored.iterator().next(), List.of()));
    assertThat(ids(apply(spec, masters))).isEmpty();
    assertThat(EncryptionHealth.problems(spec, masters.facts())).isEmpty();
  }

  /** Stops the first plan after each operation in turn, and then applies each cluster file. */
  private static void survivesInterruptions(
      Supplier<SimulatedMasters> start, Function<SimulatedMasters, PlanEncryption> first) {
    boolean finished = false;
    for (int operations = 0; !finished; operations++) {
      for (ClusterSpec next : List.of(ON, OFF)) {
        SimulatedMasters masters = start.get();
        finished = masters.run(first.apply(masters), operations);
        masters.run(apply(next, masters), ALL);
        hasConverged(next, masters);
      }
    }
  }

  @Test
  void turningEncryptionOnIsSafeWhereverItIsInterrupted() {
    survivesInterruptions(this::plain, masters -> apply(ON, masters));
  }

  @Test
  void turningEncryptionOffIsSafeWhereverItIsInterrupted() {
    survivesInterruptions(this::encrypted, masters -> apply(OFF, masters));
  }

  @Test
  void aRotationIsSafeWhereverItIsInterrupted() {
    survivesInterruptions(this::encrypted, PlanEncryptionTest::rotate);
  }

  @Test
  void aRotationOfThreeMastersTakesFiveRestarts() {
    SimulatedMasters masters = encrypted();
    masters.run(rotate(masters), ALL);
    assertThat(masters.stored).containsExactly("key-2");
    assertThat(masters.restarts).isEqualTo(5);
  }

  @Test
  void anUnfinishedRotationIsResumedWithoutAnotherKey() {
    SimulatedMasters masters = encrypted();
    masters.run(rotate(masters), 2);
    assertThat(EncryptionHealth.problems(ON, masters.facts()))
        .singleElement()
        .extracting(Problem::what)
        .asString()
        .contains("the new key is missing on");
    masters.run(rotate(masters), ALL);
    assertThat(masters.keys).containsExactly(KEY, "key-2");
    hasConverged(ON, masters);
  }

  @Test
  void plainSecretsFromARestoredBackupAreOnlyRewritten() {
    SimulatedMasters masters = encrypted();
    masters.stored.add(IDENTITY);
    assertThat(ids(apply(ON, masters))).containsExactly("secrets/encryption/rewrite");
  }

  @Test
  void aRetiredKeyThatEtcdNeedsIsReinstatedWithoutWaitingForOtherMasters() {
    SimulatedMasters masters = plain().with("key-2-bb", IDENTITY);
    masters.keys.add(KEY);
    masters.stored.add(KEY);
    masters.down.addAll(List.of("m1", "m2", "m3"));
    assertThat(apply(ON, masters).distribute(_ -> false))
        .extracting(Step::action)
        .containsExactlyInAnyOrderElementsOf(
            ON.masters().stream()
                .map(master ->
                    new SecretsAction.SetProviders(
                        master,
                        List.of("key-2-bb", KEY, IDENTITY),
                        SecretsAction.Restart.IMMEDIATELY))
                .toList());
  }

  @Test
  void secretsWhoseKeyIsOnNoMasterAreRefused() {
    SimulatedMasters masters = encrypted();
    masters.stored.add("key-7-cc");
    assertThatThrownBy(() -> apply(ON, masters))
        .isInstanceOf(Failure.Refused.class)
        .hasMessageContaining("key-7-cc (1 Secret)");
  }

  @Test
  void aLostFileIsReportedAndRestoredWithoutARestart() {
    SimulatedMasters masters = encrypted();
    masters.files.remove("m2");
    assertThat(EncryptionHealth.problems(ON, masters.facts()))
        .singleElement()
        .matches(problem -> problem.isError() && problem.where().equals("m2"));
    masters.run(apply(ON, masters), ALL);
    assertThat(masters.restarts).isZero();
    hasConverged(ON, masters);
  }

  @Test
  void statusReportsAMasterThatHasNotLoadedAKeyThatOthersWriteWith() {
    SimulatedMasters masters = encrypted();
    masters.loaded.put("m3", List.of(IDENTITY));
    assertThat(EncryptionHealth.problems(ON, masters.facts()))
        .singleElement()
        .asString()
        .contains("m3", "cannot read Secrets that are encrypted with " + KEY);
  }

  @Test
  void nothingIsWrittenWithANewKeyWhileAMasterIsUnreachable() {
    SimulatedMasters masters = plain();
    masters.unreachable.add("m3");
    PlanEncryption plan = apply(ON, masters);
    assertThat(plan.switchOver(_ -> true, Set.of())).isEmpty();
    assertThat(plan.postponement()).get().asString().contains("unreachable: m3");
    assertThatThrownBy(() -> RotateKey.refuseUnlessReady(ON, masters.facts()))
        .isInstanceOf(Failure.Refused.class);
  }

  @Test
  void aRotationNeedsEncryptionToBeOn() {
    assertThatThrownBy(() -> RotateKey.refuseUnlessReady(OFF, plain().facts()))
        .hasMessageContaining("does not enable the encryption");
  }
}
