package dev.mainstay.cluster.etcd.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.etcd.members.EtcdFacts.Restoring.Step;
import dev.mainstay.cluster.etcd.members.EtcdView;
import dev.mainstay.cluster.fixture.FakeEtcd;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Golden;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.Test;

final class PlanRecoveryTest {
  private static PlanRecovery.Planned plan(FakeEtcd etcd, String... lost) {
    return new PlanRecovery(
            etcd.view(),
            Arrays.stream(lost).map(NodeName::new).collect(Collectors.toSet()),
            List.of(),
            etcd.spec().workers(),
            "recover-new")
        .plan();
  }

  private static List<String> ids(PlanRecovery.Planned planned) {
    return planned.plan().steps().stream().map(dev.mainstay.engine.Step::id).toList();
  }

  private static AbstractThrowableAssert<?, ? extends Throwable> refused(
      FakeEtcd etcd, String... lost) {
    return assertThatThrownBy(() -> plan(etcd, lost)).isInstanceOf(Failure.Refused.class);
  }

  @Test
  void rebuildsTheSurvivorAndDeletesTheNodesOfTheOthers() {
    FakeEtcd etcd = new FakeEtcd(3).dead("m1").dead("m2").alone("m3", 1234);
    PlanRecovery.Planned planned = plan(etcd);
    assertThat(planned.survivor()).isEqualTo(etcd.node("m3"));
    assertThat(planned.revision()).isEqualTo(1234);
    assertThat(planned.givenUp()).containsExactly(etcd.node("m1"), etcd.node("m2"));
    assertThat(ids(planned))
        .containsExactly("etcd/rebuild/m3", "etcd/forget", "etcd/finish/m3", "workers/answer/w1");
    assertThat(planned.plan().steps().get(1).action())
        .isEqualTo(
            new EtcdAction.ForgetNodes(
                etcd.node("m3"), List.of("m1.demo.internal", "m2.demo.internal")));
  }

  @Test
  void refusesWhileAQuorumIsAlive() {
    refused(new FakeEtcd(3).dead("m3"))
        .hasMessageContaining("etcd has a quorum (healthy: m1, m2; members: 3; required: 2)");
  }

  @Test
  void refusesWhileAMemberIsNotInTheFile() {
    FakeEtcd etcd = new FakeEtcd(3).alone("m1", 1234);
    EtcdView less =
        new EtcdView(
            Fixture.spec(1, 1),
            Map.of(new NodeName("m1"), etcd.view().of(etcd.node("m1")).orElseThrow()),
            Map.of());
    assertThatThrownBy(() -> new PlanRecovery(less, Set.of(), List.of(), List.of(), "x").plan())
        .isInstanceOf(Failure.Refused.class)
        .hasMessageContaining(
            "m2.demo.internal is an etcd member but is not a master in the cluster file");
  }

  @Test
  void refusesWhileAWorkerStillFindsAReadyApi() {
    FakeEtcd etcd = new FakeEtcd(3).dead("m1").dead("m2").alone("m3", 1234);
    List<NodeSpec> workers = etcd.spec().workers();
    assertThatThrownBy(() -> new PlanRecovery(etcd.view(), Set.of(), workers, workers, "x").plan())
        .isInstanceOf(Failure.Refused.class)
        .hasMessageContaining("w1 can still reach a ready API server");
  }

  @Test
  void letsTheSurvivorProbeMastersThatAreUnreachableFromHere() {
    FakeEtcd etcd = new FakeEtcd(5).dead("m1").dead("m2").dead("m3").alone("m4", 12).alone("m5", 1);
    assertThat(plan(etcd).unreached())
        .containsExactly(etcd.node("m1"), etcd.node("m2"), etcd.node("m3"));
    // whom the user gives up by name may be alive as he likes
    assertThat(plan(etcd, "m2").unreached()).containsExactly(etcd.node("m1"), etcd.node("m3"));
    // who may be in the cluster of a rebuilt survivor is nobody to wait for before that one starts
    assertThat(
            plan(new FakeEtcd(3)
                    .dead("m1")
                    .dead("m2")
                    .silent("m3", 1234)
                    .recovering("m3", "recover-old", Step.STARTED))
                .unreached())
        .isEmpty();
  }

  @Test
  void refusesWhileEnoughMastersHaveTheirData() {
    refused(new FakeEtcd(3).dead("m1").silent("m2", 10).alone("m3", 1234))
        .hasMessageContaining(
            "a recovery is not needed yet: 2 of 3 members are reachable and still have their data"
                + " (m2, m3), and a quorum needs only 2");
  }

  @Test
  void aMasterWithoutDataIsNoSurvivor() {
    FakeEtcd etcd = new FakeEtcd(3).dead("m1").empty("m2").alone("m3", 1234);
    PlanRecovery.Planned planned = plan(etcd);
    assertThat(planned.survivor()).isEqualTo(etcd.node("m3"));
    assertThat(planned.others()).isEmpty();
  }

  @Test
  void setsAsideAReachableMasterThatIsGivenUp() {
    FakeEtcd etcd = new FakeEtcd(3).dead("m1").silent("m2", 10).alone("m3", 1234);
    assertThat(ids(plan(etcd, "m2")))
        .containsExactly(
            "etcd/rebuild/m3",
            "etcd/set-aside/m2",
            "etcd/forget",
            "etcd/finish/m3",
            "workers/answer/w1");
  }

  @Test
  void choosesTheSurvivorWithTheNewestData() {
    FakeEtcd etcd =
        new FakeEtcd(5).dead("m1").dead("m2").dead("m3").alone("m4", 1234).alone("m5", 1240);
    PlanRecovery.Planned planned = plan(etcd);
    assertThat(planned.survivor()).isEqualTo(etcd.node("m5"));
    assertThat(planned.others()).containsExactly(etcd.node("m4"));
    // what m4 has is needed in case m5 cannot be rebuilt
    assertThat(ids(planned))
        .containsExactly(
            "etcd/rebuild/m5",
            "etcd/set-aside/m4",
            "etcd/forget",
            "etcd/finish/m5",
            "workers/answer/w1");
    assertThat(
            plan(new FakeEtcd(5)
                    .dead("m1")
                    .dead("m2")
                    .dead("m3")
                    .silent("m4", 1241)
                    .alone("m5", 1240))
                .survivor())
        .isEqualTo(etcd.node("m4"));
  }

  @Test
  void setsAsideMastersThatCouldFormAQuorumFirst() {
    FakeEtcd etcd = new FakeEtcd(3).silent("m1", 5).silent("m2", 6).alone("m3", 1234);
    assertThat(ids(plan(etcd, "m1", "m2")))
        .startsWith("etcd/set-aside/m1", "etcd/set-aside/m2", "etcd/rebuild/m3");
  }

  @Test
  void refusesWithoutASurvivor() {
    refused(new FakeEtcd(3).dead("m1").dead("m2").empty("m3"))
        .hasMessageContaining("no reachable master has any etcd data");
  }

  @Test
  void continuesAnInterruptedRecovery() {
    FakeEtcd etcd =
        new FakeEtcd(3)
            .dead("m1")
            .dead("m2")
            .silent("m3", 1234)
            .recovering("m3", "recover-old", Step.SWAPPED);
    PlanRecovery.Planned planned = plan(etcd);
    assertThat(planned.goesOn()).isTrue();
    assertThat(planned.plan().steps().getFirst().action())
        .isEqualTo(
            new EtcdAction.Rebuild(
                etcd.node("m3"),
                "recover-old",
                "m3.demo.internal",
                PlanRestore.BUMP,
                List.of(etcd.node("m1"), etcd.node("m2"))));
  }

  @Test
  void refusesToContinueOnceOtherMastersHaveAQuorumAgain() {
    refused(new FakeEtcd(3).silent("m3", 1234).recovering("m3", "recover-old", Step.STOPPED))
        .hasMessageContaining(
            "m1, m2 came back and regained a quorum while the recovery on m3 was unfinished");
    // two clusters are told from one by etcd's own id
    refused(new FakeEtcd(3).inAnotherCluster("m3").recovering("m3", "recover-old", Step.STARTED))
        .hasMessageContaining(
            "m1, m2 came back and regained a quorum while the recovery on m3 was unfinished");
  }

  @Test
  void finishesARecoveryThatWasInterruptedAfterTheRebuild() {
    FakeEtcd etcd =
        new FakeEtcd(5)
            .dead("m1")
            .dead("m2")
            .dead("m3")
            .alone("m4", 1240)
            .inAnotherCluster("m5")
            .recovering("m5", "recover-old", Step.STARTED);
    assertThat(ids(plan(etcd)))
        .containsExactly(
            "etcd/rebuild/m5",
            "etcd/set-aside/m4",
            "etcd/forget",
            "etcd/finish/m5",
            "workers/answer/w1");
    assertThat(String.join("\n", RecoverEtcd.explain(etcd.view(), plan(etcd))))
        .contains(
            "only the remaining steps will run", "The Node objects of m1, m2, m3 will be deleted")
        .doesNotContain("will be lost", "only a recovery can restore the quorum");
  }

  @Test
  void onlyStartsARebuiltSurvivorThatDoesNotAnswer() {
    // m2 may well have joined it, and be half of its quorum
    FakeEtcd etcd =
        new FakeEtcd(3)
            .dead("m1")
            .inAnotherCluster("m2")
            .silent("m3", 1234)
            .recovering("m3", "recover-old", Step.STARTED);
    PlanRecovery.Planned planned = plan(etcd);
    assertThat(planned.startsOnly()).isTrue();
    assertThat(ids(planned)).containsExactly("etcd/rebuild/m3");
    assertThat(RecoverEtcd.explain(etcd.view(), planned))
        .singleElement()
        .asString()
        .contains("m3 has already been rebuilt");
  }

  @Test
  void replacesARebuiltSurvivorThatDoesNotStart() {
    FakeEtcd etcd =
        new FakeEtcd(3)
            .dead("m1")
            .alone("m2", 1230)
            .silent("m3", 1_000_001_234)
            .recovering("m3", "recover-old", Step.STARTED);
    assertThat(plan(etcd).startsOnly()).isTrue();
    PlanRecovery.Planned planned = plan(etcd, "m3");
    assertThat(planned.survivor()).isEqualTo(etcd.node("m2"));
    assertThat(planned.goesOn()).isFalse();
    // alone it is a quorum, which could begin at any moment
    assertThat(ids(planned))
        .containsExactly(
            "etcd/set-aside/m3",
            "etcd/rebuild/m2",
            "etcd/forget",
            "etcd/finish/m2",
            "workers/answer/w1");
    assertThat(planned.plan().steps().get(1).after()).containsExactly("etcd/set-aside/m3");
    assertThat(String.join("\n", RecoverEtcd.explain(etcd.view(), planned)))
        .contains(
            "An earlier recovery rebuilt etcd on m3. This recovery does not use that master's data",
            "power off the machine permanently",
            "m3 and m2 must never run at the same time");
    // and of two that were begun the other one goes on
    etcd.silent("m2", 1230).recovering("m2", "recover-new", Step.SWAPPED);
    refused(etcd).hasMessageContaining("several masters have an unfinished recovery");
    assertThat(plan(etcd, "m3").survivor()).isEqualTo(etcd.node("m2"));
    assertThat(plan(etcd, "m3").goesOn()).isTrue();
  }

  @Test
  void refusesToGiveUpARebuiltSurvivorThatServes() {
    refused(
            new FakeEtcd(3)
                .dead("m1")
                .alone("m2", 1230)
                .inAnotherCluster("m3")
                .recovering("m3", "recover-old", Step.STARTED),
            "m3")
        .hasMessageContaining("m3 is running the etcd cluster that an earlier recovery rebuilt");
  }

  @Test
  void givesUpAMasterInARestoreThatCannotContinue() {
    FakeEtcd etcd =
        new FakeEtcd(5)
            .dead("m3")
            .dead("m4")
            .dead("m5")
            .alone("m1", 1_000_000_900)
            .at("m1", "restore-x", "5".repeat(64), Step.STARTED)
            .silent("m2", 1_000_000_900)
            .at("m2", "restore-x", "5".repeat(64), Step.SWAPPED);
    refused(etcd)
        .isInstanceOfSatisfying(
            Failure.Refused.class,
            refused ->
                assertThat(refused.advice()).endsWith("run this recovery again with `--lost m2`."));
    PlanRecovery.Planned planned = plan(etcd, "m2");
    assertThat(planned.survivor()).isEqualTo(etcd.node("m1"));
    assertThat(planned.others()).containsExactly(etcd.node("m2"));
  }

  @Test
  void aMasterThatARestoreStartedCanBeTheSurvivor() {
    FakeEtcd etcd =
        new FakeEtcd(3)
            .dead("m1")
            .dead("m2")
            .alone("m3", 1234)
            .at("m3", "restore-x", "5".repeat(64), Step.STARTED);
    assertThat(plan(etcd).survivor()).isEqualTo(etcd.node("m3"));
    refused(
            new FakeEtcd(3)
                .dead("m1")
                .dead("m2")
                .silent("m3", 1234)
                .at("m3", "restore-x", "5".repeat(64), Step.SWAPPED))
        .hasMessageContaining("an earlier restore (restore-x) has not finished");
  }

  @Test
  void keepsMastersThatHaveJoinedTheRebuiltCluster() {
    FakeEtcd etcd =
        new FakeEtcd(3)
            .dead("m1")
            .inAnotherCluster("m2")
            .inAnotherCluster("m3")
            .recovering("m3", "recover-old", Step.STARTED);
    PlanRecovery.Planned planned = plan(etcd);
    assertThat(planned.others()).isEmpty();
    assertThat(planned.plan().steps())
        .filteredOn(step -> step.id().equals("etcd/forget"))
        .extracting(step -> step.action())
        .containsExactly(new EtcdAction.ForgetNodes(etcd.node("m3"), List.of("m1.demo.internal")));
  }

  @Test
  void refusesWhileAMasterAnswersButCannotBeObserved() {
    FakeEtcd etcd = new FakeEtcd(3).dead("m1").locked("m2").alone("m3", 1234);
    refused(etcd)
        .hasMessageContaining(
            "m2 is running and may have the newest data, but Mainstay cannot inspect it");
    assertThat(plan(etcd, "m2").survivor()).isEqualTo(etcd.node("m3"));
  }

  @Test
  void refusesWhenTheNewestDataIsNotKnown() {
    FakeEtcd etcd =
        new FakeEtcd(5).dead("m1").dead("m2").dead("m3").starting("m4").alone("m5", 1240);
    refused(etcd).hasMessageContaining("the revision of the data on m4 is unknown");
    assertThat(plan(etcd, "m4").survivor()).isEqualTo(etcd.node("m5"));
    // where there is only one there is nothing to choose
    assertThat(plan(new FakeEtcd(3).dead("m1").dead("m2").starting("m3")).revision()).isZero();
  }

  @Test
  void hostsOfAnotherClusterAreNotTouched() {
    refused(new FakeEtcd(3).dead("m1").alone("m3", 1234).ofCluster("m2", "another"))
        .hasMessageContaining("the masters belong to different clusters");
  }

  @Test
  void ignoresAFinishedRecovery() {
    FakeEtcd etcd =
        new FakeEtcd(3)
            .dead("m1")
            .dead("m2")
            .alone("m3", 1234)
            .recovering("m3", "recover-old", Step.DONE);
    assertThat(plan(etcd).plan().steps().getFirst().action())
        .isEqualTo(
            new EtcdAction.Rebuild(
                etcd.node("m3"),
                "recover-new",
                "m3.demo.internal",
                PlanRestore.BUMP,
                List.of(etcd.node("m1"), etcd.node("m2"))));
  }

  @Test
  void saysWhatMayBeLostAndWhatMustNotComeBack() {
    FakeEtcd etcd = new FakeEtcd(3).dead("m1").dead("m2").alone("m3", 1234);
    Golden.check(
        "etcd/recovery.txt",
        String.join("\n", RecoverEtcd.explain(etcd.view(), plan(etcd))) + "\n");
    FakeEtcd silent =
        new FakeEtcd(5).dead("m1").dead("m2").dead("m3").silent("m4", 1241).alone("m5", 1240);
    Golden.check(
        "etcd/recovery-of-five.txt",
        String.join("\n", RecoverEtcd.explain(silent.view(), plan(silent))) + "\n");
  }
}
