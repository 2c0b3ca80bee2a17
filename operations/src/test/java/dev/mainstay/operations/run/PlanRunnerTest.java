package dev.mainstay.operations.run;

import static dev.mainstay.model.SuggestedCommand.mainstay;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.changes.ProveCertificates;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.engine.Apply;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Phase;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Runs;
import dev.mainstay.engine.Step;
import dev.mainstay.engine.StepResult;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.GeneralError;
import dev.mainstay.model.Message;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.operations.json.PlanJson;
import dev.mainstay.ssh.Host;
import dev.mainstay.ssh.Hosts;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Approval, locking and journals, on plans that touch no host. */
final class PlanRunnerTest {
  private static final String FILE = "name: demo\nkubernetes: 1.36.3\nmasters: {m1: 192.0.2.11}\n";

  @TempDir Path directory = Path.of("");
  private final List<String> events = new ArrayList<>();
  private final StopSignal stop = new StopSignal();
  private final Deque<String> steps = new ArrayDeque<>();
  private Optional<Failure> stepFailure = Optional.empty();
  private Optional<Failure> lostLock = Optional.empty();

  private static ClusterSpec spec(String text) {
    return ClusterFile.decode(text, Path.of("cluster.yaml"), Path.of("/")).spec().orElseThrow();
  }

  private ManagedCluster cluster() {
    return new ManagedCluster(
        directory.resolve("cluster.yaml"),
        spec(FILE),
        _ ->
            new Hosts() {
              @Override
              public Host login(NodeSpec node) {
                throw new IllegalStateException(
                    "a run must succeed although it cannot be recorded");
              }

              @Override
              public void close() {}
            },
        (_, _) -> {
          throw new AssertionError("no bundle is needed");
        },
        Clock.systemUTC());
  }

  private static Proposal proposal(String file, String what) {
    Step<Action> step =
        new Step<>(
            "hosts/configure/m1",
            "m1",
            StepReason.NODE_MISSING,
            what,
            Disruption.NONE,
            Set.of(),
            new Action.RegisterNode(spec(file).masters().getFirst()));
    return new Proposal(
        spec(file),
        new Plan<>(
            List.of(
                new Phase<>(
                    "hosts/configure",
                    "configure hosts",
                    what.isEmpty() ? List.of() : List.of(step)))),
        List.of(),
        new Proposal.Wording(Message.from("Done."), mainstay("apply --reboot m1")));
  }

  /** Each call plans the next of {@link #steps}; the last one repeats. */
  private LockedPlan open(Hosts unused) {
    events.add("lock");
    Proposal proposal = proposal(FILE, steps.size() > 1 ? steps.removeFirst() : steps.getFirst());
    PreparedPlan prepared =
        PreparedPlan.of(
            proposal,
            (listeners, signal) ->
                new Apply<Action>(
                        (step, _) -> {
                          events.add("run " + step.what());
                          if (stepFailure.isPresent()) {
                            throw stepFailure.get();
                          }
                          return true;
                        },
                        listeners,
                        signal,
                        1,
                        System::nanoTime)
                    .run(proposal.plan()));
    return new LockedPlan(prepared, new StopSignal(() -> lostLock), () -> events.add("unlock"));
  }

  private PlanResult run(Approval approval, String... plans) throws InterruptedException {
    steps.addAll(List.of(plans));
    return new PlanRunner(cluster(), approval, RunObserver.NONE, stop)
        .run("apply", Set.of(), this::open);
  }

  private Approval answering(boolean answer) {
    return new Approval.Ask(proposal -> {
      events.add("ask " + proposal.plan().steps().getFirst().what());
      return answer;
    });
  }

  @Test
  void runsAnAutomaticPlanUnderOneLockAndRecordsIt() throws Exception {
    assertThat(run(Approval.AUTOMATIC, "a").exitCode()).isZero();

    assertThat(events).containsExactly("lock", "run a", "unlock");
    Runs.Run recorded = cluster().runs().find("last").orElseThrow();
    assertThat(recorded.result()).isEqualTo("done");
    assertThat(recorded.facts())
        .containsEntry("command", "apply")
        .containsEntry("goOn", "mainstay apply --reboot m1");
  }

  @Test
  void releasesTheLockWhileAPersonIsAsked() throws Exception {
    run(answering(true), "a");

    assertThat(events).containsExactly("lock", "unlock", "ask a", "lock", "run a", "unlock");
  }

  @Test
  void asksAgainIfThePlanChangedMeanwhile() throws Exception {
    run(answering(true), "a", "b");

    assertThat(events)
        .containsExactly(
            "lock", "unlock", "ask a", "lock", "unlock", "ask b", "lock", "run b", "unlock");
  }

  @Test
  void runsAndRecordsNothingThatWasDeclined() throws Exception {
    PlanResult declined = run(answering(false), "a");

    assertThat(declined.exitCode()).isEqualTo(1);
    assertThat(declined.resume()).isEqualTo(mainstay("apply --reboot m1"));

    assertThat(events).containsExactly("lock", "unlock", "ask a");
    assertThat(cluster().runs().list()).isEmpty();
  }

  @Test
  void runsAPlanWithTheApprovedDigest() throws Exception {
    run(new Approval.Given(proposal(FILE, "a").digest()), "a");

    assertThat(events).containsExactly("lock", "run a", "unlock");
  }

  @Test
  void refusesAPlanWithAnotherDigest() {
    assertThatThrownBy(() -> run(new Approval.Given(proposal(FILE, "a").digest()), "b"))
        .isInstanceOfSatisfying(
            Failure.Refused.class,
            refused -> assertThat(refused.code()).isEqualTo(RunError.PLAN_CHANGED));

    assertThat(events).containsExactly("lock", "unlock");
  }

  @Test
  void theDigestCoversTheClusterFile() {
    assertThat(proposal(FILE + "kubelet: {maxPods: 50}\n", "a").digest())
        .isNotEqualTo(proposal(FILE + "kubelet: {maxPods: 60}\n", "a").digest());
    assertThat(proposal(FILE + "# a comment\n", "a").digest())
        .isEqualTo(proposal(FILE, "a").digest());
  }

  @Test
  void theDigestCoversDataAndWarningsButNoMeasurements() {
    Proposal plain = proposal(FILE, "a");

    assertThat(plain.using(List.of("one backup")).digest())
        .isNotEqualTo(plain.using(List.of("another")).digest());
    assertThat(warning(plain, "3 GB free").digest())
        .isNotEqualTo(plain.digest())
        .isEqualTo(warning(plain, "2 GB free").digest());
  }

  private static Proposal warning(Proposal plain, String what) {
    return new Proposal(
        plain.spec(),
        plain.plan(),
        List.of(Problem.warning(GeneralError.LOCAL_IO, "m1", what, "")),
        List.of(),
        List.of(),
        Optional.empty(),
        plain.wording());
  }

  @Test
  void anEmptyPlanDoesNotUseUpAnApproval() throws Exception {
    steps.addAll(List.of("", "b"));
    PlanRunner runner =
        new PlanRunner(
            cluster(), new Approval.Given(proposal(FILE, "a").digest()), RunObserver.NONE, stop);

    assertThat(runner.run("apply", Set.of(), this::open).isDone()).isTrue();
    assertThatThrownBy(() -> runner.run("apply", Set.of(), this::open))
        .isInstanceOf(Failure.Refused.class);
  }

  @Test
  void startsNothingAfterTheLockIsLost() {
    lostLock =
        Optional.of(new Failure.Locked(GeneralError.INTERNAL_ERROR, "the lock was lost", ""));

    assertThatThrownBy(() -> run(Approval.AUTOMATIC, "a")).isSameAs(lostLock.get());
    assertThat(events).containsExactly("lock", "unlock");
  }

  @Test
  void startsNothingAfterAStopRequest() throws Exception {
    stop.request();

    assertThat(run(Approval.AUTOMATIC, "a").exitCode()).isEqualTo(130);
    assertThat(events).containsExactly("lock", "unlock");
  }

  @Test
  void recordsTheCodeOfAFailedStep() throws Exception {
    stepFailure = Optional.of(new Failure.Refused(GeneralError.LOCAL_IO, "no", ""));

    assertThat(run(Approval.AUTOMATIC, "a").exitCode()).isEqualTo(6);
    Runs.Run recorded = cluster().runs().find("last").orElseThrow();
    assertThat(recorded.result()).isEqualTo("failed");
    assertThat(recorded.steps().getFirst().code()).isEqualTo("local-io");
  }

  @Test
  void exitsWithTheCodeOfTheGravestFailure() {
    Failure failed = new Failure.Failed(GeneralError.LOCAL_IO, "", "");
    Failure refused = new Failure.Refused(GeneralError.LOCAL_IO, "", "");
    Failure locked = new Failure.Locked(GeneralError.LOCAL_IO, "", "");

    assertThat(exitCode(failed)).isEqualTo(1);
    assertThat(exitCode(failed, refused)).isEqualTo(6);
    assertThat(exitCode(failed, refused, locked)).isEqualTo(7);
  }

  private static int exitCode(Failure... failures) {
    Map<Step<Action>, StepResult> results = new LinkedHashMap<>();
    for (Failure failure : failures) {
      results.put(
          proposal(FILE, "step " + results.size()).plan().steps().getFirst(),
          new StepResult(StepResult.Outcome.FAILED, "", Duration.ZERO, Optional.of(failure)));
    }
    return new PlanResult(
            proposal(FILE, "a"),
            PlanResult.Outcome.FAILED,
            results,
            Optional.empty(),
            Duration.ZERO)
        .exitCode();
  }

  @Test
  void theCertificateProofCoversAllPlans() {
    assertThat(PlanJson.of(List.of(proved("a", "b", true), proved("b", "b", false))).certificates())
        .isEqualTo(
            new PlanJson.Certificates(
                1, 1, 0, List.of(), List.of(new PlanJson.Fingerprint("m1", "f", "a", "b"))));
  }

  private static PlanResult proved(String before, String after, boolean expected) {
    return new PlanResult(
        proposal(FILE, ""),
        PlanResult.Outcome.DONE,
        Map.of(),
        Optional.of(
            new ProveCertificates.Proof(
                List.of(new ProveCertificates.Fingerprint("m1", "f", before, after, expected)),
                List.of())),
        Duration.ZERO);
  }
}
