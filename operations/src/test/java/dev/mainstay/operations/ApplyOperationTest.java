package dev.mainstay.operations;

import static dev.mainstay.model.SuggestedCommand.mainstay;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.changes.ApplyContext;
import dev.mainstay.cluster.changes.Changes;
import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.engine.StepResult;
import dev.mainstay.operations.apply.RequestJournal;
import dev.mainstay.operations.run.Approval;
import dev.mainstay.operations.run.PlanResult;
import dev.mainstay.operations.run.Preview;
import dev.mainstay.operations.run.RunResult;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ApplyOperationTest extends OperationCase {
  private static final String WITHOUT_W2 = FILE.replace(", w2: 10.77.0.22", "");

  ApplyOperationTest(@TempDir Path directory) throws IOException {
    super(directory);
  }

  private ApplyOperation apply(String... removable) {
    return new ApplyOperation(
        cluster(), new ApplyRequest(RunOptions.NONE.removing(nodes(removable))));
  }

  @Test
  void changesHostsUnderTheLockAndASecondRunChangesNothing() throws Exception {
    hosts.unregistered.add("w1");
    assertThat(run(apply()).exitCode()).isZero();
    assertThat(hosts.ran(HostScript.REGISTER)).containsExactly("w1");
    assertThat(hosts.calls).allMatch(SimulatedHosts.Call::wasLocked);
    hosts.calls.clear();
    assertThat(run(apply()).exitCode()).isZero();
    assertThat(hosts.calls).isEmpty();
    assertThat(journal()).containsExactly("apply: done");
  }

  @Test
  void plansButDoesNotRunWhileAnotherRunHasTheLock() throws Exception {
    hosts.unregistered.add("w1");
    assertRespectsTheLock(apply());
  }

  @Test
  void anUnreachableHostIsNoSuccess() throws Exception {
    hosts.unreachable.add("w2");
    RunResult result = run(apply());
    assertThat(result.exitCode()).isOne();
    assertThat(result.plans().getLast().proposal().wording().nothingToDo().toString())
        .contains("The state of the other hosts is unknown");
  }

  @Test
  void refusesWithoutAMajorityOfTheMasters() {
    hosts.unreachable.addAll(List.of("m2", "m3"));
    assertRefused(apply(), "lock-needs-majority");
  }

  @Test
  void removesOnlyANamedNodeWithoutReview() throws Exception {
    assertRefused(apply("w2"), "removed-node-in-file");
    file = WITHOUT_W2;
    assertRefused(apply(), "removal-not-confirmed");
    assertRefused(apply("w3"), "removal-not-confirmed");
    assertThat(run(apply("w2")).exitCode()).isZero();
    assertThat(hosts.ran(HostScript.RESET)).containsExactly("w2");
  }

  @Test
  void aDigestApprovesTheRemovalThatItsPlanShows() throws Exception {
    file = WITHOUT_W2;
    Preview shown = apply().planWithDiff();
    assertThat(shown.removed()).containsExactly("w2");
    assertThat(run(apply(), new Approval.Given(shown.proposal().digest())).exitCode()).isZero();
    assertThat(hosts.ran(HostScript.RESET)).containsExactly("w2");
  }

  @Test
  void refusesADigestAfterTheClusterHasChanged() throws Exception {
    hosts.unregistered.add("w1");
    Approval approval = new Approval.Given(apply().plan().digest());
    hosts.unregistered.add("w2");
    assertRefused(apply(), approval, "plan-changed");
  }

  @Test
  void asksWithoutTheLockAndAgainAfterAChange() throws Exception {
    hosts.unregistered.add("w1");
    RunResult result =
        run(
            apply(),
            new Approval.Ask(_ -> {
              assertThat(hosts.lockOwners).isEmpty();
              // Approves the first plan, changes the cluster, and declines the second plan.
              return hosts.unregistered.add("w2");
            }));
    assertThat(result.plans())
        .extracting(PlanResult::outcome)
        .containsExactly(PlanResult.Outcome.DECLINED);
    assertThat(notes).singleElement().asString().startsWith("The plan changed");
    assertThat(hosts.calls).isEmpty();
  }

  @Test
  void aFailedDrainKeepsTheNodeAndTheJournalResumesItsRemoval() throws Exception {
    file = WITHOUT_W2;
    hosts.fails = (_, script) -> script == HostScript.DRAIN;
    RunResult failed = run(apply("w2"));
    assertThat(failed.exitCode()).isOne();
    assertThat(failed.plans().getLast().resume()).hasToString("mainstay apply --remove w2");
    assertThat(hosts.ran(HostScript.RESET)).isEmpty();
    stopFailing();
    RunHistory history = new RunHistory(cluster());
    run(history.resume(history.find("last")));
    assertThat(hosts.ran(HostScript.RESET)).containsExactly("w2");
    assertThat(journal()).containsExactly("apply: failed", "resume: done");
  }

  @Test
  void aStopRequestStartsNoFurtherStep() throws Exception {
    file = WITHOUT_W2;
    during(HostScript.DRAIN, () -> stop.request());
    assertThat(run(apply("w2")).exitCode()).isEqualTo(130);
    assertThat(hosts.ran(HostScript.RESET)).isEmpty();
    assertThat(journal()).containsExactly("apply: interrupted");
  }

  @Test
  void aLostLockStartsNoFurtherStep() throws Exception {
    file = WITHOUT_W2;
    during(HostScript.DRAIN, hosts::dropLock);
    assertThat(run(apply("w2")).exitCode()).isEqualTo(7);
    assertThat(hosts.ran(HostScript.RESET)).isEmpty();
  }

  @Test
  void aRepairIsFollowedByTheRestOfTheRequest() throws Exception {
    hosts.missingImage.add("m1");
    file = WITHOUT_W2;
    run(apply("w2"));
    assertThat(journal()).containsExactly("apply: done", "apply: done");
    assertThat(hosts.ran(HostScript.RESET)).containsExactly("w2");
  }

  @Test
  void theDigestOfARepairApprovesNoRemovalInTheNextPlan() throws Exception {
    hosts.missingImage.add("m1");
    file = WITHOUT_W2;
    Approval approval = new Approval.Given(apply().plan().digest());
    assertThatThrownBy(() -> run(apply(), approval))
        .hasMessage("w2: in the cluster but not in the cluster file");
    assertThat(journal()).containsExactly("apply: done");
  }

  @Test
  void aStopRequestBetweenPlansIsNoSuccess() throws Exception {
    hosts.missingImage.add("m1");
    hosts.unregistered.add("w1");
    afterPlan = _ -> stop.request();
    assertThat(run(apply()).exitCode()).isEqualTo(130);
    assertThat(hosts.unregistered).containsExactly("w1");
  }

  @Test
  void selectedPhasesHaveNoFollowUpPlan() throws Exception {
    hosts.missingImage.add("m1");
    assertThat(
            run(new ApplyOperation(
                    cluster(), new ApplyRequest(RunOptions.NONE.onlyPhases(List.of("hosts")))))
                .plans())
        .hasSize(1);
    assertThat(hosts.missingImage).isEmpty();
  }

  @Test
  void givesUpOnARepairThatDoesNotHold() {
    hosts.missingImage.add("m1");
    afterPlan = _ -> hosts.missingImage.add("m1");
    assertThatThrownBy(() -> run(apply())).hasMessageStartingWith("after 6 attempts");
  }

  @Test
  void theJournalKeepsTheRequestAndALaterVersionReplacesNothingAgain() throws Exception {
    RunOptions request =
        RunOptions.NONE
            .replacing(nodes("m1"))
            .drainingFor(Duration.ofSeconds(7))
            .rebooting(nodes("w1", "w2"))
            .rebootingIfRequired(true)
            .removing(nodes("w3"))
            .onlyPhases(List.of("hosts"));
    assertThat(RequestJournal.read(RequestJournal.write(request))).contains(request);
    assertThat(mainstay(request.after(planOfFirstVersion(), cluster().spec()).arguments()))
        .hasToString(
            "mainstay apply --reboot w1 --reboot w2 --reboot-required --only hosts --drain-timeout"
                + " 7s");
  }

  @Test
  void theJournalAndLaterPlansKeepOperatingSystemUpdates() throws Exception {
    RunOptions none = RunOptions.NONE;
    Changes firstVersion = planOfFirstVersion();
    Map.of("", none.updatingEveryOs(true), " w1", none.updatingOs(nodes("w1")))
        .forEach((name, request) -> {
          assertThat(RequestJournal.read(RequestJournal.write(request))).contains(request);
          assertThat(mainstay(request.after(firstVersion, cluster().spec()).arguments()))
              .hasToString("mainstay apply --update-os" + name);
        });
  }

  private Changes planOfFirstVersion() throws InterruptedException {
    setVersion("v1.34.4");
    return cluster().changes(hosts).plan(cluster().spec(), cluster().bundles(), ApplyContext.PLAIN);
  }

  private void setVersion(String tag) {
    hosts.machines.values().forEach(machine -> machine.kubelet = tag);
  }

  @Test
  void upgradesOneMinorVersionPerPlanWithOneApproval() throws Exception {
    setVersion("v1.34.4");
    afterPlan = plan -> setVersion(plan.proposal().spec().kubernetes().tag());
    RunResult result = run(apply(), new Approval.Given(apply().plan().digest()));
    assertThat(result.plans().getLast().steps().values()).allMatch(StepResult::isDone);
    assertThat(result.plans())
        .extracting(plan -> plan.proposal().spec().kubernetes().minor())
        .containsExactly(35, 36);
  }

  @Test
  void aFailedUpgradeDoesNotContinueWithTheNextVersion() throws Exception {
    setVersion("v1.34.4");
    hosts.fails = (_, script) -> script == HostScript.DRAIN;
    run(apply());
    assertThat(journal()).containsExactly("apply: failed");
  }

  @Test
  void givesUpOnAnUpgradeThatMakesNoProgress() {
    setVersion("v1.34.4");
    assertThatThrownBy(() -> run(apply())).hasMessageContaining("made no progress");
    assertThat(journal()).hasSize(3);
  }
}
