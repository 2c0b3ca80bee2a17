package dev.mainstay.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.etcd.ClusterBackups;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.model.Failure;
import dev.mainstay.operations.run.Approval;
import dev.mainstay.operations.run.PlanResult;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.RunResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class RestoreOperationTest extends OperationCase {
  RestoreOperationTest(@TempDir Path directory) throws IOException {
    super(directory);
    ClusterBackups.in(directory, "10.96.0.0/12");
  }

  private RestoreOperation restore(String... replaced) {
    return new RestoreOperation(
        cluster(),
        directory.resolve("demo.db.age"),
        Optional.of(directory.resolve("identity")),
        nodes(replaced));
  }

  @Test
  void restoresAllMastersStageByStageUnderTheLock() throws Exception {
    Proposal shown = restore().plan();
    assertThat(shown.danger().orElseThrow()).startsWith("This replaces the etcd data");
    assertThat(run(restore(), new Approval.Given(shown.digest())).exitCode()).isZero();
    List<HostScript> stages =
        List.of(
            HostScript.PREPARE,
            HostScript.STOP,
            HostScript.SWAP,
            HostScript.START,
            HostScript.FINISH);
    assertThat(
            hosts.calls.stream()
                .map(call -> stages.indexOf(call.script()))
                .filter(stage -> stage >= 0))
        .hasSize(15)
        .isSorted();
    assertThat(hosts.calls).allMatch(SimulatedHosts.Call::wasLocked);
    assertThat(journal()).containsExactly("etcd restore: done");
  }

  @Test
  void plansButDoesNotRunWhileAnotherRunHasTheLock() throws Exception {
    assertRespectsTheLock(restore());
  }

  @Test
  void refusesToReplaceAMasterWhileOneIsLeft() {
    assertRefused(restore("m1"), "usage");
  }

  @Test
  void refusesWhileAMemberIsUnreachable() {
    hosts.unreachable.add("m3");
    assertRefused(restore(), "restore-needs-all-members");
  }

  @Test
  void refusesTheBackupOfAnotherCluster() throws Exception {
    Path record = directory.resolve("demo.db.age.json");
    Files.writeString(record, Files.readString(record).replace(Fixture.ID, Fixture.FRESH_ID));
    assertRefused(restore(), "backup-of-other-cluster");
  }

  @ParameterizedTest
  @EnumSource(names = {"PREPARE", "STOP", "SWAP"})
  void aFailureBeforeTheStartIsRolledBack(HostScript stage) throws Exception {
    failOn("m2", stage);
    assertThat(run(restore()).exitCode()).isOne();
    assertThat(hosts.ran(HostScript.START)).isEmpty();
    assertThat(hosts.restores).isEmpty();
    assertThat(notes.getLast()).startsWith("the restore was rolled back");
  }

  @Test
  void aStopRequestDoesNotLeaveTheMastersStopped() throws Exception {
    during(HostScript.STOP, () -> stop.request());
    assertThat(run(restore()).exitCode()).isEqualTo(130);
    assertThat(hosts.ran(HostScript.UNDO)).isEqualTo(MASTERS);
  }

  @Test
  void aLostLockStopsNoMaster() throws Exception {
    during(HostScript.PREPARE, hosts::dropLock);
    assertThat(run(restore()).exitCode()).isEqualTo(7);
    assertThat(hosts.calls)
        .extracting(SimulatedHosts.Call::script)
        .containsOnly(HostScript.PREPARE);
  }

  @Test
  void finishesWithoutTheLockOnceTheMastersAreStopped() throws Exception {
    during(HostScript.SWAP, hosts::dropLock);
    assertThat(run(restore()).exitCode()).isZero();
    assertThat(hosts.ran(HostScript.FINISH)).isEqualTo(MASTERS);
  }

  @Test
  void aFailureAfterTheStartIsResumedWithoutReplacingTheDataAgain() throws Exception {
    Approval first = new Approval.Given(restore().plan().digest());
    failOn("m3", HostScript.START);
    run(restore(), first);
    assertThat(hosts.ran(HostScript.UNDO)).isEmpty();
    stopFailing();
    RunHistory history = new RunHistory(cluster());
    assertThatThrownBy(() -> history.resume(history.find("last")))
        .isInstanceOf(Failure.Refused.class);
    assertRefused(restore(), first, "plan-changed");
    run(restore());
    assertThat(hosts.ran(HostScript.SWAP)).isEqualTo(MASTERS);
    assertThat(journal()).containsExactly("etcd restore: failed", "etcd restore: done");
  }

  @Test
  void aMasterThatIsLostAfterTheStartIsSkippedAndNamed() throws Exception {
    failOn("m3", HostScript.START);
    run(restore());
    hosts.unreachable.add("m3");
    assertThat(run(restore()).plans().getLast().proposal().wording().success().toString())
        .contains("apply --replace m3");
    assertThat(hosts.ran(HostScript.FINISH)).containsExactly("m1", "m2");
  }

  private void loseAllMasters() {
    spec(FILE).masters().forEach(master -> hosts.reach(master, Stage.EMPTY));
    hosts.isApiReachable = false;
  }

  @Test
  void doesNotRebuildWhileAWorkerReachesTheOldApi() {
    loseAllMasters();
    hosts.isApiReachable = true;
    assertThatThrownBy(() -> run(restore()))
        .hasMessageContaining("can still reach a ready API server");
    assertThat(journal()).isEmpty();
  }

  @Test
  void theDigestOfARestoreDoesNotApproveARebuild() throws Exception {
    Approval approval = new Approval.Given(restore().plan().digest());
    loseAllMasters();
    assertThat(restore().plan().danger().orElseThrow()).contains("has no master left");
    assertThatThrownBy(() -> run(restore(), approval)).hasMessageContaining("the plan has changed");
    assertThat(journal()).isEmpty();
  }

  @Test
  void aDeclinedRebuildIsNotFollowedByAnApply() throws Exception {
    loseAllMasters();
    assertThat(run(restore(), new Approval.Ask(_ -> false)).plans())
        .extracting(PlanResult::outcome)
        .containsExactly(PlanResult.Outcome.DECLINED);
    assertThat(journal()).isEmpty();
  }

  @Test
  void aRebuildIsFollowedByAnApplyWithoutASecondQuestion() throws Exception {
    loseAllMasters();
    // Joins are not simulated, so the apply only has to register a worker.
    hosts.unregistered.add("w1");
    afterPlan = _ -> spec(FILE).masters().forEach(master -> hosts.reach(master, Stage.PROVISIONED));
    List<Proposal> asked = new ArrayList<>();
    run(restore(), new Approval.Ask(asked::add));
    assertThat(asked).hasSize(1);
    assertThat(hosts.ran(HostScript.INIT)).containsExactly("m1");
    assertThat(journal()).containsExactly("etcd restore: done", "apply: done");
  }

  @Test
  void anInterruptedRebuildContinuesWithAnApplyThatNeedsApproval() throws Exception {
    spec(FILE).masters().forEach(master -> hosts.reach(master, Stage.JOINED));
    MASTERS.forEach(master -> hosts.restores.put(master, "rebuild-1 4711 done"));
    RunResult result = run(restore(), new Approval.Ask(_ -> false));
    assertThat(result.plans())
        .extracting(PlanResult::outcome)
        .containsExactly(PlanResult.Outcome.DONE, PlanResult.Outcome.DECLINED);
    assertThat(result.plans().getLast().proposal().digest()).isEqualTo(restore().plan().digest());
    assertThat(hosts.ran(HostScript.PREPARE)).isEmpty();
  }
}
